import { opensPast } from './conversation-changes.js'
import { corrected, erased, hasExpired, isAltered, withChange } from './message-changes.js'

/**
 * @typedef {import('./wire').Change} Change
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {import('./wire').MessageRecord} MessageRecord
 */

const MAX_CHANGES = 256
const MAX_MESSAGES = 1_024

/**
 * Remembers the last changes and messages, because an answer that was read before them may arrive after them. The
 * messages matter because a session that catches up brings them as they are by then, and leaves out their changes.
 */
export class Recent {
  /** Counts what has been remembered. Read it before a call, and pass it as `asked` with the answer. */
  heard = 0
  /** What `heard` was when the session began. */
  sessionStart = 0
  /** @type {{ heard: number, change: Change }[]} */
  #changes = []
  /** @type {Map<string, { heard: number, message: MessageRecord }>} oldest first, with their changes applied */
  #messages = new Map()
  #me
  #now

  /** @param {() => string} me gives the user's id @param {() => number} now gives the cluster's time, in seconds */
  constructor(me, now) {
    this.#me = me
    this.#now = now
  }

  beginSession() {
    this.sessionStart = this.heard
  }

  clear() {
    this.#changes = []
    this.#messages.clear()
  }

  /** @param {MessageRecord} message from the session */
  addMessage(message) {
    const key = keyOf(message.conversation_id, message.seq)
    this.#messages.delete(key)
    this.#messages.set(key, { heard: ++this.heard, message })
    if (this.#messages.size > MAX_MESSAGES) this.#messages.delete(this.#messages.keys().next().value ?? '')
  }

  /** @param {Change} change */
  addChange(change) {
    const { kind, conversation_id: id, target } = change
    if (kind === 'delete') this.#forgetEdits(id, target, target)
    if (kind === 'unreply') this.#forgetReply(id, change.reply)
    if (opensPast(change, this.#me())) this.#forgetPast(id)
    this.#changes.push({ heard: ++this.heard, change })
    if (this.#changes.length > MAX_CHANGES) this.#changes.shift()
    const entry = this.#messages.get(keyOf(id, target))
    if (entry) entry.message = withChange(entry.message, change, this.#me())
  }

  /**
   * These messages are gone without a placeholder. For a single one, that is a deletion which no frame may announce.
   * @param {string} id @param {number} from @param {number} to both included
   */
  remove(id, from, to) {
    this.#forgetEdits(id, from, to)
    this.#forgetMessages(id, from, to)
    if (from === to) this.addChange({ kind: 'delete', for: 'me', conversation_id: id, target: from })
  }

  /** @param {number} now the cluster's time, in seconds */
  expire(now) {
    for (const entry of this.#messages.values()) entry.message = erased(entry.message, now)
  }

  /**
   * Gives a message as it is by now. Reactions, votes and pins from before both the call and the session are left out,
   * because the message may have later ones and does not say so. Its `replies` lack those deleted before the call.
   * @param {MessageRecord} told @param {number} [asked] @returns {MessageRecord}
   */
  apply(told, asked = this.heard) {
    const { conversation_id: id, seq } = told
    const since = Math.min(asked, this.sessionStart)
    const changed = this.#changes
      .filter(({ change }) => change.target === seq && change.conversation_id === id)
      .filter(({ heard, change }) => heard > since || replacesContent(change))
      .filter(({ heard, change }) => heard > asked || change.kind !== 'unreply')
      .filter(({ change: { kind, expires_at } }) => kind !== 'reply' || !hasExpired({ expires_at }, this.#now()))
      .reduce((old, { change }) => withChange(old, change, this.#me()), told)
    const entry = this.#messages.get(keyOf(id, seq))
    return entry && entry.heard > asked ? corrected(entry.message, changed) : changed
  }

  /**
   * Gives the conversation with its last message as it is by now.
   * @param {ConversationRecord} told @param {number} [asked] @returns {ConversationRecord}
   */
  withLastMessage(told, asked) {
    return told.last_message ? { ...told, last_message: this.apply(told.last_message, asked) } : told
  }

  /**
   * Whether the counts of an answer may be from before one of their messages was deleted or edited.
   * @param {ConversationRecord} told @param {number} [asked]
   */
  doubtsCounts({ id, unread, read_seq = 0, last_seq }, asked = this.heard) {
    return Boolean(unread) && [...this.#messages.values()].some(({ heard, message }) => heard > asked &&
      message.conversation_id === id && read_seq < message.seq && message.seq <= last_seq && isAltered(message))
  }

  /**
   * A former member is told of no changes, and to them a message looks deleted once it is edited.
   * @param {string} id
   */
  #forgetPast(id) {
    this.#changes = this.#changes.filter(({ change }) => change.conversation_id !== id || replacesContent(change))
    this.#forgetMessages(id, 0, Infinity)
  }

  /** @param {string} id @param {number} from @param {number} to */
  #forgetEdits(id, from, to) {
    this.#changes = this.#changes.filter(({ change: { kind, conversation_id, target } }) =>
      kind !== 'edit' || conversation_id !== id || target < from || target > to)
  }

  /** @param {string} id @param {number} seq */
  #forgetReply(id, seq) {
    this.#changes = this.#changes.filter(({ change }) => change.reply !== seq || change.conversation_id !== id)
  }

  /** @param {string} id @param {number} from @param {number} to */
  #forgetMessages(id, from, to) {
    for (const [key, { message: { conversation_id, seq } }] of this.#messages) {
      if (conversation_id === id && from <= seq && seq <= to) this.#messages.delete(key)
    }
  }
}

/** @param {Change} change */
const replacesContent = ({ kind }) => kind === 'edit' || kind === 'delete'

/** @param {string} conversation @param {number} seq */
const keyOf = (conversation, seq) => `${conversation}/${seq}`
