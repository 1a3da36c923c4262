import * as conversations from './conversation-changes.js'
import { Growing } from './growing.js'
import { asChange, asMessage, corrected, erased, retold, withChange } from './message-changes.js'
import { PendingOperations } from './pending.js'
import { withMarks } from './receipts.js'
import { Recent } from './recent.js'
import { isInMain, rootChange } from './replies.js'
import { isEvent, Timeline } from './timeline.js'
import { withBlocked } from './unread.js'

/**
 * @typedef {import('./wire').Frame} Frame
 * @typedef {import('./wire').Change} Change
 * @typedef {import('./wire').MessageRecord} MessageRecord
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 */

/**
 * All that is known of the conversations, as the nodes tell it. Frames go in, those of a node and those that the client
 * makes for itself: `pending` (the user did something) and `answered`. The same frame twice does no harm.
 */
export class State {
  /**
   * Oneself.
   * @type {import('./wire').UserRecord | null}
   */
  user = null
  /**
   * Where the list of conversations goes on; undefined: it was not asked for yet, null: all are known.
   * @type {string | null | undefined}
   */
  cursor = undefined
  /** @type {string | undefined} the `state` of the last list that this tab has loaded, or found in the store */
  since = undefined
  /** @type {Set<string>} conversations that may differ from a node's, although it lists no change of them */
  unsure = new Set()
  /** What to add to the device's clock to get the cluster's, in milliseconds. */
  clockOffset = 0
  /** The application wants the conversations' events among their messages. */
  hasEvents = false
  /** The application shows replies in their threads, and not among the other messages. */
  hasThreads = false
  /** @type {Set<string>} conversations of which the user may read more or less than when they were loaded */
  stale = new Set()
  /** @type {Map<string, ConversationRecord>} */
  conversations = new Map()
  pending = new PendingOperations()
  /** @type {Map<string, Frame>} what was told of each last */
  presence = new Map()
  /** @type {Set<string>} whom the user has blocked */
  blocked = new Set()
  /**
   * Who is typing, by conversation.
   * @type {Map<string, string[]>}
   */
  typing = new Map()
  growing = new Growing()
  /**
   * Of the chats that are open.
   * @type {Map<string, Timeline>}
   */
  timelines = new Map()
  recent = new Recent(() => this.me, () => this.now)

  /**
   * @param {() => number} date the device's clock, in milliseconds
   * @param {(gone: import('../client').Gone) => void} onGone messages were deleted or cleared
   * @param {(edit: Change) => void} onEdited
   * @param {(pinned: import('../client').Pinned) => void} onPinned
   */
  constructor(date = () => 0, onGone = () => {}, onEdited = () => {}, onPinned = () => {}) {
    this.onPinned = onPinned
    this.onGone = onGone
    this.onEdited = onEdited
    this.date = date
  }

  /** The cluster's time, in seconds. */
  get now() {
    return (this.date() + this.clockOffset) / 1_000
  }

  /** One's own user id. */
  get me() {
    return this.user?.user_id ?? ''
  }

  /**
   * The conversation in which something has changed; none where that is said of all.
   * @param {Frame} frame @returns {string | undefined}
   */
  receive(frame) {
    const id = frame.conversation_id ?? frame.operation?.conversation_id
    this.growing.receive(frame)
    switch (frame.op) {
      case 'append': return id
      case 'message': return this.#message(/** @type {any} */ (frame), true)
      case 'changed': return this.#change(/** @type {any} */ (frame))
      case 'pending': case 'uploading': return this.pending.receive(frame)
      case 'answered': return this.#answered(frame)
      case 'conversation': return this.#conversation(frame)
      case 'receipts': return this.#update(id, known => withMarks(known, frame.marks ?? [], this.me))
      case 'read':
        return this.#update(id, known => conversations.read({ ...known, ...frame.held }, frame.seq, frame.unread))
      case 'settings': return this.#update(id, known => ({ ...known, ...frame.settings }))
      case 'slowed': return this.#update(id, known => ({ ...known, slowed_until: frame.until }))
      case 'skipped': return this.#skipped(frame)
      case 'loaded': return this.#loaded(frame)
      case 'expired': return this.#expire(id)
      case 'typing': this.typing.set(id, frame.user_ids); return id
      case 'welcome': this.recent.beginSession(); return
      case 'clock': this.clockOffset = frame.offset; return
      case 'listed': this.cursor = frame.cursor; return
      case 'blocked': this.#block(frame.user_ids); return
      case 'status': this.#statusChanged(frame.status); return
      case 'me': this.user = frame.user; return
      case 'cleared': this.#clear(); return
      case 'restored': this.#restored(); return
      case 'presence': this.presence.set(frame.user_id, frame)
    }
  }

  /**
   * Opened chats are kept up to date from here on.
   * @param {string} conversation
   */
  timeline(conversation) {
    const timeline = this.timelines.get(conversation) ?? new Timeline(this.hasThreads ? isInMain : undefined)
    this.timelines.set(conversation, timeline)
    return timeline
  }

  /**
   * Messages of one conversation that were read from somewhere, as they are by now. Cleared ones are left out.
   * @param {MessageRecord[]} messages @param {number} [asked] what `recent.heard` was before they were read
   */
  upToDate(messages, asked) {
    if (messages.length === 0) return messages
    const clearedTo = this.conversations.get(messages[0].conversation_id)?.cleared_to ?? 0
    return messages.filter(({ seq }) => seq > clearedTo).map(each => this.recent.apply(erased(each, this.now), asked))
  }

  /** @param {MessageRecord & Frame} frame @param {boolean} [isDelivered] it is not the user's own `send` */
  #message({ op, n, ...told }, isDelivered = false) {
    const [message] = this.upToDate([told])
    if (!message) return told.conversation_id
    if (isDelivered) this.recent.addMessage(message)
    const { conversation_id: id, sender_id: sender } = message
    // A session that catches up brings a message already pinned, and no change follows.
    if (message.pinned) this.onPinned({ conversationId: id, seq: message.seq, pinned: true })
    this.timelines.get(id)?.add(message)
    this.#changeRoot(message)
    if (this.typing.has(id)) this.typing.set(id, (this.typing.get(id) ?? []).filter(user => user !== sender))
    return this.#update(id, known => conversations.withMessage(known, message, this.me, this.blocked))
  }

  /** @param {Change} change */
  #change(change) {
    const { kind, conversation_id: id, target } = change
    if (kind === 'delete') this.onGone({ conversationId: id, from: target, to: target })
    if (kind === 'edit') this.onEdited(change)
    if (kind === 'pin') this.onPinned({ conversationId: id, seq: target, pinned: change.pinned })
    this.recent.addChange(change)
    if (target) this.timelines.get(id)?.update(target, message => withChange(message, change, this.me))
    this.#changeRoot(change)
    if (this.hasEvents && isEvent(change)) this.timelines.get(id)?.add(/** @type {any} */ (change))
    if (conversations.opensPast(change, this.me)) this.stale.add(id)
    return this.#update(id, known => conversations.changed(known, change, this.me, this.blocked))
  }

  /** @param {Record<string, any>} cause a message, a change or `skipped`, which may be about a reply */
  #changeRoot(cause) {
    const change = rootChange(cause)
    if (!change) return
    this.recent.addChange(change)
    this.timelines.get(change.conversation_id)?.update(change.target, root => withChange(root, change, this.me))
  }

  /**
   * These are gone for this user, or for all.
   * @param {Frame} frame
   */
  #skipped(frame) {
    const { conversation_id: id, from, to } = frame
    this.#remove(id, from, to)
    this.#changeRoot(frame)
    return this.#update(id, known => conversations.without(known, from, to))
  }

  /** @param {string} id @param {number} from @param {number} to */
  #remove(id, from, to) {
    this.timelines.get(id)?.remove(from, to)
    this.recent.remove(id, from, to)
    this.onGone({ conversationId: id, from, to })
  }

  /** @param {string} id */
  #expire(id) {
    this.timelines.get(id)?.expire(this.now)
    this.recent.expire(this.now)
    // No frame will tell a root that its reply has expired, so this is a gap.
    const gap = conversations.isCutOff(this, id) && { whole_to: 0 }
    return this.#update(id, known => conversations.expired(gap ? { ...known, ...gap } : known, this.now))
  }

  /**
   * Messages from history. A node has counted them already.
   * @param {Frame} frame
   */
  #loaded({ conversation_id: id, messages }) {
    const page = this.upToDate(messages)
    for (const told of page) this.timelines.get(id)?.update(told.seq, held => corrected(held, told))
    return this.#update(id, known => conversations.withPage(known, page, this.me, this.blocked))
  }

  /** @param {string[]} users */
  #block(users) {
    this.blocked = new Set(users)
    for (const id of this.conversations.keys()) this.#update(id, known => withBlocked(known, this.blocked))
  }

  /** @param {Frame} frame */
  #answered(frame) {
    const { operation, answer } = frame
    this.pending.receive(frame)
    if (!answer) return operation.conversation_id
    if (operation.op === 'send') return this.#message({ op: 'message', ...asMessage(operation, this.me, answer) })
    return this.#change(asChange(operation, answer))
  }

  /**
   * Without a connection nobody knows who comes and goes.
   * @param {string} status
   */
  #statusChanged(status) {
    if (status === 'online') return
    this.presence.clear()
    this.typing.clear()
  }

  /** Forgets all that has a `seq`. A chat that is open keeps its conversation, so that it can still be drawn. */
  #restored() {
    this.cursor = this.since = undefined
    this.unsure.clear()
    this.recent.clear()
    for (const [id, known] of this.conversations) {
      if (this.timelines.has(id)) this.conversations.set(id, conversations.withoutSeqs(known))
      else this.conversations.delete(id)
    }
    for (const timeline of this.timelines.values()) {
      timeline.remove(0, Infinity)
      Object.assign(timeline, { quoted: new Map(), hasOlder: true, hasNewer: false })
    }
  }

  /** Somebody else signs in, or nobody. */
  #clear() {
    this.user = null
    this.cursor = this.since = undefined
    this.unsure.clear()
    this.recent.clear()
    for (const each of [this.conversations, this.pending, this.presence, this.blocked, this.typing]) each.clear()
    for (const timeline of this.timelines.values()) timeline.remove(0, Infinity)
    this.timelines.clear()
  }

  /**
   * Of one that the user has left, a node tells nothing but the id.
   * @param {Frame} frame
   */
  #conversation({ conversation: told, left = told.left ?? false }) {
    const known = this.conversations.get(told.id)
    if (!known && !told.type) return
    const [newest] = told.last_message ? this.upToDate([retold(known?.last_message, told.last_message)]) : []
    const last = told.last_message && { last_message: newest ?? null }
    const both = conversations.merged(known, { ...told, ...last, left }, this.now)
    this.#set(told.id, conversations.expired(both, this.now))
    if (known && both.cleared_to && both.cleared_to !== known.cleared_to) this.#remove(told.id, 0, both.cleared_to)
    return told.id
  }

  /** @param {string} id @param {(known: ConversationRecord) => ConversationRecord} change */
  #update(id, change) {
    const known = this.conversations.get(id)
    if (known) this.#set(id, change(known))
    return id
  }

  /** @param {string} id @param {ConversationRecord} next */
  #set(id, next) {
    if (conversations.readsAll(this.conversations.get(id) ?? next) !== conversations.readsAll(next)) this.stale.add(id)
    this.conversations.set(id, next)
  }
}
