/**
 * @typedef {import('./types').Signal} Signal
 * @typedef {import('./types').Packet} Packet
 */

/** Nodes relay 32,768 bytes. Signals are ASCII, and the rest of a packet is short. */
const MAX_PACKET_LENGTH = 32_000

/**
 * Brings signals to the other side once and in order, although nodes drop them while that side is not connected. Each
 * has a number, and is repeated until the other side has acknowledged it.
 */
export class Signals {
  /** @type {Signal[]} */
  #unacknowledged = []
  /** How many of this side's signals the other side has. */
  #acknowledged = 0
  #received = 0

  get isWaiting() { return this.#unacknowledged.length > 0 }

  /** @param {Signal} signal @returns {Packet} what to send */
  add(signal) {
    const first = this.#acknowledged + this.#unacknowledged.length
    this.#unacknowledged.push(signal)
    return { first, signals: [signal], received: this.#received }
  }

  /** @returns {Packet | null} the oldest signals without an acknowledgement, as many as fit */
  repeat() {
    let length = 0
    const signals = this.#unacknowledged.filter(signal =>
      (length += JSON.stringify(signal).length + 1) <= MAX_PACKET_LENGTH)
    return signals.length ? { first: this.#acknowledged, signals, received: this.#received } : null
  }

  /**
   * @param {any} packet from the other side, which may send anything
   * @returns {{ signals: Signal[], reply: Packet | null }} those that are new, and their acknowledgement
   */
  receive(packet) {
    const { first, signals, received } = packet ?? {}
    if (![first, received].every(Number.isSafeInteger) || !Array.isArray(signals)) return { signals: [], reply: null }
    this.#acknowledged += this.#unacknowledged.splice(0, received - this.#acknowledged).length
    // Signals behind a gap are dropped. They come again with those that are missing.
    const fresh = first <= this.#received ? signals.slice(this.#received - first) : []
    this.#received += fresh.length
    const reply = signals.length ? { first: this.#acknowledged, signals: [], received: this.#received } : null
    return { signals: fresh, reply }
  }
}
