/** @typedef {import('./types').Phase} Phase */

/** Milliseconds between the signs of life that nodes expect, and between repetitions of what has no answer. */
const ALIVE_EVERY = 5_000, REPEAT_EVERY = 2_000
/** Milliseconds between two restarts of ICE while the media are interrupted. */
const RESTART_EVERY = 8_000

/**
 * How long each phase may last. Nodes end a ring after 45 s, so these two are for a device without a connection.
 * Browsers take about 5 s to notice an interruption, so a side that vanishes ends the call within 30 s.
 * @type {Record<Phase, number>}
 */
const LASTS = {
  starting: 15_000, calling: 50_000, ringing: 50_000, answering: 20_000,
  connecting: 30_000, connected: Infinity, reconnecting: 20_000, ended: Infinity,
}

/** @type {Phase[]} The phases in which nodes expect signs of life. */
const WATCHED = ['calling', 'connecting', 'connected', 'reconnecting']

/** When each of a call's timed steps is due, in milliseconds. `Infinity` means that the step is not planned. */
export class CallTimers {
  /** When the present phase began. */
  enteredAt = 0
  giveUpAt = Infinity
  aliveAt = Infinity
  restartAt = Infinity
  repeatAt = Infinity

  get next() { return Math.min(this.giveUpAt, this.aliveAt, this.restartAt, this.repeatAt) }

  /** @param {Phase} phase @param {number} now */
  entered(phase, now) {
    this.enteredAt = now
    this.giveUpAt = now + LASTS[phase]
    this.restartAt = Infinity
    this.aliveAt = WATCHED.includes(phase) ? Math.min(this.aliveAt, now + ALIVE_EVERY) : Infinity
  }

  /** @param {number} now */
  planAlive(now) { this.aliveAt = now + ALIVE_EVERY }

  /** @param {number} now */
  planRestart(now) { this.restartAt = now + RESTART_EVERY }

  /** @param {boolean} isWaiting whether something that was sent has no answer yet @param {number} now */
  planRepeat(isWaiting, now) { this.repeatAt = isWaiting ? Math.min(this.repeatAt, now + REPEAT_EVERY) : Infinity }
}
