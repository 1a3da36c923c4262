/**
 * When to ask for a token in place of one that is about to expire. Providers hand out the token they have until
 * shortly before its end, so once is not enough.
 */
export class Renewal {
  dueAt = Infinity
  #endsAt = 0
  /** @type {string | null} of the frame with the new token */
  frameId = null

  /** @param {{ least: number, most: number }} pause between two attempts */
  constructor(pause) {
    this.pause = pause
  }

  /** @param {number} endsAt @param {number} now */
  begin(endsAt, now) {
    this.#endsAt = endsAt
    this.dueAt = now
  }

  /**
   * Whether to ask now.
   * @param {number} now
   */
  take(now) {
    if (now < this.dueAt) return false
    this.dueAt = Infinity
    return true
  }

  /**
   * There was no new token, or the node did not take it.
   * @param {number} now
   */
  failed(now) {
    const next = now + Math.min(this.pause.most, Math.max(this.pause.least, (this.#endsAt - now) / 4))
    this.dueAt = next < this.#endsAt ? next : Infinity
  }
}
