/** @typedef {import('./wire').Operation} Operation */

/**
 * What the user did and the cluster has not answered yet, in order. It is written again, with the same ids, after a
 * lost connection or a refusal that will pass: the same id is the same message, however often it comes.
 *
 * What is done in one conversation keeps its order. So after a refusal that will pass nothing more is written there
 * until all that is under way is answered, and the node's delay is over; then everything that is left, from the oldest
 * on.
 */
export class Outbox {
  /** @type {Map<string, { operation: Operation, writtenAt: number | null }>} by id */
  #entries = new Map()
  /**
   * Conversations that wait after a refusal, and until when.
   * @type {Map<string, number>}
   */
  #holds = new Map()
  #underWay = 0

  constructor({ maxUnderWay = 64, answerWithin = 30_000 } = {}) {
    this.maxUnderWay = maxUnderWay
    this.answerWithin = answerWithin
  }

  /** @param {Operation} operation */
  add(operation) {
    if (!this.#entries.has(operation.id)) this.#entries.set(operation.id, { operation, writtenAt: null })
  }

  /**
   * Whether this was one of ours.
   * @param {string} id
   */
  remove(id) {
    const entry = this.#entries.get(id)
    if (entry && entry.writtenAt !== null) this.#underWay--
    return this.#entries.delete(id)
  }

  /**
   * Gives up the operations that name a message by its `seq`, and returns an error for each.
   * @returns {import('./wire').Frame[]}
   */
  dropChanges() {
    const ids = [...this.#entries].filter(([, { operation }]) => operation.op !== 'send').map(([id]) => id)
    for (const id of ids) this.remove(id)
    return ids.map(id => ({ op: 'error', id, code: 'unknown_message', detail: 'the cluster was restored' }))
  }

  disconnected() {
    for (const entry of this.#entries.values()) entry.writtenAt = null
    this.#underWay = 0
    this.#holds.clear()
  }

  /**
   * The node can't take it now. Whether it was one of ours.
   * @param {string} id @param {number} until
   */
  postpone(id, until) {
    const entry = this.#entries.get(id)
    if (!entry) return false
    if (entry.writtenAt !== null) this.#underWay--
    entry.writtenAt = null
    const conversation = entry.operation.conversation_id
    this.#holds.set(conversation, Math.max(until, this.#holds.get(conversation) ?? 0))
    return true
  }

  /**
   * What may be written now; it counts as written.
   * @param {number} now
   */
  take(now) {
    for (const [conversation, until] of this.#holds) {
      if (now >= until && !this.#isUnderWay(conversation)) this.#holds.delete(conversation)
    }
    /** @type {Operation[]} */
    const taken = []
    if (this.#underWay === this.#entries.size) return taken
    for (const entry of this.#entries.values()) {
      if (this.#underWay >= this.maxUnderWay) break
      if (entry.writtenAt !== null || this.#holds.has(entry.operation.conversation_id)) continue
      entry.writtenAt = now
      this.#underWay++
      taken.push(entry.operation)
    }
    return taken
  }

  /** When a conversation may go on that waits for nothing but the time. */
  get releaseAt() {
    const times = [...this.#holds].filter(([conversation]) => !this.#isUnderWay(conversation)).map(([, until]) => until)
    return Math.min(Infinity, ...times)
  }

  /** When the connection counts as dead, because something was not answered. */
  get answerDueAt() {
    for (const { writtenAt } of this.#entries.values()) {
      if (writtenAt !== null) return writtenAt + this.answerWithin
    }
    return Infinity
  }

  /** @param {string} conversation */
  #isUnderWay(conversation) {
    for (const { operation, writtenAt } of this.#entries.values()) {
      if (writtenAt !== null && operation.conversation_id === conversation) return true
    }
    return false
  }
}
