/**
 * How long to wait before connecting again: drawn at random below a ceiling that doubles with each failure in a row, so
 * that clients which lost the same node don't come back at the same moment. Milliseconds.
 */
export class Backoff {
  failures = 0

  /** @param {() => number} random as `Math.random` */
  constructor(random, { least = 200, most = 10_000 } = {}) {
    this.random = random
    this.least = least
    this.most = most
  }

  /**
   * One more failure. Where the server says when to come back, then: up to half as much later, others heard the same.
   */
  next(toldToWait = 0) {
    const ceiling = Math.min(this.most, this.least * 2 ** this.failures++)
    if (toldToWait > 0) return this.between(toldToWait, toldToWait * 1.5)
    return this.between(this.least / 4, ceiling)
  }

  succeeded() {
    this.failures = 0
  }

  /** @param {number} low @param {number} high */
  between(low, high) {
    return Math.round(low + this.random() * (high - low))
  }
}
