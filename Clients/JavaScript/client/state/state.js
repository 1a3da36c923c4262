import * as conversations from './conversation-copies.js'
import { erased, isInMain, newer } from './copies.js'
import { replacedBy } from './events.js'
import { uncounted, watching } from './expiring.js'
import { Growing } from './growing.js'
import { withLastReaction } from './last-reaction.js'
import { mayEndSlowMode } from '../session/outbox.js'
import { asMessage, hasOverridden, withOwnChange } from './own-changes.js'
import { PendingOperations } from './pending.js'
import { withMarks } from './receipts.js'
import { Recent } from './recent.js'
import { isEvent, Timeline } from './timeline.js'

/**
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../base/wire').Change} Change
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 */

/**
 * All that is known of the conversations, as the nodes tell it. Frames go in, those of a node and those that the client
 * makes for itself: `pending` (the user did something) and `answered`. The same frame twice does no harm.
 */
export class State {
  /**
   * Oneself.
   * @type {import('../base/wire').UserRecord | null}
   */
  user = null
  /**
   * Where the list of conversations goes on; undefined: it was not asked for yet, null: all are known.
   * @type {string | null | undefined}
   */
  cursor = undefined
  /** @type {string | undefined} the `state` of the last list that this tab has loaded, or found in the store */
  since = undefined
  /** Some conversations have come from the store or in an answer, and not only as news. */
  hasList = false
  /** What to add to the device's clock to get the cluster's, in milliseconds. */
  clockOffset = 0
  /** The application wants the conversations' events among their messages. */
  hasEvents = false
  /** The application shows replies in their threads, and not among the other messages. */
  hasThreads = false
  /** @type {Set<string>} conversations whose open chats have to be loaded again */
  stale = new Set()
  /** @type {Map<string, ConversationRecord>} */
  conversations = new Map()
  pending = new PendingOperations()
  /** @type {Set<Partial<ConversationRecord>>} settings that the user has changed here, until a node has answered */
  choices = new Set()
  /** @type {Map<string, Frame>} what was told of each last */
  presence = new Map()
  /** @type {Set<string>} whom the user has blocked */
  blocked = new Set()
  /**
   * Who is typing, by conversation.
   * @type {Map<string, string[]>}
   */
  typing = new Map()
  /** The user has paused notifications, or has quiet hours now. */
  isQuiet = false
  growing = new Growing()
  /**
   * Of the chats that are open.
   * @type {Map<string, Timeline>}
   */
  timelines = new Map()
  recent = new Recent()
  /** @type {Map<string, number>} how far open chats were cleared before a restore, which the application knows */
  #clearedBefore = new Map()

  /**
   * @param {() => number} date the device's clock, in milliseconds
   * @param {(gone: import('../../client').Gone) => void} onGone messages were deleted or cleared
   * @param {(edit: Change) => void} onEdited
   * @param {(pinned: import('../../client').Pinned) => void} onPinned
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
      case 'message': return this.#message(/** @type {any} */ (frame))
      case 'updated': return this.#updated(frame.message)
      case 'reload': return this.#reload(frame)
      case 'changed': return this.#change(/** @type {any} */ (frame))
      case 'pending': case 'uploading': return this.pending.receive(frame)
      case 'answered': return this.#answered(frame)
      case 'conversation': return this.#conversation(frame)
      case 'receipts': return this.#update(id, known => withMarks(known, frame.marks ?? []))
      case 'settings': return this.#update(id, known => ({ ...known, ...frame.settings }))
      case 'slowed': return this.#update(id, known => ({ ...known, slowed_until: frame.until }))
      case 'skipped': return this.#remove(id, frame.from, frame.to)
      case 'gone': this.onGone({ conversationId: id, from: frame.target, to: frame.target }); return id
      case 'loaded': return this.#take(id, this.upToDate(frame.messages))
      case 'expired': return this.#expire(id)
      case 'typing': this.typing.set(id, frame.user_ids); return id
      case 'clock': this.clockOffset = frame.offset; return
      case 'listed': this.cursor = frame.cursor; return
      case 'blocked': this.blocked = new Set(frame.user_ids); return
      case 'status': this.#statusChanged(frame.status); return
      case 'me': [this.user, this.isQuiet] = [frame.user, Boolean(frame.user.quiet)]; return
      case 'cleared': this.#clear(Boolean(frame.next) && frame.next === this.me); return
      case 'restored': this.#restored(); return
      case 'subscribed':
        for (const user of this.presence.keys()) if (!frame.watched?.includes(user)) this.presence.delete(user)
        return
      case 'presence':
        if (frame.user_id === this.me) this.isQuiet = Boolean(frame.quiet)
        this.presence.set(frame.user_id, frame)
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

  /** @param {string} id @returns {MessageRecord[]} all copies of the conversation's messages that are in memory */
  held(id) {
    const last = this.conversations.get(id)?.last_message
    return [...this.timelines.get(id)?.all ?? [], ...this.recent.of(id), ...(last ? [last] : [])]
  }

  /** @param {string} id @param {number} seq @returns {MessageRecord | undefined} a copy that is in memory */
  copyOf(id, seq) {
    const last = this.conversations.get(id)?.last_message
    return this.timelines.get(id)?.copiesOf(seq)[0] ?? this.recent.get(id, seq) ??
      (last?.seq === seq ? last : undefined)
  }

  /**
   * Messages of one conversation that were read from somewhere, as they are by now. Cleared ones are left out.
   * @param {MessageRecord[]} messages @param {number} [asked] what `recent.heard` was before they were read
   */
  upToDate(messages, asked) {
    if (messages.length === 0) return messages
    const clearedTo = this.conversations.get(messages[0].conversation_id)?.cleared_to ?? 0
    return messages.filter(({ seq }) => seq > clearedTo).map(each => erased(this.recent.apply(each, asked), this.now))
  }

  /** @param {MessageRecord & Frame} frame */
  #message({ op, n, ...told }) {
    const [message] = this.upToDate([told])
    if (!message) return told.conversation_id
    this.recent.add(message, true)
    const { conversation_id: id, sender_id: sender } = message
    // A session that catches up brings a message already pinned, and no change follows.
    if (message.pinned) this.onPinned({ conversationId: id, seq: message.seq, pinned: true })
    this.timelines.get(id)?.add(message)
    if (this.typing.has(id)) this.typing.set(id, (this.typing.get(id) ?? []).filter(user => user !== sender))
    return this.#update(id, known => watching(conversations.withMessage(known, message, this.me), message, this.me))
  }

  /** @param {MessageRecord} told */
  #updated(told) {
    const { conversation_id: id, seq } = told
    const copy = erased(told, this.now)
    const hasJustGone = (copy.deleted || copy.hidden) && !this.recent.isGone(copy)
    this.recent.add(copy, false)
    const changes = this.recent.takeChanges(id, seq)
    // No `changed` frame reaches a user who is cut off.
    const isWithheld = changes.length === 0 && hasJustGone && conversations.isCutOff(this, id)
    if (isWithheld) changes.push({ kind: 'delete', conversation_id: id, target: seq })
    this.#take(id, [copy])
    this.#update(id, known => withLastReaction(known, copy, changes, this.me))
    for (const change of changes) this.#announce(change)
    return id
  }

  /** @param {string} id @param {MessageRecord[]} copies of messages that may be held */
  #take(id, copies) {
    for (const copy of copies) this.timelines.get(id)?.update(copy.seq, held => newer(held, copy))
    return this.#update(id, known =>
      copies.reduce((next, copy) => watching(conversations.withCopy(next, copy), copy, this.me), known))
  }

  /** @param {Frame} frame */
  #reload({ conversation_id: id, epoch }) {
    this.recent.forget(id, 0, Infinity)
    for (const change of this.recent.takeChanges(id)) this.#announce(change)
    if (this.timelines.has(id)) this.stale.add(id)
    return this.#update(id, known => ({ ...known, epoch }))
  }

  /** @param {Change} change which an `updated` frame follows */
  #change(change) {
    const { conversation_id: id, seq = 0 } = change
    // The application hears of it with the new copy, so that it cannot be given the old one afterwards.
    if (change.target) this.recent.addChange(change)
    const timeline = this.timelines.get(id)
    if (timeline && this.hasEvents && isEvent(change)) {
      for (const event of replacedBy(change, timeline.all)) timeline.update(event.seq, () => event)
      timeline.add(/** @type {any} */ (change))
    }
    const slowMode = mayEndSlowMode(change) && { slowed_until: 0 }
    return this.#update(id, known => ({ ...known, ...slowMode, last_seq: Math.max(known.last_seq, seq) }))
  }

  /**
   * Tells the application of a change, because it may hold copies of its own.
   * @param {Change} change
   */
  #announce(change) {
    const { kind, conversation_id: id, target } = change
    if (kind === 'delete') this.onGone({ conversationId: id, from: target, to: target })
    if (kind === 'edit' && !change.same_text) this.onEdited(change)
    if (kind === 'pin') this.onPinned({ conversationId: id, seq: target, pinned: change.pinned })
  }

  /**
   * These are gone for this user, or for all.
   * @param {string} id @param {number} from @param {number} to both included
   */
  #remove(id, from, to, isNews = true) {
    this.timelines.get(id)?.remove(from, to)
    this.recent.forget(id, from, to)
    const hidden = { conversation_id: id, seq: to, revision: Number.MAX_SAFE_INTEGER, hidden: true }
    if (from === to) this.recent.add(/** @type {MessageRecord} */ (hidden), false)
    if (isNews) this.onGone({ conversationId: id, from, to })
    return this.#update(id, known =>
      conversations.withLast(known, last => (from <= last.seq && last.seq <= to ? null : last)))
  }

  /** @param {string} id */
  #expire(id) {
    this.timelines.get(id)?.expire(this.now)
    this.recent.expire(this.now)
    return this.#update(id, known => conversations.expired(known, this.now))
  }

  /** @param {Frame} frame */
  #answered(frame) {
    const { operation, answer } = frame
    const { op, conversation_id: id, seq } = operation
    this.pending.receive(frame)
    if (!answer) return id
    if (op === 'send') return this.#message({ op: 'message', ...asMessage(operation, this.me, answer) })
    const change = { ...operation, ...answer, kind: op, target: seq }
    if (!this.recent.of(id).some(copy => hasOverridden(copy, change))) this.#announce(change)
    /** @param {MessageRecord} held */
    const show = held => (held.seq === seq ? this.withAccepted(held, frame) : held)
    this.recent.update(id, seq, show)
    this.timelines.get(id)?.update(seq, show)
    return this.#update(id, known => {
      // No frame tells a device of its own change, and its next message has to show that it has everything.
      const last_seq = answer.seq === known.last_seq + 1 ? answer.seq : known.last_seq
      return { ...conversations.withLast(known, show), last_seq }
    })
  }

  /**
   * Returns a message with an accepted change, which older copies that are still on their way cannot undo.
   * @param {MessageRecord} held @param {Frame} answered @returns {MessageRecord}
   */
  withAccepted(held, { operation, answer }) {
    const changed = withOwnChange(held, operation, answer)
    if (changed === held) return changed
    return { ...changed, accepted_seq: Math.max(answer.seq, held.accepted_seq ?? 0) }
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

  /** Forgets all that a restore takes back. An open chat keeps its conversation, so that it can still be drawn. */
  #restored() {
    this.user &&= { ...this.user, revision: 0 }
    this.blocked = new Set()
    this.cursor = this.since = undefined
    this.recent.clear()
    for (const [id, known] of this.conversations) {
      if (this.timelines.has(id) && known.cleared_to) this.#clearedBefore.set(id, known.cleared_to)
      if (this.timelines.has(id)) this.conversations.set(id, conversations.withoutSeqs(known))
      else this.conversations.delete(id)
    }
    for (const timeline of this.timelines.values()) {
      timeline.remove(0, Infinity)
      Object.assign(timeline, { quoted: new Map(), hasOlder: true, hasNewer: false })
    }
  }

  /**
   * Somebody signs in or out. If the same user signs in again, their open chats stay open and load anew, and
   * their unsent messages stay.
   * @param {boolean} isSameUser
   */
  #clear(isSameUser) {
    this.#restored()
    if (!isSameUser) for (const each of [this.conversations, this.timelines, this.pending]) each.clear()
    for (const timeline of this.timelines.values()) timeline.isStale = true
    this.user = null
    this.hasList = false
    for (const each of [this.presence, this.typing]) each.clear()
  }

  /** @param {Frame} frame */
  #conversation({ conversation, left = conversation.left ?? false, isStored, isAnswer }) {
    if (isStored || isAnswer) this.hasList = true
    const { id } = conversation
    const [known, told] = [this.conversations.get(id), { ...conversation, left }]
    if (!known && !told.members) return void this.recent.addPart(told)
    const both = [told, this.recent.takePart(id) ?? []].flat()
      .reduce(conversations.merged, known && uncounted(known, this.now))
    const current = conversations.withLast(both, last => this.upToDate([last])[0] ?? null)
    const whole = this.recent.after(current)
      .reduce((next, each) => conversations.withMessage(next, each, this.me), current)
    const next = conversations.expired({ ...whole, own_read: both.own_read }, this.now)
    this.conversations.set(id, next.last_message ? watching(next, next.last_message, this.me) : next)
    const isNews = both.cleared_to !== this.#clearedBefore.get(id)
    this.#clearedBefore.delete(id)
    if (known && both.cleared_to > (known.cleared_to ?? 0)) this.#remove(id, 0, both.cleared_to, isNews)
    return id
  }

  /** @param {string} id @param {(known: ConversationRecord) => ConversationRecord} change */
  #update(id, change) {
    const known = this.conversations.get(id)
    if (known) this.conversations.set(id, change(known))
    return id
  }
}
