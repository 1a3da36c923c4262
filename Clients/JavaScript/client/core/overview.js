import { RoostError } from '../base/errors.js'
import { newId } from '../base/ids.js'

/**
 * What a node tells a returning device in one frame. Whatever is missing has to be loaded over HTTP.
 * @typedef {object} Overview
 * @property {import('../base/wire').UserRecord} [me]
 * @property {string[]} [blocked]
 * @property {import('./listing.js').Page} [list]
 * @property {import('./people.js').Told[]} [people]
 */

/** Asks a session for its overview, and waits for the response. */
export class OverviewRequest {
  #id = newId()
  /** @type {(overview: Overview) => void} */
  #resolve = () => {}
  /** @type {(error: RoostError) => void} */
  #reject = () => {}

  /** @param {(frame: import('../base/wire').Frame) => void} say */
  constructor(say) {
    this.say = say
  }

  /**
   * @param {string | undefined} since the state of the stored list
   * @param {string[]} people those whose profiles are wanted
   * @returns {Promise<Overview>}
   */
  send(since, people) {
    return new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
      this.say({ op: 'overview', id: this.#id, since, people })
    })
  }

  /**
   * Returns whether the frame is the response. An error counts as an overview without any part.
   * @param {import('../base/wire').Frame} frame
   */
  take(frame) {
    if (frame.id === this.#id) this.#resolve(/** @type {Overview} */ (frame))
    return frame.id === this.#id
  }

  /** Ends the wait, because the session has ended. */
  abandon() {
    this.#reject(new RoostError('unreachable', 'the connection was lost', { retryable: true }))
  }
}
