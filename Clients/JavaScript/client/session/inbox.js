/**
 * Which deliveries are new, and how far they may be acknowledged: nothing before it is safe on this device. What was
 * not acknowledged comes again in the next session, where it is known by conversation and `seq`. It comes as it is by
 * then, so it has to be stored again.
 */
export class Inbox {
  /**
   * How far each conversation has come.
   * @type {Map<string, { received: number, stored: number }>}
   */
  #progress = new Map()
  /**
   * Deliveries of this session that can't be acknowledged yet.
   * @type {{ n: number, conversation: string, seq: number, update?: object }[]}
   */
  #open = []
  #acknowledgeable = 0
  #acknowledged = 0
  /** When to acknowledge what there is. */
  dueAt = Infinity

  constructor({ delay = 50, batch = 64, maxConversations = 16_384 } = {}) {
    this.delay = delay
    this.batch = batch
    this.maxConversations = maxConversations
  }

  /** Deliveries are numbered by session; what was received stays known. */
  disconnected() {
    this.#open = []
    this.#acknowledgeable = this.#acknowledged = 0
    this.dueAt = Infinity
  }

  /**
   * Whether it is new.
   * @param {{ n: number, conversation_id: string, seq: number }} delivery
   */
  receive({ n, conversation_id: conversation, seq }) {
    const progress = this.#touch(conversation)
    const isNew = seq > progress.received
    if (isNew) progress.received = seq
    else progress.stored = Math.min(progress.stored, seq - 1)
    this.#open.push({ n, conversation, seq })
    return isNew
  }

  /** @param {{ n: number, conversation_id: string }} update an `updated` or `reload` frame, which no `seq` covers */
  receiveUpdate(update) {
    this.#open.push({ n: update.n, conversation: update.conversation_id, seq: Infinity, update })
  }

  /** @param {object} update is safe. One of an earlier session counts for nothing */
  storedUpdate(update) {
    const open = this.#open.find(each => each.update === update)
    if (open) open.seq = 0
  }

  /**
   * All up to this one is safe.
   * @param {string} conversation @param {number} seq
   */
  stored(conversation, seq) {
    const progress = this.#touch(conversation)
    progress.stored = Math.max(progress.stored, seq)
    progress.received = Math.max(progress.received, seq)
  }

  /**
   * The number to acknowledge now, if any; else `dueAt` says when.
   * @param {number} now
   */
  acknowledge(now) {
    let done = 0
    while (done < this.#open.length && this.#isStored(this.#open[done])) this.#acknowledgeable = this.#open[done++].n
    this.#open.splice(0, done)
    const waiting = this.#acknowledgeable - this.#acknowledged
    if (waiting === 0) return null
    if (waiting < this.batch && now < this.dueAt) {
      if (this.dueAt === Infinity) this.dueAt = now + this.delay
      return null
    }
    this.dueAt = Infinity
    return (this.#acknowledged = this.#acknowledgeable)
  }

  /** @param {{ conversation: string, seq: number }} delivery */
  #isStored({ conversation, seq }) {
    return seq <= this.#touch(conversation).stored
  }

  /**
   * The conversations that were heard of longest ago are forgotten, if nothing of theirs waits.
   * @param {string} conversation
   */
  #touch(conversation) {
    const progress = this.#progress.get(conversation) ?? { received: 0, stored: 0 }
    this.#progress.delete(conversation)
    this.#progress.set(conversation, progress)
    if (this.#progress.size > this.maxConversations) {
      const [oldest, { received, stored }] = this.#progress.entries().next().value
      if (received === stored) this.#progress.delete(oldest)
    }
    return progress
  }
}
