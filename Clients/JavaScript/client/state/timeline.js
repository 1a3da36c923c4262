import { erased, hasExpired, newer, wasErasedEarly } from './copies.js'
import { Journal } from '../base/journal.js'
import { placeOf } from '../base/sorted.js'

/** @typedef {import('../base/wire').MessageRecord} MessageRecord */

/** Of a chat that stays open for ever the oldest are let go. */
const MAX_MESSAGES = 10_000
/** As many as can come while a page is read. */
const MAX_BEYOND = 100

/**
 * Whether it changes the members or the conversation itself.
 * @param {Record<string, any>} record a frame, or an entry of history or of the store
 */
export const isEvent = ({ kind }) => kind === 'members' || kind === 'conversation'

/**
 * The messages of a conversation that are loaded: without holes, oldest first, up to the newest or up to `hasNewer`.
 * If the application has asked for the conversation's events, they stand among them. Each open thread has a timeline
 * too, to which the conversation's passes on all that happens.
 */
export class Timeline {
  /** @type {MessageRecord[]} */
  messages = []
  hasOlder = true
  hasNewer = false
  /**
   * Messages that are not loaded, but answered by one that is. Null: there is none, as far as this user may know.
   * `quote` adds to them.
   * @type {Map<number, MessageRecord | null>}
   */
  quoted = new Map()
  /**
   * Messages that have arrived outside the loaded stretch. A page that is on its way may be older than they are.
   * @type {MessageRecord[]}
   */
  #beyond = []
  /** What the user has scrolled back to does not count: a new message must not take away what they are reading. */
  #limit = MAX_MESSAGES
  /** @type {Map<number, Timeline>} the open threads, by root */
  threads = new Map()
  /** It has to be loaded again, because changes were withheld. */
  isStale = false
  #readForMissing
  /** The last result of `missing` was for this time, and these messages were the reason for it. */
  #lastMissing = { now: 0, seqs: /** @type {number[]} */ ([]) }
  #readForExpiry
  #expiresAt = Infinity

  /**
   * @param {(message: Record<string, any>) => boolean} takes whether a message, or a `send`, belongs here
   * @param {number} [root] of the thread, if it is one. It is held among the `quoted`
   * @param {Journal<number>} journal the seqs that have changed. A chat and its threads share it
   */
  constructor(takes = () => true, root = undefined, journal = new Journal()) {
    this.takes = takes
    this.root = root
    this.journal = journal
    this.#readForMissing = journal.reader()
    this.#readForExpiry = journal.reader()
  }

  /**
   * The timeline of a thread, which is kept up to date from here on.
   * @param {number} root
   */
  thread(root) {
    const timeline = this.threads.get(root) ?? new Timeline(({ thread }) => thread === root, root, this.journal)
    this.threads.set(root, timeline)
    return timeline
  }

  /** @param {number} root */
  closeThread(root) {
    this.threads.delete(root)
    this.journal.noteAll()
  }

  /** @param {number} seq @param {MessageRecord | null} message */
  quote(seq, message) {
    this.quoted.set(seq, message)
    this.journal.note(seq)
  }

  get first() {
    return this.messages.at(0)
  }

  get last() {
    return this.messages.at(-1)
  }

  /**
   * What has to be asked for: messages that are answered here and not known yet, those that were erased too early,
   * and those that were stored before they had a revision.
   * @param {number} now
   */
  missing(now) {
    const [touched, last] = [this.#readForMissing(), this.#lastMissing]
    const suspects = touched && now >= last.now
      ? [...new Set([...last.seqs, ...touched])].flatMap(seq => this.#ownCopiesOf(seq)) : this.#own
    const outdated = suspects.filter(message =>
      wasErasedEarly(message, now) || (message.revision === undefined && !isEvent(message)))
    const replies = suspects.filter(({ seq, reply_to: target }) =>
      target && !this.quoted.has(target) && !this.find(target) && this.find(seq))
    this.#lastMissing = { now, seqs: [...outdated, ...replies].map(({ seq }) => seq) }
    return [...outdated.map(({ seq }) => seq), ...new Set(replies.flatMap(({ reply_to: target }) => target ?? []))]
  }

  /** No message disappears before this time, in seconds. It can be that of a message which was deleted meanwhile. */
  get expiresAt() {
    const touched = this.#readForExpiry()
    const there = (touched?.flatMap(seq => this.copiesOf(seq)) ?? this.all).filter(({ deleted }) => !deleted)
    const known = touched ? this.#expiresAt : Infinity
    this.#expiresAt = there.reduce((next, { expires_at: at = Infinity }) => Math.min(next, at), known)
    return this.#expiresAt
  }

  /** @returns {MessageRecord[]} whatever is held here and in the open threads, in any order */
  get all() {
    return this.#own.concat(...[...this.threads.values()].map(({ all }) => all))
  }

  get #own() {
    return [...this.messages, ...this.#beyond, ...this.quoted.values()].flatMap(message => message ?? [])
  }

  /** @param {number} seq @returns {MessageRecord[]} the copies of one message, here and in the open threads */
  copiesOf(seq) {
    return this.#ownCopiesOf(seq).concat(...[...this.threads.values()].map(thread => thread.copiesOf(seq)))
  }

  /** @param {number} seq */
  #ownCopiesOf(seq) {
    return [this.find(seq), this.#beyond.find(message => message.seq === seq), this.quoted.get(seq)]
      .flatMap(message => message ?? [])
  }

  /** @param {number} seq */
  find(seq) {
    const message = this.messages[placeOf(this.messages, seq)]
    return message?.seq === seq ? message : undefined
  }

  /**
   * Finds a message that is loaded or quoted, here or in an open thread.
   * @param {number} seq @returns {MessageRecord | undefined}
   */
  lookUp(seq) {
    const own = this.find(seq) ?? this.quoted.get(seq)
    return own ?? [...this.threads.values()].map(thread => thread.lookUp(seq)).find(Boolean)
  }

  /**
   * Whether this place is loaded, be there a message or not.
   * @param {number} seq
   */
  covers(seq) {
    if (!this.first || !this.last) return false
    return (this.first.seq <= seq || !this.hasOlder) && (seq <= this.last.seq || !this.hasNewer)
  }

  /**
   * One that has just been sent by somebody. What lies beyond the ends is left to loading.
   * @param {MessageRecord} message
   */
  add(message) {
    this.update(message.seq, known => newer(known, message))
    this.threads.get(message.thread ?? 0)?.add(message)
    if (!this.takes(message) || this.find(message.seq)) return
    const place = placeOf(this.messages, message.seq)
    const isBefore = place === 0 && this.messages.length > 0 && this.hasOlder
    if (isBefore || (place === this.messages.length && this.hasNewer)) {
      this.#beyond = [...this.#beyond, message].slice(-MAX_BEYOND)
      return
    }
    this.messages.splice(place, 0, message)
    if (this.messages.length <= this.#limit) return
    this.messages.splice(0, MAX_MESSAGES / 2)
    this.journal.noteAll()
    this.hasOlder = true
  }

  /**
   * Replaces a message wherever it is held.
   * @param {number} seq @param {(message: MessageRecord) => MessageRecord} change
   */
  update(seq, change) {
    this.journal.note(seq)
    for (const thread of this.threads.values()) thread.update(seq, change)
    const quoted = this.quoted.get(seq)
    if (quoted) this.quoted.set(seq, change(quoted))
    this.#beyond = this.#beyond.map(message => (message.seq === seq ? change(message) : message))
    const place = placeOf(this.messages, seq)
    if (this.messages[place]?.seq === seq) this.messages[place] = change(this.messages[place])
  }

  /** @param {number} now */
  expire(now) {
    this.journal.noteAll()
    const due = this.all.filter(message => !message.deleted && hasExpired(message, now))
    for (const { seq } of due) this.update(seq, message => erased(message, now))
  }

  /** @param {MessageRecord[]} page oldest first @param {boolean} hasOlder */
  prepend(page, hasOlder) {
    const first = this.first?.seq ?? Infinity
    this.messages.unshift(...page.filter(({ seq }) => seq < first))
    for (const { seq } of page) this.journal.note(seq)
    this.hasOlder = hasOlder
    this.#limit = Math.max(MAX_MESSAGES, this.messages.length + MAX_MESSAGES / 2)
    this.#addBeyond()
  }

  /** @param {MessageRecord[]} page oldest first @param {boolean} hasNewer */
  append(page, hasNewer) {
    const last = this.last?.seq ?? 0
    this.messages.push(...page.filter(({ seq }) => seq > last))
    for (const { seq } of page) this.journal.note(seq)
    this.hasNewer = hasNewer
    this.#addBeyond()
  }

  /** Adds the messages that were sent after a page was read, and that the loaded stretch now reaches. */
  #addBeyond() {
    for (const message of this.#beyond.splice(0)) if (!this.find(message.seq)) this.add(message)
  }

  /**
   * Puts what a node gives today in the place of all up to `seq`.
   * @param {MessageRecord[]} page oldest first @param {number} seq @param {boolean} hasOlder
   */
  replace(page, seq, hasOlder) {
    this.messages.splice(0, placeOf(this.messages, seq + 1))
    this.quoted.clear()
    this.journal.noteAll()
    this.prepend(page, hasOlder)
  }

  /** Begins anew elsewhere. */
  reset() {
    if (!this.hasNewer) this.#beyond = this.messages.slice(-MAX_BEYOND)
    this.messages = []
    this.journal.noteAll()
    this.hasOlder = this.hasNewer = true
  }

  /** @param {number} from @param {number} to both included */
  remove(from, to) {
    this.journal.noteAll()
    for (const thread of this.threads.values()) thread.remove(from, to)
    if (from <= 1 && to >= (this.first?.seq ?? Infinity)) this.hasOlder = false
    const start = placeOf(this.messages, from)
    this.messages.splice(start, placeOf(this.messages, to + 1) - start)
    this.#beyond = this.#beyond.filter(({ seq }) => seq < from || seq > to)
    for (const seq of this.quoted.keys()) if (from <= seq && seq <= to) this.quoted.set(seq, null)
  }
}
