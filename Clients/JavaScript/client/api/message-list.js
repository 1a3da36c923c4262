import { editFields, send, stream } from './drafts.js'
import { RoostError } from '../base/errors.js'
import { History } from '../core/history.js'
import { Live } from './live.js'
import { Members } from './members.js'
import { qualified } from '../state/own-changes.js'
import { votesOf } from '../state/polls.js'
import { receiptsOf } from '../state/receipts.js'
import { mentioning } from './search.js'
import { between } from '../base/sorted.js'
import { Typing } from './typing.js'

/**
 * @typedef {import('../../client').Message} Message
 * @typedef {import('../../client').Json} Json
 */

/**
 * What a chat and a thread have in common: messages that are loaded, and what the user can do with them.
 * @template {import('../../client').MessageListState} State @extends {Live<State>}
 */
export class MessageList extends Live {
  #core
  #timeline
  #history
  /** @type {Promise<void> | null} */
  #loaded = null
  /** The most messages that an opener has asked for. */
  #wanted = 0
  /** The calls of `open` that are under way. No `close` can be meant for them. */
  #opening = 0
  /** The calls of `open` that have succeeded, less the calls of `close`. */
  #held = 0
  #hasEnded = false
  #typing
  #members
  #owner
  /** What was unread when it was opened: behind the first, up to the second. */
  #unread = [Infinity, 0]
  /** A thread's root may be another message since a restore. Replies then become plain messages. */
  hasLostRoot = false

  /** @param {import('../core/core.js').Core} core @param {string} id @param {number} [root] of a thread */
  constructor(core, id, root) {
    super()
    this.id = id
    this.key = root ? `${id}/${root}` : id
    this.#core = core
    this.#owner = core.state.me
    this.#timeline = root ? core.state.timeline(id).thread(root) : core.state.timeline(id)
    this.#history = new History(core, id, this.#timeline)
    this.#typing = new Typing(core, id)
    this.#members = new Members(core, id)
  }

  /** @returns {import('../../client').MessageListState} */
  listState() {
    const type = this.#core.state.conversations.get(this.id)?.type
    const [{ views }, { root }] = [this.#core, this.#timeline]
    const { timeline, messages } = views.lists(this.id, root)
    const [after, upTo] = this.#unread
    return {
      conversation: /** @type {import('../../client').Conversation} */ (views.conversation(this.id)),
      messages,
      timeline,
      members: this.#members.shown,
      typing: views.typing(this.id),
      firstUnread: between(messages, after, upTo).find(each => countsAfter(each, after, type, root)) ?? null,
      hasOlder: this.#timeline.hasOlder,
      hasNewer: this.#timeline.hasNewer,
    }
  }

  get conversation() { return this.getSnapshot().conversation }
  get messages() { return this.getSnapshot().messages }
  get timeline() { return this.getSnapshot().timeline }
  get members() { return this.getSnapshot().members }
  get typing() { return this.getSnapshot().typing }
  get firstUnread() { return this.getSnapshot().firstUnread }
  get hasOlder() { return this.getSnapshot().hasOlder }
  get hasNewer() { return this.getSnapshot().hasNewer }

  // -------------------------------------------------------------------------------------------- what is loaded

  /**
   * Counts one more opener, unless it fails. Messages are loaded only if no earlier opener has asked for as many.
   * @param {number} count
   */
  async open(count) {
    this.#opening++
    try {
      if (!this.#loaded || count > this.#wanted) this.#loaded = this.#load(count, this.#loaded)
      await this.#loaded
      this.checkOpen()
      this.#held++
    } catch (error) {
      this.#loaded = null
      throw error
    } finally {
      this.#opening--
      this.#endIfUnused()
    }
  }

  /** @param {number} count @param {Promise<void> | null} earlier */
  async #load(count, earlier) {
    this.#wanted = count
    if (earlier) await earlier
    else if (!this.#held) this.#unread = this.unreadSeqs()
    await this.#history.load(count)
    this.changed()
  }

  checkOpen() {
    if (this.#hasEnded) throw new RoostError('closed', 'the chat was closed, or its user has signed out')
  }

  /** @returns {[number, number]} what is unread now: behind the first, up to the second */
  unreadSeqs() {
    throw new Error('subclasses say it')
  }

  loadOlder(count = 50) {
    return this.#history.loadOlder(count).then(() => this.changed())
  }

  loadNewer(count = 50) {
    return this.#history.loadNewer(count).then(() => this.changed())
  }

  /** @param {number} seq */
  jumpTo(seq) {
    return this.#history.jumpTo(seq).then(() => this.changed())
  }

  jumpToLatest() {
    return this.#history.jumpToLatest().then(() => this.changed())
  }

  /** @param {import('../../client').MentionOptions} [options] */
  mentions(options) { return mentioning(this.#core, this.id, this.#timeline.root, options) }

  async loadMembers() {
    await this.#core.rosters.load(this.id)
    this.changed()
    return this.#members.shown
  }

  /** @override */
  changed() {
    super.changed()
    this.#core.expiry.watch(this.id)
    this.#history.findMissing().then(hasFound => hasFound && super.changed())
  }

  // -------------------------------------------------------------------------------------------------- messages

  /** @param {string | import('../../client').Draft} message */
  send(message) {
    this.#typing.sent()
    const draft = this.#here(typeof message === 'string' ? { text: message } : message)
    return this.#done(this.#refusal() ?? send(this.#core, this.id, draft))
  }

  /** @param {import('../../client').Pieces} pieces @param {import('../../client').StreamOptions} [options] */
  stream(pieces, options = {}) {
    return this.#done(this.#refusal() ?? stream(this.#core, this.id, pieces, this.#here(options)))
  }

  /** What was typed into one user's chat must not go out under the name of the next user. */
  #refusal() {
    const { me } = this.#core.state
    if (!me || !this.#owner || me === this.#owner) return undefined
    return Promise.reject(new RoostError('closed', 'this chat belongs to a user who has signed out'))
  }

  /** @template {{ thread?: number | null }} Draft @param {Draft} draft */
  #here(draft) {
    return { ...draft, thread: this.hasLostRoot ? undefined : this.#timeline.root ?? draft.thread }
  }

  /** @param {Message} message */
  stop({ seq }) { this.#core.tabs.ask('say', { op: 'stop', conversation_id: this.id, seq }) }

  /** @param {Message} message */
  retry(message) {
    const { operation } = this.#core.state.pending.get(message.id) ?? {}
    if (!operation) return Promise.reject(new RoostError('unknown_message', 'there is nothing to send again'))
    return this.#done(this.#core.operations.submit(operation), message)
  }

  /** @param {Message} message */
  discard(message) {
    if (this.#core.state.pending.has(message.id)) this.#perform('delete', {}, message)
  }

  /**
   * @param {Message} message @param {Json | import('../../client').Edit} content
   * @param {import('../../client').EditOptions} options
   */
  edit(message, content, options = {}) {
    return this.#perform('edit', editFields(message, content, options), message)
  }

  /** @param {Message} message @param {{ for?: 'all' | 'me' }} options */
  async delete(message, { for: whom = 'all' } = {}) {
    const { seq } = this.#core.operations.target(this.id, message)
    if (whom === 'all' || !seq) return void (await this.#perform('delete', {}, message))
    await this.#core.http.delete(`/conversations/${this.id}/messages/${seq}?for=me`)
    this.#core.learn([{ op: 'skipped', conversation_id: this.id, from: seq, to: seq }])
  }

  /** @param {Message} message @param {string} spelling @param {boolean} [on] */
  react(message, spelling, on) {
    const emoji = qualified(spelling)
    const mine = message.reactions.filter(({ mine }) => mine).map(({ emoji }) => emoji)
    const others = mine.filter(each => each !== emoji)
    const chosen = (on ?? !mine.includes(emoji)) ? [...others, emoji] : others
    return this.#perform('react', { emoji: chosen }, message)
  }

  /** @param {Message} message */
  pin(message, pinned = true) {
    return this.#perform('pin', { pinned }, message)
  }

  /** @param {Message} message @param {number[]} options */
  vote(message, options) {
    const chosen = [...new Set(options)].sort((a, b) => a - b)
    return this.#perform('vote', { options: chosen, question: message.text }, message)
  }

  /** @param {Message} message */
  closePoll(message) {
    return this.#perform('close_poll', {}, message)
  }

  /** @param {Message} message @param {string} button */
  press(message, button) { return this.#perform('press', { button, revision: message.buttons?.revision }, message) }

  /** @param {string} op @param {Record<string, any>} fields @param {Message} target */
  #perform(op, fields, target) {
    return this.#done(this.#refusal() ?? this.#core.operations.change(op, this.id, target, fields), target)
  }

  /**
   * The message as it is after the answer. Whoever does not wait for it sees a refusal by the message: that is no
   * unhandled rejection.
   * @param {Promise<import('../base/wire').MessageRecord | null>} answer @param {Message} [target]
   * @returns {Promise<Message>}
   */
  #done(answer, target) {
    const message = answer.then(sent => {
      const record = this.#timeline.lookUp(sent?.seq ?? target?.seq ?? 0) ?? sent
      if (record) return this.#core.views.message(record)
      return this.messages.find(({ id, mine }) => mine && id === target?.id) ?? /** @type {Message} */ (target)
    })
    message.catch(() => {})
    return message
  }

  /** @param {Message} message */
  receipts(message) {
    return receiptsOf(this.#core, message)
  }

  /** @param {Message} message */
  votes(message) {
    return votesOf(this.#core, message)
  }

  /** @param {Message} message @returns {Promise<import('../../client').Reactor[]>} */
  async reactions({ seq }) {
    if (seq === null) return []
    const { reactions } = await this.#core.http.get(`/conversations/${this.id}/messages/${seq}/reactions`)
    return reactions.map((/** @type {any} */ { emoji, ...user }) => ({ user: this.#core.people.learn(user), emoji }))
  }

  // --------------------------------------------------------------------------------------------------- signals

  keystroke() {
    this.#typing.keystroke()
  }

  close() {
    if (this.#held) this.#held--
    this.#endIfUnused()
  }

  #endIfUnused() {
    if (!this.#held && !this.#opening && !this.#hasEnded) this.end()
  }

  /** Closes it for all who have opened it. */
  end() {
    this.#hasEnded = true
    this.#typing.stop()
  }
}

/**
 * Whether it is unread for somebody who has read the main line, or the thread of `root`, up to `readSeq`.
 * @param {Message} message @param {number} readSeq @param {string} [type] of its conversation @param {number} [root]
 */
export const countsAfter = ({ seq, mine, scheduled, deleted, thread, alsoInMain }, readSeq, type, root) =>
  (!mine || (scheduled && !thread && type === 'self')) && !deleted && (seq ?? 0) > readSeq &&
  (!thread || alsoInMain || thread === root)
