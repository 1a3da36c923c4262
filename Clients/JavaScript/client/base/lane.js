/**
 * Does work in order, one batch after the other: what comes while a batch is being written to the store makes the next
 * one.
 * @template Item
 */
export class Lane {
  /** @type {Item[]} */
  #waiting = []
  /** @type {Item[]} */
  #begun = []

  /** @param {(batch: Item[]) => Promise<void>} work */
  constructor(work) {
    this.work = work
  }

  /** What is not done yet, in order. */
  get items() {
    return [...this.#begun, ...this.#waiting]
  }

  /** Drops what has not been begun. */
  clear() {
    this.#waiting = []
  }

  /** @param {...Item} items */
  async push(...items) {
    this.#waiting.push(...items)
    if (this.#begun.length > 0) return
    try {
      while (this.#waiting.length > 0) await this.work(this.#begun = this.#waiting.splice(0, 256))
    } finally {
      this.#begun = []
    }
  }
}
