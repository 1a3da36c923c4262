import { Archive, storedMessages } from './archive.js'
import { expired, migrated } from '../state/conversation-copies.js'
import { newer } from '../state/copies.js'
import { replacedBy } from '../state/events.js'
import { Hearing } from '../core/hearing.js'
import { History } from '../core/history.js'
import { asMessage } from '../state/own-changes.js'
import { Rejoining } from '../core/rejoining.js'
import { isEvent, Timeline } from '../state/timeline.js'

/** @typedef {import('../base/wire').Frame} Frame */

/** After a `reload`, so many messages are stored again for reading without a connection. */
const REFILLED = 50

/** Writes down what happened, for the next time and for tabs that open later. */
export class Records {
  /** @type {Map<string, number>} up to where the stored messages of each conversation were cleared */
  #clearedTo = new Map()
  #newestSeen
  /** @type {import('../session/newest-seen.js').NewestSeen['mark']} */
  #storedMark = undefined
  /** The device may have sent messages that the store lacks, because the store is new or was emptied by a restore. */
  isDeviceOlder = false

  /**
   * @param {import('../core/core.js').Core} core whose state has it already
   * @param {import('../session/newest-seen.js').NewestSeen} newestSeen is written along with the messages
   */
  constructor(core, newestSeen) {
    this.#newestSeen = newestSeen
    const { buffer, state, expiry, people } = core
    this.people = people
    this.buffer = buffer.forThisUser()
    this.state = state
    /** @param {string} id */
    this.refill = id => {
      if (!state.timelines.has(id)) return new History(core, id, new Timeline()).loadOlder(REFILLED).catch(() => {})
      // The chat may have been opened just now, with the messages that were still stored.
      state.stale.add(id)
      core.owner.changed(id)
    }
    /** @param {import('../base/wire').Operation} operation */
    this.discard = operation => core.learn([{ op: 'answered', operation }])
    this.rejoining = new Rejoining(core)
    this.hearing = new Hearing(core, this.buffer, record => core.notices.arrived(record))
    this.archive = new Archive(this.buffer, { onExpiring: (id, seconds) => expiry.note(id, seconds) })
  }

  /** Erases what has expired since the last time, and finds what is going to. */
  async sweep() {
    await this.archive.expire(this.state.now)
    for (const [id, stored] of await this.buffer.range('conversations', '', '~')) {
      const conversation = expired(stored.outlasting ? migrated(stored) : stored, this.state.now)
      if (conversation !== stored) this.buffer.put('conversations', id, conversation)
    }
    await this.buffer.flush()
  }

  /**
   * Resolves when all of it is safe.
   * @param {Frame[]} frames @param {number} [since] up to when this device has everything with them
   */
  async keep(frames, since) {
    for (const frame of frames) {
      await this.#keepMessages(frame)
      this.rejoining.hear(frame)
      const id = frame.conversation_id ?? frame.conversation?.id ?? frame.operation?.conversation_id
      await this.#keepConversation(id)
    }
    if (since !== undefined) this.buffer.put('account', 'since', since)
    const { mark } = this.#newestSeen
    if (mark && mark !== this.#storedMark) this.buffer.put('account', 'seen', mark)
    this.#storedMark = mark
    await this.buffer.flush()
  }

  /**
   * Notes how far the stored list is right. The count betrays a store that has lost conversations, as it does when a
   * browser empties it under an open page.
   * @param {string | null | undefined} cursor
   */
  keepList(cursor) {
    const { since, conversations } = this.state
    const count = [...conversations.values()].filter(({ deleted }) => !deleted).length
    this.buffer.put('account', 'list', since ? { since, cursor, count } : null)
  }

  /** @param {Frame[]} frames @returns {import('../base/wire').MessageRecord[]} events too */
  messagesIn(frames) {
    if (!this.buffer.isCurrent()) return []
    return frames.flatMap(frame => {
      const { op, operation, answer } = frame
      if (frame.sent_at < this.archive.completeFrom) return []
      if (op === 'message' || (op === 'changed' && isEvent(frame))) return messageIn(frame)
      return answer && operation.op === 'send' ? asMessage(operation, this.state.me, answer) : []
    })
  }

  /** @param {string} id */
  async #keepConversation(id) {
    const { cleared_to = 0 } = this.state.conversations.get(id) ?? {}
    if (cleared_to > (this.#clearedTo.get(id) ?? 0)) {
      await this.archive.remove(id, 0, cleared_to)
      this.#clearedTo.set(id, cleared_to)
    }
    const conversation = this.state.conversations.get(id)
    if (conversation?.deleted) this.#dropGroup(id)
    else if (conversation) this.buffer.put('conversations', id, conversation)
  }

  /**
   * Removes what is left of a deleted group. That includes its failed messages, which no chat could show any more.
   * @param {string} id
   */
  #dropGroup(id) {
    this.buffer.put('conversations', id, null)
    for (const key of [id, `${id}/awaited`, `${id}/emptied`]) this.buffer.put('heard', key, null)
    for (const { operation, error } of [...this.state.pending.values()]) {
      if (error && operation.conversation_id === id) this.discard(operation)
    }
    if (this.#newestSeen.mark?.[0] !== id) return
    // No node can check a message of this group any more, so the newest one of the others takes its place.
    this.#newestSeen.mark = undefined
    this.buffer.put('account', 'seen', null)
    for (const each of this.state.conversations.values()) if (!each.deleted) this.#newestSeen.note(each.last_message)
  }

  /** @param {Frame} frame */
  async #addEvent(frame) {
    if (!isEvent(frame) || !this.state.hasEvents) return
    // No stored conversation has their names any more.
    for (const user of frame.removed ?? []) this.people.keep(user)
    const id = frame.conversation_id
    const stored = frame.kind === 'conversation' ? await storedMessages(this.buffer, id) : []
    for (const event of replacedBy(frame, stored)) await this.archive.update(id, event.seq, () => event)
    await this.#add(messageIn(frame))
  }

  /** @param {import('../base/wire').MessageRecord} told @param {boolean} [isSentHere] */
  async #add(told, isSentHere) {
    const [message] = this.state.upToDate([told])
    if (message) await this.archive.add(message, isSentHere)
  }

  /** @param {string} id @param {import('../base/wire').MessageRecord[]} copies of messages that may be stored */
  async #take(id, copies) {
    for (const copy of this.state.upToDate(copies)) await this.archive.update(id, copy.seq, held => newer(held, copy))
  }

  /** @param {Frame} frame which is numbered if it stands for a backlog that the application has asked to be spared */
  async #reload({ conversation_id: id, n }) {
    this.rejoining.drop(id, [...this.state.held(id), ...await storedMessages(this.buffer, id)])
    const hadMessages = await this.archive.forget(id)
    if (hadMessages && !n) this.refill(id)
  }

  /** @param {Frame} frame */
  async #addPage({ conversation_id: id, before, page, epoch, isMainLine }) {
    const conversation = this.state.conversations.get(id)
    if (!conversation || conversation.epoch !== epoch) return
    // The tab that has loaded the page may not have been told of the latest frames yet.
    await this.archive.addPage(id, before, this.state.upToDate(page), isMainLine)
  }

  /** @param {Frame} frame */
  #keepMessages(frame) {
    const { archive, state: { me } } = this
    const { conversation_id: id, operation, answer } = frame
    switch (frame.op) {
      case 'welcome':
        if (this.isDeviceOlder) archive.completeFrom ||= frame.time ?? 0
        return
      case 'message': return this.#add(messageIn(frame))
      case 'updated': return this.#take(id, [frame.message])
      case 'changed': return this.#addEvent(frame)
      case 'skipped': return archive.remove(id, frame.from, frame.to)
      case 'reload': return this.#reload(frame)
      case 'page': return this.#addPage(frame)
      case 'loaded': return this.#take(id, frame.messages)
      case 'listed': return this.keepList(frame.cursor)
      case 'clock': return this.buffer.put('account', 'clock', this.state.clockOffset)
      case 'expired': return archive.expire(this.state.now, id)
      case 'answered':
        // A message that was refused stays, and the dispatcher has stored it with its error.
        if (!this.state.pending.has(operation.id)) this.buffer.put('outbox', operation.id, null)
        if (!answer) return
        if (operation.op === 'send') return this.#add(asMessage(operation, me, answer), true)
        return archive.update(operation.conversation_id, operation.seq, held => this.state.withAccepted(held, frame))
    }
  }
}

/**
 * Empties tables and forgets the list's state, in one write.
 * @param {import('./write-buffer.js').UsersBuffer} buffer @param {string[]} tables
 * @param {import('../base/wire').UserRecord | null} user what stays of the user's own profile
 */
export async function removeCopies(buffer, tables, user) {
  const stored = await Promise.all(tables.map(table => buffer.range(table, '', '~')))
  buffer.put('account', 'list', null)
  buffer.put('account', 'user', user)
  for (const [place, table] of tables.entries()) for (const [key] of stored[place]) buffer.put(table, key, null)
}

/**
 * Shows what is stored on this device.
 * @param {import('../core/core.js').Core} core
 */
export async function restore(core) {
  const { buffer, people, state } = core
  // The list's state is read first, because another tab may be writing, and it must not be newer than the list.
  const [list, offset = 0, users, records] = await Promise.all([
    buffer.get('account', 'list'),
    buffer.get('account', 'clock'),
    buffer.range('people', '', '~'),
    buffer.range('conversations', '', '~'),
  ])
  // The names in stored conversations may be older than those that are stored by themselves.
  people.restore([...records.flatMap(([, { members }]) => members), ...users.map(([, user]) => user)])
  const conversations = records.map(([, stored]) => migrated(stored))
    .map(conversation => ({ op: 'conversation', conversation, isStored: true }))
  // A tab that has joined the others may have heard a node's time since the store was read.
  if (!core.tabs.isJoined) core.apply([{ op: 'clock', offset }])
  core.apply(conversations)
  // The list's changes would not correct what earlier versions have worked out by themselves.
  const isFormer = records.some(([, stored]) => !('members_revision' in stored) || 'unsure' in stored)
  if (!list?.count || records.length < list.count || isFormer) return
  state.since = list.since
  core.apply([{ op: 'listed', cursor: list.cursor }])
}

/** @param {Frame} frame @returns {import('../base/wire').MessageRecord} */
const messageIn = ({ op, n, ...message }) => /** @type {any} */ (message)
