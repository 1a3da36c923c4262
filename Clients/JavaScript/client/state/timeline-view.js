import { changedDeliveries } from './receipts.js'
import { between, placeOf } from '../base/sorted.js'

/**
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../../client').Message} Message
 * @typedef {Message | import('../../client').ConversationEvent} Entry
 * @typedef {Map<number | string, import('../base/wire').Operation[]>} PendingChanges
 */

/**
 * The loaded messages of one timeline as applications see them. An update makes only those anew that may have changed,
 * so its cost does not grow with their number. Whatever `Views.entry` depends on has to be followed here.
 */
export class TimelineView {
  /** @type {Entry[]} */
  entries = []
  /** @type {Message[]} The entries without the events. */
  messages = []
  #views
  #id
  #timeline
  #readJournal
  /** @type {unknown[]} What all entries depend on. */
  #common = []
  /** @type {import('../base/wire').ConversationRecord | undefined} The copy whose receipts are shown. */
  #conversation
  /** @type {Set<number>} Streamed messages and those with a pending change, which change without their records. */
  #unsettled = new Set()
  /** @type {Map<number, { json: string | undefined, replies: Set<number> }>} Each quote, and who shows it, by seq. */
  #quotes = new Map()
  #updatedAt = 0
  /** When the next entry or quote expires, in milliseconds. */
  #expiresAt = Infinity

  /**
   * @param {import('./views.js').Views} views @param {string} id of the conversation
   * @param {import('./timeline.js').Timeline} timeline
   */
  constructor(views, id, timeline) {
    this.#views = views
    this.#id = id
    this.#timeline = timeline
    this.#readJournal = timeline.journal.reader()
  }

  /** @param {PendingChanges} changes */
  update(changes) {
    const { state, people } = this.#views
    const conversation = state.conversations.get(this.#id)
    const common = [people.version, state.me, state.blocked, conversation?.cleared_to]
    const touched = this.#readJournal()
    const ranges = changedDeliveries(this.#conversation, conversation, state.me)
    const now = this.#views.now()
    const isCurrent = this.#updatedAt <= now && now < this.#expiresAt &&
      common.every((each, index) => each === this.#common[index])
    this.#common = common
    this.#conversation = conversation
    this.#updatedAt = now
    if (!touched || !ranges || !isCurrent) return this.#rebuild(changes)
    const seqs = new Set([
      ...touched,
      ...touched.flatMap(seq => this.#outdatedReplies(seq)),
      ...ranges.flatMap(([after, upTo]) => between(this.#timeline.messages, after, upTo).map(({ seq }) => seq)),
      ...[...changes.keys()].flatMap(key => (typeof key === 'number' ? key : [])),
      ...this.#unsettled,
    ])
    this.#unsettled.clear()
    for (const seq of seqs) {
      const record = this.#timeline.find(seq)
      const entry = record && this.#entry(record, changes)
      put(this.entries, seq, entry)
      put(this.messages, seq, entry?.kind ? undefined : entry)
    }
  }

  /** @param {PendingChanges} changes */
  #rebuild(changes) {
    this.#unsettled.clear()
    this.#quotes.clear()
    this.#expiresAt = Infinity
    this.entries = this.#timeline.messages.flatMap(record => this.#entry(record, changes) ?? [])
    this.messages = /** @type {Message[]} */ (this.entries.filter(({ kind }) => !kind))
  }

  /**
   * Makes the entry of a record, and notes what can change it.
   * @param {MessageRecord} record @param {PendingChanges} changes
   */
  #entry(record, changes) {
    const { seq, reply_to: quotedSeq } = record
    if (record.streaming || changes.has(seq)) this.#unsettled.add(seq)
    this.#watch(record.expires_at)
    if (quotedSeq) {
      const quote = this.#quotes.get(quotedSeq) ?? { json: this.#quoteAsJSON(quotedSeq), replies: new Set() }
      this.#quotes.set(quotedSeq, quote)
      quote.replies.add(seq)
    }
    return this.#views.entry(record, changes.get(seq))
  }

  /**
   * Returns the replies whose quote of a message has changed. Each reply changes the root of its thread, but not the
   * quote of it that the other replies have.
   * @param {number} seq
   */
  #outdatedReplies(seq) {
    const quote = this.#quotes.get(seq)
    const json = quote && this.#quoteAsJSON(seq)
    if (!quote || json === quote.json) return []
    quote.json = json
    return [...quote.replies]
  }

  /** @param {number} seq */
  #quoteAsJSON(seq) {
    const record = this.#views.quoted(this.#id, seq)
    this.#watch(record?.expires_at)
    return JSON.stringify(this.#views.quote(record))
  }

  /** @param {number} [seconds] when something that is shown expires */
  #watch(seconds = Infinity) {
    if (seconds * 1_000 > this.#updatedAt) this.#expiresAt = Math.min(this.#expiresAt, seconds * 1_000)
  }
}

/**
 * Adds, replaces or removes the entry with a seq.
 * @param {Entry[]} entries @param {number} seq @param {Entry | undefined} entry
 */
function put(entries, seq, entry) {
  const place = placeOf(entries, seq)
  entries.splice(place, entries[place]?.seq === seq ? 1 : 0, ...(entry ? [entry] : []))
}
