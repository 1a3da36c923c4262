/** @typedef {import('../base/wire').Frame} Frame */

/** What a node has to know of this client as long as a session lasts, so it is said in each. */
export class Standing {
  /** @type {Map<string, { frame: Frame, dueAt: number }>} */
  #entries = new Map()

  /** @param {string} key @param {Frame | null} frame null: there is nothing more to say */
  set(key, frame) {
    if (frame) this.#entries.set(key, { frame, dueAt: 0 })
    else this.#entries.delete(key)
  }

  disconnected() {
    for (const entry of this.#entries.values()) entry.dueAt = 0
  }

  /**
   * The node can't take it now. Whether it was one of these.
   * @param {string} id @param {number} until
   */
  postpone(id, until) {
    const entry = [...this.#entries.values()].find(({ frame }) => frame.id === id)
    if (entry) entry.dueAt = until
    return entry !== undefined
  }

  get dueAt() {
    return Math.min(...[...this.#entries.values()].map(({ dueAt }) => dueAt))
  }

  /**
   * What is to be said now.
   * @param {number} now
   */
  take(now) {
    const due = [...this.#entries.values()].filter(({ dueAt }) => now >= dueAt)
    for (const entry of due) entry.dueAt = Infinity
    return due.map(({ frame }) => frame)
  }
}
