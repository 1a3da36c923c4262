import { onDemand } from '../base/environment.js'
import { Invites } from './invites.js'
import { bindMembers } from './live.js'
import { Members } from './members.js'
import { countsAfter, MessageList } from './message-list.js'
import { hooksOf } from './programs.js'
import { reading } from '../state/reading.js'
import { pinChanges, repliesWithoutRoot, selected } from './search.js'
import { between } from '../base/sorted.js'
import { forgetMarks, markThread } from '../core/thread-marks.js'

/** @extends {MessageList<import('../../client').ChatState>} */
export class Chat extends MessageList {
  #core
  #closed
  #members
  /** @type {Map<number, MessageList<any>>} the open threads, by root */
  #threads = new Map()

  /** @param {import('../core/core.js').Core} core @param {string} id @param {() => void} closed */
  constructor(core, id, closed) {
    super(core, id)
    this.#closed = closed
    this.#core = core
    this.#members = new Members(core, id)
    this.invites = bindMembers(new Invites(core, id))
    this.hooks = hooksOf(core, id)
  }

  /** @override @returns {import('../../client').ChatState} */
  snapshot() {
    return this.listState()
  }

  /** @override @returns {[number, number]} */
  unreadSeqs() {
    const known = this.#core.state.conversations.get(this.id)
    return known?.read_seq === undefined ? [Infinity, 0] : [reading(known).readSeq, known.last_seq]
  }

  /** @override */
  changed() {
    super.changed()
    for (const thread of this.#threads.values()) thread.changed()
  }

  /** @param {number} seq */
  async thread(seq, { history = 50 } = {}) {
    const { openThread } = await onDemand.thread()
    const parts = { MessageList, markThread, forgetMarks, between }
    return openThread(this.#core, this, seq, history, this.#threads, parts)
  }

  repliesWithoutRoot() { return repliesWithoutRoot(this.#core, this.id) }

  /** @param {import('../../client').PageOptions} [options] */
  pinned(options) { return selected(this.#core, this.id, 'pinned', options) }

  /** @param {import('../../client').PageOptions} [options] */
  pinChanges(options) { return pinChanges(this.#core, this.id, options) }

  /** @param {import('../../client').PageOptions} [options] */
  withFiles(options) { return selected(this.#core, this.id, 'files', options) }

  /** @param {{ id?: string, seq?: number | null, threads?: boolean }} [upTo] */
  markRead(upTo) {
    const { catalog, state } = this.#core
    if (upTo?.threads) markThread(this.#core, this.id, 0, state.conversations.get(this.id)?.last_seq ?? 0)
    if (!upTo?.seq) return catalog.markRead(this.id)
    if (upTo.id && !this.#core.operations.target(this.id, { id: upTo.id, seq: upTo.seq }).seq) return
    const { readSeq, unread, type } = this.conversation
    const after = (/** @type {number} */ seq) =>
      between(this.messages, seq).filter(each => countsAfter(each, seq, type)).length
    const unloaded = this.hasNewer ? Math.max(0, unread - after(readSeq)) : 0
    catalog.markRead(this.id, upTo.seq, after(upTo.seq) + unloaded)
  }

  // ----------------------------------------------------------------------------------------- the conversation

  /** @param {string} name */
  rename(name) {
    return this.#change({ name })
  }

  /** @param {string | null} description */
  setDescription(description) {
    return this.#change({ description })
  }

  /** @param {Blob | string | null} avatar */
  async setAvatar(avatar, { original = false } = {}) {
    await this.#change({ avatar: await this.#core.files.avatar(avatar, original) })
  }

  /** @param {Partial<import('../../client').Rules>} rules */
  setRules({ visibility, history, slowSeconds, membersAdd, closed }) {
    return this.#change({ visibility, history, slow_seconds: slowSeconds, members_add: membersAdd, closed })
  }

  /** @param {number | null} seconds */
  setTtl(seconds) {
    return this.#change({ ttl: seconds })
  }

  /** @param {string[]} users */
  addPeople(users) {
    return this.#members.change('add', users)
  }

  /** @param {string} userId */
  removePerson(userId) {
    return this.#members.change('remove', [userId])
  }

  /** @param {string} userId @param {'admin' | 'member'} role */
  setRole(userId, role) {
    return this.#members.change(role === 'admin' ? 'promote' : 'demote', [userId])
  }

  leave() {
    return this.#members.change('remove', [this.#core.state.me])
  }

  deleteGroup() { return this.#core.catalog.deleteGroup(this.id) }

  guests() { return this.#members.guests() }

  /** @param {string} user */
  ban(user) { return this.#members.change('ban', [user]) }

  /** @param {string} user */
  unban(user) { return this.#members.change('unban', [user]) }

  /** @param {string} user @param {number | boolean} until */
  silence(user, until = true) {
    return this.#members.change('silence', [user], until === true ? undefined : Number(until) / 1_000)
  }

  restrictions() { return this.#members.restrictions() }

  /** @param {Partial<import('../base/wire').ConversationRecord>} change */
  async #change(change) {
    await this.#core.catalog.change(this.id, change)
  }

  /** @override */
  end() {
    for (const thread of this.#threads.values()) thread.end()
    super.end()
    this.#closed()
  }
}
