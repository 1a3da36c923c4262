// The sender's side of streamed answers. It is loaded on demand.

import { decodedLength } from './state/growing.js'

/** @typedef {import('./base/wire').Frame} Frame */

const GATHER = 25
const STILL_HERE = 20_000
/** Bytes of the text as a JSON string: the default of the cluster's `max_content`. */
const MAX_CONTENT = 61_440
/** What a frame needs beside its text. */
const ENVELOPE = 512
const TOO_LONG = 'the answer is longer than a message may be, and was cut off: ask for a shorter one'

const bytesOf = (/** @type {string} */ text) => new TextEncoder().encode(text)
const sizeOf = (/** @type {string} */ text) => bytesOf(JSON.stringify(text)).length - 2

/**
 * Decides which pieces to write and when, without a socket or a clock. Call a method for each thing that happens, then
 * write what `take` returns. Call that again at `dueAt`.
 */
export class Writer {
  text = ''
  /** A reader has asked for the end. */
  isStopped = false
  isTooLong = false
  #room
  #half = ''
  #size = 0
  #sent = 0
  #writtenAt
  #notBefore
  #isAsked = false
  #isWanted = true

  /** @param {{ conversation_id: string, seq: number }} place @param {number} maxFrame @param {number} now */
  constructor(place, maxFrame, now) {
    this.place = place
    this.#room = Math.min(MAX_CONTENT, maxFrame - ENVELOPE) - 2
    this.#writtenAt = this.#notBefore = now
  }

  get dueAt() {
    if (!this.#isWanted || this.isTooLong) return Infinity
    const hasNews = this.#isAsked || this.#sent < this.#size
    return Math.max(this.#notBefore, hasNews ? -Infinity : this.#writtenAt + STILL_HERE)
  }

  /** @param {string} piece */
  add(piece) {
    const whole = this.#half + piece
    this.#half = /[\ud800-\udbff]$/.exec(whole)?.[0] ?? ''
    const text = whole.slice(0, whole.length - this.#half.length).replace(/[\ud800-\udfff]/gu, '\ufffd')
    for (const part of sizeOf(text) > this.#room ? text : [text]) {
      this.isTooLong ||= sizeOf(part) > this.#room
      if (this.isTooLong) return
      this.#room -= sizeOf(part)
      this.#size += bytesOf(part).length
      this.text += part
    }
  }

  /** @param {Frame} frame @param {number} now */
  receive({ op, conversation_id, seq, offset = 0, code, retryable, retry_after_ms: delay = 250 }, now) {
    if (op !== 'welcome' && (seq !== this.place.seq || conversation_id !== this.place.conversation_id)) return
    if (op === 'welcome' || op === 'resend') {
      this.#sent = Math.min(this.#sent, offset)
      this.#isAsked = this.#isWanted = true
    }
    if (op === 'stop') this.isStopped = true
    if (op !== 'error') return
    if (code === 'too_large') this.isTooLong = true
    else if (retryable) [this.#notBefore, this.#isAsked] = [now + delay, true]
    else this.#isWanted = false
  }

  /** @param {Frame} frame */
  isDeletedBy({ op, kind, conversation_id, target }) {
    const { place } = this
    return op === 'changed' && kind === 'delete' && target === place.seq && conversation_id === place.conversation_id
  }

  /**
   * The piece to write now. It counts as written.
   * @param {number} now @returns {Frame | null}
   */
  take(now) {
    if (now < this.dueAt) return null
    const offset = this.#sent
    ;[this.#sent, this.#writtenAt, this.#notBefore, this.#isAsked] = [this.#size, now, now + GATHER, false]
    const text = this.text.slice(decodedLength(bytesOf(this.text).subarray(0, offset)))
    return { op: 'append', ...this.place, offset, text }
  }
}

/**
 * Fills a message that has just been accepted, and ends it. Resolves with the fields of its end.
 * @param {import('./core/core.js').Core} core @param {import('./base/wire').MessageRecord} message
 * @param {import('../client').Pieces} pieces @param {boolean} stoppable
 * @param {typeof import('./base/errors.js').RoostError} RoostError
 */
export async function fill(core, { conversation_id, seq, type }, pieces, stoppable, RoostError) {
  const writer = new Writer({ conversation_id, seq }, core.maxFrame, core.environment.now())
  let outcome = await relay(core, writer, pieces, stoppable)
  if (outcome.lost) throw new RoostError(outcome.lost, 'the answer was given up: the session or the message is gone')
  const tooLong = { error: new RoostError('too_large', TOO_LONG) }
  if (writer.isTooLong) outcome = tooLong
  // No node tells its `max_content`, so a text that is refused is shortened until it fits.
  for (let letters = [...writer.text]; ; letters = letters.slice(0, letters.length * 0.9)) {
    const end = { type, content: letters.join(''), done: true, ...('error' in outcome && { interrupted: true }) }
    const refusal = await core.operations.perform('edit', conversation_id, { seq, ...end }).catch(error => error)
    if (refusal?.code === 'too_large' && letters.length > 0) outcome = { ...tooLong, ...outcome }
    else if (refusal) throw refusal
    else if ('error' in outcome) throw outcome.error
    else return end
  }
}

/**
 * Writes pieces until there is a reason to end: none, an `error`, or one for which the message is `lost`.
 * @param {import('./core/core.js').Core} core @param {Writer} writer
 * @param {import('../client').Pieces} pieces @param {boolean} stoppable
 * @returns {Promise<{ error?: unknown, lost?: string }>}
 */
function relay(core, writer, pieces, stoppable) {
  const { environment, tabs, listeners } = core
  const cancel = new AbortController()
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer
  return new Promise(resolve => {
    const end = (outcome = {}) => {
      environment.clearTimer(timer)
      listeners.delete(hear)
      cancel.abort()
      resolve(outcome)
    }
    const act = () => {
      if (writer.isTooLong || (stoppable && writer.isStopped)) return end()
      const piece = writer.take(environment.now())
      if (piece) {
        tabs.ask('say', piece)
        // No node gives a device its own pieces.
        core.tell([piece])
      }
      environment.clearTimer(timer)
      if (writer.dueAt < Infinity) timer = environment.setTimer(act, Math.max(0, writer.dueAt - environment.now()))
    }
    /** @param {Frame} frame */
    const hear = frame => {
      const { op, status } = frame
      if (op === 'restored' || writer.isDeletedBy(frame)) return end({ lost: 'unknown_message' })
      if (op === 'cleared' || status === 'signedOut') return end({ lost: 'unauthorized' })
      if (op === 'closed' || status === 'replaced') return end({ lost: status ?? op })
      if (!['welcome', 'resend', 'stop', 'error'].includes(op)) return
      writer.receive(frame, environment.now())
      act()
    }
    const read = async () => {
      for await (const piece of typeof pieces === 'function' ? await pieces(cancel.signal) : pieces) {
        if (cancel.signal.aborted) return
        if (typeof (piece ?? '') !== 'string') throw new TypeError('the pieces of an answer are texts: convert them')
        writer.add(piece ?? '')
        act()
        if (cancel.signal.aborted) return
      }
    }
    if (!core.isWanted) return end({ lost: 'closed' })
    listeners.add(hear)
    act()
    read().then(() => end(), error => end({ error }))
  })
}
