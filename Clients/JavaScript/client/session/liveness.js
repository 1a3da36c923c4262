/**
 * Decides when a silent connection is pinged, when a spare one is dialled beside it, and when it is given up. See rule
 * 2.5 of docs/internals/sdk-behaviour.md. Times are milliseconds.
 */
export class Liveness {
  hasSpare = false
  /** How many spares were dialled since the connection fell silent. */
  spares = 0
  /** When one connection after another falls silent, a long frame is probably in the way, and gets this extra time. */
  slack = 0
  /** @type {number | null} null until the welcome */
  heartbeat = null
  #heardAt = 0
  /** @type {number | null} */
  #pingedAt = null
  #hangUpAt = Infinity
  #patience
  /** When the next spare is dialled, or the present one is dropped. */
  #spareDueAt = Infinity
  #movedAt = -Infinity
  /** How many silent connections were left since the last answer. */
  #departures = 0
  #leftAt = -Infinity
  /** The pong of a ping that is written from this time on proves that no abandoned dial has replaced the session. */
  #proofDueAt = Infinity
  #unansweredPings = 0
  /** How many pongs are still to come up to that proof, or 0 if its ping is not written yet. */
  #pongsUntilProof = 0

  /** @param {import('./timing.js').Timing} timing */
  constructor({ liveness, welcomeWithin }) {
    this.timing = { ...liveness, welcomeWithin }
    this.#patience = liveness.patience.least
  }

  /**
   * The connection is given up for its silence.
   * @param {number} now
   */
  left(now) {
    if (this.heartbeat === null) return
    const { least, most } = this.timing.slack
    if (++this.#departures > 1) this.slack = Math.min(Math.max(2 * this.slack, least), most)
    this.#leftAt = now
  }

  /** The node has answered a ping or an operation. */
  answered() {
    this.#departures = 0
  }

  /**
   * A dial counts like an operation and the ping after it.
   * @param {number} failures in a row, so far @param {number} now
   */
  dialled(failures, now) {
    this.heartbeat = null
    this.#unansweredPings = this.#pongsUntilProof = 0
    this.#pingedAt = now + this.timing.pingAfter
    this.#spareDueAt = failures > this.timing.maxFailures ? Infinity : this.#pingedAt + this.#patience
  }

  /** @param {number} now @returns {boolean} whether a spare must be dropped */
  heard(now) {
    if (this.#pingedAt !== null) this.#setPatience(Math.max(this.#patience / 2, 2 * (now - this.#pingedAt)))
    return this.reset(now)
  }

  /**
   * The connection has ended, or has answered.
   * @param {number} now @returns {boolean} whether a spare must be dropped
   */
  reset(now) {
    const { hasSpare } = this
    if (hasSpare) this.dialAbandoned(now)
    this.hasSpare = false
    this.spares = 0
    this.#heardAt = now
    this.#pingedAt = null
    this.#hangUpAt = this.#spareDueAt = Infinity
    return hasSpare
  }

  /**
   * The spare has taken the connection's place.
   * @param {number} now
   */
  moved(now) {
    if (now < this.#movedAt + this.timing.calmAfter) this.#setPatience(2 * this.#patience)
    if (this.heartbeat === null) this.dialAbandoned(now)
    this.#unansweredPings = this.#pongsUntilProof = 0
    this.#movedAt = now
    this.left(now)
    this.hasSpare = false
    this.reset(now)
  }

  /** @param {number} now */
  dialAbandoned(now) {
    this.#proofDueAt = now + this.timing.welcomeWithin
    this.#pongsUntilProof = 0
  }

  ponged() {
    this.answered()
    if (this.#unansweredPings > 0) this.#unansweredPings--
    if (this.#pongsUntilProof > 0 && --this.#pongsUntilProof === 0) this.#proofDueAt = Infinity
  }

  /** @param {number} now */
  spareFailed(now) {
    this.dialAbandoned(now)
    this.hasSpare = false
    this.#spareDueAt = this.heartbeat === null ? Infinity : now + 125 * 2 ** this.spares
  }

  /**
   * Whether a dial that this client has given up may have replaced its session. Only a round trip rules that out,
   * because a process that is slow or has stood still reads old frames late.
   */
  mayHaveReplacedItself() {
    return this.hasSpare || this.#proofDueAt < Infinity
  }

  /** @param {'usual' | 'urgent'} kind @param {number} now @returns {boolean} whether a ping must be written */
  ping(kind, now) {
    if (now > this.#leftAt + this.slack + this.timing.slack.lasts) this.slack = this.#departures = 0
    this.#hangUpAt = Math.min(this.#hangUpAt, now + this.timing.pongWithin[kind] + this.slack)
    if (this.#pingedAt !== null) return false
    this.#unansweredPings++
    if (now >= this.#proofDueAt) this.#pongsUntilProof ||= this.#unansweredPings
    this.#pingedAt = now
    this.#spareDueAt = now + this.#patience + this.slack
    return true
  }

  /** @param {number} now @returns {boolean} whether a page that somebody looks at must write a ping */
  looked(now) {
    return now >= this.#heardAt + this.timing.pingWhileVisible && this.ping('usual', now)
  }

  /** @param {number} waitingSince when the oldest unanswered operation was written */
  dueAt(waitingSince) {
    if (this.#pingedAt !== null || this.heartbeat === null) return Math.min(this.#hangUpAt, this.#spareDueAt)
    if (this.#heardAt >= this.#proofDueAt && this.#pongsUntilProof === 0) return this.#heardAt
    return Math.min(this.#heardAt + this.heartbeat, Math.max(waitingSince, this.#heardAt) + this.timing.pingAfter)
  }

  /** @param {number} waitingSince @param {number} now */
  step(waitingSince, now) {
    if (now < this.dueAt(waitingSince)) return null
    if (now >= this.#hangUpAt) return 'hangUp'
    const isOverdue = now >= this.#heardAt + (this.heartbeat ?? 0)
    if (this.#pingedAt === null && this.ping(isOverdue ? 'urgent' : 'usual', now)) return 'ping'
    if (this.hasSpare) {
      this.spareFailed(now)
      return 'dropSpare'
    }
    this.hasSpare = true
    this.#spareDueAt = now + Math.min(this.timing.welcomeWithin, this.#patience * 2 ** ++this.spares)
    return 'dialSpare'
  }

  /** @param {number} wanted */
  #setPatience(wanted) {
    const { least, most } = this.timing.patience
    this.#patience = Math.min(Math.max(wanted, least), most)
  }
}
