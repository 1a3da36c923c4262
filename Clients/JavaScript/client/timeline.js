import { erased, hasExpired, newer, wasErasedEarly } from './copies.js'

/** @typedef {import('./wire').MessageRecord} MessageRecord */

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

  /**
   * @param {(message: Record<string, any>) => boolean} takes whether a message, or a `send`, belongs here
   * @param {number} [root] of the thread, if it is one. It is held among the `quoted`
   */
  constructor(takes = () => true, root = undefined) {
    this.takes = takes
    this.root = root
  }

  /**
   * The timeline of a thread, which is kept up to date from here on.
   * @param {number} root
   */
  thread(root) {
    const timeline = this.threads.get(root) ?? new Timeline(({ thread }) => thread === root, root)
    this.threads.set(root, timeline)
    return timeline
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
   * @param {number} now @param {boolean} [hasRevisions] nodes give them
   */
  missing(now, hasRevisions = false) {
    const answered = this.messages.flatMap(({ reply_to: seq }) => seq ?? [])
    const outdated = this.#own.filter(message =>
      wasErasedEarly(message, now) || (hasRevisions && message.revision === undefined && !isEvent(message)))
    const unknown = [...new Set(answered)].filter(seq => !this.quoted.has(seq) && !this.find(seq))
    return [...outdated.map(({ seq }) => seq), ...unknown]
  }

  /** When the next message disappears, in seconds. */
  get expiresAt() {
    const there = this.all.filter(({ deleted }) => !deleted)
    return there.reduce((next, { expires_at: at = Infinity }) => Math.min(next, at), Infinity)
  }

  /** @returns {MessageRecord[]} whatever is held here and in the open threads, in any order */
  get all() {
    return this.#own.concat(...[...this.threads.values()].map(({ all }) => all))
  }

  get #own() {
    return [...this.messages, ...this.#beyond, ...this.quoted.values()].flatMap(message => message ?? [])
  }

  /** @param {number} seq */
  find(seq) {
    const message = this.messages[this.#place(seq)]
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
    const place = this.#place(message.seq)
    const isBefore = place === 0 && this.messages.length > 0 && this.hasOlder
    if (isBefore || (place === this.messages.length && this.hasNewer)) {
      this.#beyond = [...this.#beyond, message].slice(-MAX_BEYOND)
      return
    }
    this.messages.splice(place, 0, message)
    if (this.messages.length <= this.#limit) return
    this.messages.splice(0, MAX_MESSAGES / 2)
    this.hasOlder = true
  }

  /**
   * Replaces a message wherever it is held.
   * @param {number} seq @param {(message: MessageRecord) => MessageRecord} change
   */
  update(seq, change) {
    for (const thread of this.threads.values()) thread.update(seq, change)
    const quoted = this.quoted.get(seq)
    if (quoted) this.quoted.set(seq, change(quoted))
    this.#beyond = this.#beyond.map(message => (message.seq === seq ? change(message) : message))
    const place = this.#place(seq)
    if (this.messages[place]?.seq === seq) this.messages[place] = change(this.messages[place])
  }

  /** @param {number} now */
  expire(now) {
    const due = this.all.filter(message => !message.deleted && hasExpired(message, now))
    for (const { seq } of due) this.update(seq, message => erased(message, now))
  }

  /** @param {MessageRecord[]} page oldest first @param {boolean} hasOlder */
  prepend(page, hasOlder) {
    const first = this.first?.seq ?? Infinity
    this.messages.unshift(...page.filter(({ seq }) => seq < first))
    this.hasOlder = hasOlder
    this.#limit = Math.max(MAX_MESSAGES, this.messages.length + MAX_MESSAGES / 2)
    this.#addBeyond()
  }

  /** @param {MessageRecord[]} page oldest first @param {boolean} hasNewer */
  append(page, hasNewer) {
    const last = this.last?.seq ?? 0
    this.messages.push(...page.filter(({ seq }) => seq > last))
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
    this.messages.splice(0, this.#place(seq + 1))
    this.quoted.clear()
    this.prepend(page, hasOlder)
  }

  /** Begins anew elsewhere. */
  reset() {
    if (!this.hasNewer) this.#beyond = this.messages.slice(-MAX_BEYOND)
    this.messages = []
    this.hasOlder = this.hasNewer = true
  }

  /** @param {number} from @param {number} to both included */
  remove(from, to) {
    for (const thread of this.threads.values()) thread.remove(from, to)
    if (from <= 1 && to >= (this.first?.seq ?? Infinity)) this.hasOlder = false
    this.messages.splice(this.#place(from), this.#place(to + 1) - this.#place(from))
    this.#beyond = this.#beyond.filter(({ seq }) => seq < from || seq > to)
    for (const seq of this.quoted.keys()) if (from <= seq && seq <= to) this.quoted.set(seq, null)
  }

  /**
   * Where a message with this `seq` stands, or would stand.
   * @param {number} seq
   */
  #place(seq) {
    let low = 0
    let high = this.messages.length
    if (high === 0 || this.messages[high - 1].seq < seq) return high
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.messages[middle].seq < seq) low = middle + 1
      else high = middle
    }
    return low
  }
}
