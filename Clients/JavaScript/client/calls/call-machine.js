import { CallTimers } from './call-timers.js'
import { Signals } from './signals.js'

/**
 * @typedef {import('./types').CallEvent} Event
 * @typedef {import('./types').CallAction} Action
 * @typedef {import('./types').CallFrame} CallFrame
 * @typedef {import('./types').CallRecord} CallRecord
 * @typedef {import('./types').Phase} Phase
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../../client').CallEnding} Ending
 */

/** A node ends the call of a side that has been silent for 25 s, so a hang-up need not be repeated for longer. */
const REPEAT_END_FOR = 30_000
/** A call that the other side ends after so many milliseconds of connecting has failed, whoever gave up first. */
const FAILED_AFTER = 10_000

/** @type {Phase[]} */
const WITH_MEDIA = ['connecting', 'connected', 'reconnecting']

/**
 * Decides about the one call of a tab. It has no socket, clock or WebRTC: events go in with the time, and actions come
 * out. Whoever drives it performs the actions in order, and sends `wake` when `wakeAt` is reached.
 */
export class CallMachine {
  /** @type {CallRecord | null} The present call, or the last one. */
  call = null
  #timers = new CallTimers()
  #signals = new Signals()
  /** @type {Map<string, { frame: Frame, until: number }>} Hang-ups that no node has confirmed. */
  #ends = new Map()
  /** The id of a start that was given up before a node had answered it. It may still start or answer a call. */
  #abandoned = ''
  /** @type {Action[]} */
  #actions = []

  get wakeAt() { return this.#timers.next }

  /**
   * Whether the user can call this person now. Calling somebody whose call rings here answers it.
   * @param {string} peerId
   */
  mayStart(peerId) {
    return !this.call || this.#isIn('ended') || (this.#isIn('ringing') && this.call.peerId === peerId)
  }

  /** @param {Event} event @param {number} now milliseconds @returns {Action[]} */
  receive(event, now) {
    this.#actions = []
    this.#handle(event, now)
    this.#timers.planRepeat(this.#ends.size > 0 || this.#isIn('answering') || this.#signals.isWaiting, now)
    return this.#actions
  }

  /** @param {Event} event @param {number} now */
  #handle(event, now) {
    switch (event.type) {
      case 'start': return this.#start(event, now)
      case 'answer': return this.#isIn('ringing') && this.#answer(event.id, now)
      case 'hangUp': return this.#hangUp(this.#isIn('ringing') ? 'declined' : 'hung_up', now)
      case 'blocked': return this.#blocked(event.userIds, now)
      case 'told': return this.#told(event.frame, event.me, now)
      case 'refused': return this.#refused(event.error, now)
      case 'welcomed': return this.#welcomed(now)
      case 'signal': return this.#isIn(...WITH_MEDIA) && this.#sendSignals(this.#signals.add(event.signal))
      case 'signalled': return event.id === this.call?.id && this.#isIn(...WITH_MEDIA) && this.#signalled(event.data)
      case 'connected': return this.#isIn(...WITH_MEDIA) && this.#connected(now)
      case 'interrupted': return this.#interrupted(now)
      case 'networkChanged': return this.#isIn(...WITH_MEDIA) && this.#restart(now)
      case 'peerLeft': return this.#isIn(...WITH_MEDIA) && this.#hangUp('hung_up', now)
      case 'failed': return this.#isIn(...WITH_MEDIA) && this.#hangUp('failed', now)
      case 'wake': return this.#wake(now)
    }
  }

  // ------------------------------------------------------------------------------------------ what the user does

  /** @param {{ id: string, peerId: string, video: boolean }} wanted @param {number} now */
  #start({ id, peerId, video }, now) {
    if (!this.mayStart(peerId)) return
    if (this.#isIn('ringing')) return this.#answer(id, now)
    this.call = { id, conversationId: null, peerId, video, outgoing: true, phase: 'starting' }
    this.#enter('starting', now)
    this.#askToStart()
  }

  #askToStart() {
    const { id, peerId, video } = /** @type {CallRecord} */ (this.call)
    this.#actions.push({ do: 'send', frame: { op: 'call.start', id, to_user: peerId, video } })
  }

  /** @param {string} answerId tells this answer from those of other devices and tabs @param {number} now */
  #answer(answerId, now) {
    this.call = { .../** @type {CallRecord} */ (this.call), answerId }
    this.#enter('answering', now)
    this.#askToAnswer()
  }

  #askToAnswer() { this.#send('call.answer', { answer_id: this.call?.answerId }) }

  /** @param {Ending} ending @param {number} now */
  #hangUp(ending, now) {
    if (!this.call || this.#isIn('ended')) return
    const { id, conversationId: conversation_id } = this.call
    const op = this.#isIn('ringing') ? 'call.decline' : 'call.end'
    if (this.#isIn('starting')) this.#abandoned = id
    else this.#askToEnd({ op, id, conversation_id, ...(this.#isIn('connecting') && { failed: true }) }, now)
    this.#end(ending, now)
  }

  /** @param {string[]} userIds all whom the user has blocked @param {number} now */
  #blocked(userIds, now) {
    // A node refuses a start to somebody who is blocked, and says why.
    if (!this.call || this.#isIn('starting') || !userIds.includes(this.call.peerId)) return
    // A ring is not declined, because to the caller a block must look like a missed call.
    if (this.#isIn('ringing')) this.#end('missed', now)
    else this.#hangUp('hung_up', now)
  }

  /** @param {Frame} frame @param {number} now */
  #askToEnd(frame, now) {
    this.#ends.set(frame.id, { frame, until: now + REPEAT_END_FOR })
    this.#actions.push({ do: 'send', frame })
  }

  // --------------------------------------------------------------------------------------------- what nodes tell

  /** @param {CallFrame} frame @param {string} me @param {number} now */
  #told(frame, me, now) {
    const { call } = this
    const { id, conversation_id, state, answer_id: answerId } = frame
    const wasDeclined = this.#ends.get(id)?.frame.op === 'call.decline'
    if (state === 'ended' || (state === 'active' && wasDeclined)) this.#ends.delete(id)
    if (id === call?.id && !this.#isIn('ended')) return this.#follow(frame, now)
    if (state === 'ended' || this.#ends.has(id)) return

    const ringsHere = state === 'ringing' && frame.callee_id === me
    if (call?.phase === 'starting' && (answerId === call.id || (ringsHere && frame.caller_id === call.peerId))) {
      // Both have called at once. Theirs came first, and this side's start answers it.
      this.#abandoned = call.id
      this.#ring(frame, now)
      this.#answer(call.id, now)
      this.#follow(frame, now)
    } else if (id === this.#abandoned || answerId === this.#abandoned) {
      this.#askToEnd({ op: 'call.end', id, conversation_id }, now)
    } else if (ringsHere && id !== call?.id) {
      this.#called(frame, now)
    }
  }

  /** @param {CallFrame} frame @param {number} now */
  #called(frame, now) {
    const { call } = this
    if (!call || this.#isIn('ended')) return this.#ring(frame, now)
    // If two calls ring, every device keeps the later one. The earlier may have ended while the device was offline.
    const replaces = this.#isIn('ringing') && frame.started_at > (call.startedAt ?? 0)
    const [id, conversation_id] = replaces ? [call.id, call.conversationId] : [frame.id, frame.conversation_id]
    this.#askToEnd({ op: 'call.decline', id, conversation_id, busy: true }, now)
    if (replaces) this.#ring(frame, now)
  }

  /** @param {CallFrame} frame @param {number} now */
  #ring({ id, conversation_id: conversationId, caller_id: peerId, video, started_at: startedAt }, now) {
    this.call = { id, conversationId, peerId, video, startedAt, outgoing: false, phase: 'ringing' }
    this.#enter('ringing', now)
  }

  /**
   * Follows the state of the present call.
   * @param {CallFrame} frame @param {number} now
   */
  #follow({ state, outcome, failed, answer_id: answerId, conversation_id: conversationId, callee_id: calleeId }, now) {
    const call = this.call = { .../** @type {CallRecord} */ (this.call), conversationId }
    // The user may have called by username. The frame of a call that is long over names nobody.
    if (call.outgoing && calleeId) call.peerId = calleeId
    if (state === 'ended') return this.#end(this.#endingOf(failed ? 'answered' : outcome, now), now)
    if (state === 'ringing') return this.#isIn('starting') && this.#enter('calling', now)
    if (this.#isIn(...WITH_MEDIA)) return
    if (!call.outgoing && !(this.#isIn('answering') && answerId === call.answerId)) return this.#end('elsewhere', now)
    this.#enter('connecting', now)
    this.#actions.push({ do: 'connect' })
  }

  /**
   * @param {CallFrame['outcome']} outcome is missing if the call has been over for long
   * @param {number} now @returns {Ending}
   */
  #endingOf(outcome, now) {
    if (outcome && outcome !== 'answered') return outcome
    if (this.#isIn('ringing')) return outcome ? 'elsewhere' : 'missed'
    if (this.#isIn('connecting') && now - this.#timers.enteredAt >= FAILED_AFTER) return 'failed'
    return this.#isIn('reconnecting') ? 'lost' : 'hung_up'
  }

  /** @param {import('./types').Refusal} error @param {number} now */
  #refused(error, now) {
    const isFinal = !error.retryable && error.code !== 'rate_limited'
    if (error.id !== this.call?.id || !(this.#isIn('starting') || (this.#isIn('answering') && isFinal))) return
    this.call = { ...this.call, error }
    // After an error that is not final, a start may have taken effect all the same.
    this.#hangUp('refused', now)
  }

  /**
   * What was sent or told while there was no connection is lost.
   * @param {number} now
   */
  #welcomed(now) {
    // Hang-ups go first, because a node refuses a start while the two still have a call.
    this.#repeat(now)
    if (this.#isIn('starting')) this.#askToStart()
    else if (this.call && !this.#isIn('ended')) this.#sayAlive()
  }

  // ------------------------------------------------------------------------------------------------------- media

  /** @param {unknown} data */
  #signalled(data) {
    const { signals, reply } = this.#signals.receive(data)
    for (const signal of signals) this.#actions.push({ do: 'apply', signal })
    this.#sendSignals(reply)
  }

  /** @param {import('./types').Packet | null} data */
  #sendSignals(data) {
    if (data) this.#send('call.signal', { data })
  }

  /** @param {number} now */
  #connected(now) {
    const isFirst = this.#isIn('connecting')
    this.#enter('connected', now)
    if (isFirst) this.#sayAlive()
  }

  /** @param {number} now */
  #interrupted(now) {
    if (!this.#isIn('connecting', 'connected')) return
    if (this.#isIn('connected')) this.#enter('reconnecting', now)
    if (this.#timers.restartAt === Infinity) this.#restart(now)
  }

  /** @param {number} now */
  #restart(now) {
    if (!this.#isIn('connected')) this.#timers.planRestart(now)
    this.#actions.push({ do: 'restart' })
  }

  // -------------------------------------------------------------------------------------------------------- time

  /** @param {number} now */
  #wake(now) {
    if (now >= this.#timers.giveUpAt) this.#giveUp(now)
    if (now >= this.#timers.restartAt) this.#restart(now)
    if (now >= this.#timers.repeatAt) this.#repeat(now)
    if (now < this.#timers.aliveAt) return
    this.#timers.planAlive(now)
    this.#sayAlive()
  }

  /** Nodes store a call as failed if it times out before either side has said this without `connecting`. */
  #sayAlive() {
    this.#send('call.alive', this.#isIn('connected', 'reconnecting') ? {} : { connecting: true })
  }

  /** @param {number} now */
  #giveUp(now) {
    // Ending it at the node would decline it for the user's other devices too.
    if (this.#isIn('ringing')) return this.#end('missed', now)
    if (this.#isIn('calling')) return this.#hangUp('missed', now)
    this.#hangUp(this.#isIn('connecting') ? 'failed' : 'lost', now)
  }

  /** @param {number} now */
  #repeat(now) {
    this.#timers.repeatAt = Infinity
    for (const [id, { frame, until }] of this.#ends) {
      if (now < until) this.#actions.push({ do: 'send', frame })
      else this.#ends.delete(id)
    }
    if (this.#isIn('answering')) this.#askToAnswer()
    this.#sendSignals(this.#signals.repeat())
  }

  // ------------------------------------------------------------------------------------------------------ phases

  /** @param {...Phase} phases */
  #isIn(...phases) { return this.call !== null && phases.includes(this.call.phase) }

  /** @param {Phase} phase @param {number} now */
  #enter(phase, now) {
    this.call = { .../** @type {CallRecord} */ (this.call), phase }
    this.#timers.entered(phase, now)
  }

  /** @param {Ending} ending @param {number} now */
  #end(ending, now) {
    this.call = { .../** @type {CallRecord} */ (this.call), ending }
    this.#enter('ended', now)
    this.#signals = new Signals()
    this.#actions.push({ do: 'release' })
  }

  /** @param {string} op @param {object} more */
  #send(op, more = {}) {
    const { id, conversationId } = /** @type {CallRecord} */ (this.call)
    this.#actions.push({ do: 'send', frame: { op, id, conversation_id: conversationId, ...more } })
  }
}
