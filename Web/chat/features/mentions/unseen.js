/**
 * Decides which mentions of a chat the user has yet to see. There is one read mark, so going to the end or sending a
 * message passes mentions that were never on screen. Those stay unseen, unless the mark was moved on another device.
 */
export class UnseenMentions {
  /** @type {Set<number>} The seqs of the messages that are known to mention the user. */
  #known
  /** @type {Set<number>} */
  #seen = new Set()
  /** @type {Set<number>} Those that are unseen even if they are not above `#after`. */
  #passed
  /** Every mention above this seq is unseen until it has been on screen. */
  #after
  #readSeq

  /** @param {number} readSeq @param {number[]} passed earlier ones that are still unseen */
  constructor(readSeq, passed) {
    this.#after = this.#readSeq = readSeq
    this.#passed = new Set(passed)
    this.#known = new Set(passed)
  }

  /** Oldest first. */
  get all() {
    return [...this.#known].filter(seq => (seq > this.#after || this.#passed.has(seq)) && !this.#seen.has(seq))
      .sort((a, b) => a - b)
  }

  /** Those that no node counts any more, and that only this browser can remember. */
  get passed() { return this.all.filter(seq => seq <= this.#readSeq || this.#passed.has(seq)) }

  /** A node has to be asked for the mentions above this seq. */
  get floor() { return Math.min(this.#after, ...this.passed.map(seq => seq - 1)) }

  /** @param {number} floor @param {number[]} seqs all mentions above it */
  replace(floor, seqs) { this.#known = new Set([...this.all.filter(seq => seq <= floor), ...seqs]) }

  /** @param {number} seq @param {boolean} isMention */
  learn(seq, isMention) {
    if (isMention) this.#known.add(seq)
    else this.#known.delete(seq)
  }

  /** @param {number} seq */
  see(seq) { this.#seen.add(seq) }

  /** @param {number} readSeq @param {boolean} isHere the user is at this window, and not at another */
  markMoved(readSeq, isHere) {
    if (readSeq <= this.#readSeq) return
    if (!isHere) {
      this.#passed = new Set(this.passed)
      this.#after = Math.max(this.#after, readSeq)
    }
    this.#readSeq = readSeq
  }

  /**
   * Takes over what another tab has stored.
   * @param {number[]} passed
   */
  adopt(passed) {
    for (const seq of this.passed) if (!passed.includes(seq)) this.see(seq)
    for (const seq of passed) for (const set of [this.#known, this.#passed]) set.add(seq)
  }

  /** @param {number} seq the user does not want to see those up to here */
  dismiss(seq) {
    this.#passed.clear()
    this.#after = Math.max(this.#after, seq)
  }
}
