// A message must not be sent while its dialog is open. So its time is moved ahead, a few minutes at once. If the page
// is closed meanwhile, the message is still sent, that much later, unless the user has begun to replace its text. From
// then on it is paused, which outlasts the page.

import { dueAtOf, isPaused, pausing, resuming } from './pause.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

/** A message is held when it is due within this time. A tab in the background runs its timers once a minute. */
const MARGIN_MS = 2 * 60_000
const HOLD_MS = 4 * 60_000
/** Two devices agree on the cluster's time within this. */
const CLOCK_ERROR_MS = 2000

/** Holds back one scheduled message while it is edited. */
export class Hold {
  #client
  #current
  /** The time that the user has chosen. */
  #dueAt = 0
  /** The time to which the message was last moved, or 0. */
  #heldUntil = 0
  /** @type {Set<number>} The times that tell of no change by another device. The list may lag behind a hold. */
  #ownTimes = new Set()
  /** @type {Promise<unknown>} */
  #requests = Promise.resolve()
  #isEnded = false
  /** The end of the hold has to end a pause. */
  #resumes = false

  /**
   * @param {Pick<import('/client.js').Roost, 'now' | 'reschedule'>} client
   * @param {() => ScheduledMessage | undefined} current returns the message as it is now, unless it is sent or deleted
   */
  constructor(client, current) {
    this.#client = client
    this.#current = current
  }

  /** Moves the message ahead if it is nearly due. After a failure, the next call tries again. */
  renew() {
    return this.#inTurn(async () => {
      const item = this.#waitingItem()
      const now = this.#client.now()
      if (!item || this.#resumes || isPaused(item) || Math.max(this.#dueAt, this.#heldUntil) - now > MARGIN_MS) return
      const at = Math.round((now + HOLD_MS) / 1000) * 1000
      this.#ownTimes.add(at)
      await this.#client.reschedule(item, { at })
      this.#heldUntil = at
    }).catch(() => {})
  }

  /** Pauses the message, unless it is paused already or will not be sent. */
  pause() {
    return this.#inTurn(async () => {
      const item = this.#waitingItem()
      if (!item) return
      const now = this.#client.now()
      // A message that has missed its time during an earlier pause must not go out because an edit is discarded.
      this.#resumes ||= !isPaused(item) || this.#dueAt > now
      if (!isPaused(item)) await this.#client.reschedule(item, pausing(item, now, this.#dueAt))
    })
  }

  /**
   * Runs the request that saves the edit, and ends the hold if it succeeds. No hold can overwrite the new text.
   * @param {() => Promise<unknown>} request
   */
  save(request) {
    return this.#inTurn(async () => {
      await request()
      this.#isEnded = true
    })
  }

  /** Gives the message its own time back, unless an edit was saved. */
  release() {
    return this.#inTurn(async () => {
      const item = this.#waitingItem()
      this.#isEnded = true
      if (!item || !(this.#resumes || (this.#heldUntil && !isPaused(item)))) return
      await this.#client.reschedule(item, resuming(item, Math.max(this.#dueAt, this.#client.now())))
    })
  }

  /** Returns the message if it still waits, and adopts a time that another device has given it. */
  #waitingItem() {
    const item = this.#current()
    if (!item || item.error || this.#isEnded) return null
    if (!this.#ownTimes.has(item.at)) {
      // The user has pressed "Send now" on another device, and means it.
      if (this.#dueAt && item.at <= this.#client.now() + CLOCK_ERROR_MS) return null
      this.#ownTimes.add(item.at)
      this.#dueAt = dueAtOf(item)
      this.#heldUntil = 0
    }
    return item
  }

  /** @param {() => Promise<void>} work */
  #inTurn(work) {
    const result = this.#requests.then(work)
    this.#requests = result.catch(() => {})
    return result
  }
}
