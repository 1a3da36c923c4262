import { inBackground } from '../base/environment.js'
import { redirectsOf } from './nodes.js'

/** A repeatable request also goes to the next node if the first has not begun to answer within this time. */
const HEDGE_AFTER = 3_000
/** A request fails after this much silence. */
const MAX_SILENCE = 10_000
/** A response whose body has been arriving for this long shows that the line is full. */
const SLOW_AFTER = 1_000

/**
 * @typedef {{ node: string, response: Response, text: string }} Reply
 * @typedef {{ path: string, init: RequestInit, cancel?: AbortSignal }} Request
 */

/** Makes HTTP requests whose time-outs measure silence, so that a slow line is not taken for a dead node. */
export class Requests {
  /** When bytes of a slow response last arrived. Other requests wait behind those, so they are not silent meanwhile. */
  #crowdedAt = -Infinity

  /** @param {import('../base/environment.js').Environment} environment */
  constructor(environment) {
    this.environment = environment
  }

  /**
   * Resolves with the first reply that is of use, or rejects as `node` fails.
   * @param {string} node @param {string | null} spare asked too if `node` stays silent @param {Request} request
   * @returns {Promise<Reply>}
   */
  async send(node, spare, { path, init, cancel }) {
    const controller = new AbortController()
    const abort = () => controller.abort(cancel?.reason)
    if (cancel?.aborted) abort()
    cancel?.addEventListener('abort', abort)
    let heardAt = this.environment.now()
    let stopHedging = () => {}
    const stopWatching = this.#afterSilence(MAX_SILENCE, () => heardAt, () => controller.abort(new Error('no answer')))
    const ask = (/** @type {string} */ node) => this.#fetch(node, path, { ...init, signal: controller.signal }, () => {
      heardAt = this.environment.now()
      stopHedging()
    })
    try {
      return await new Promise((resolve, reject) => {
        ask(node).then(resolve, reject)
        if (!spare) return
        const hedge = () => ask(spare).then(reply => reply.response.status < 500 && resolve(reply), () => {})
        stopHedging = this.#afterSilence(HEDGE_AFTER, () => heardAt, hedge)
      })
    } finally {
      cancel?.removeEventListener('abort', abort)
      for (const end of [stopHedging, stopWatching, abort]) end()
    }
  }

  /**
   * @param {string} node @param {string} path @param {RequestInit} init @param {() => void} heard
   * @returns {Promise<Reply>}
   */
  async #fetch(node, path, init, heard) {
    const response = await this.environment.fetch(node + path, { ...init, ...redirectsOf(node) })
    heard()
    const [reader, begunAt] = [response.body?.getReader?.(), this.environment.now()]
    if (!reader) return { node, response, text: await response.text() }
    const decoder = new TextDecoder()
    for (let text = ''; ;) {
      const { done, value } = await reader.read()
      text += decoder.decode(value, { stream: !done })
      if (done) return { node, response, text }
      heard()
      if (this.environment.now() >= begunAt + SLOW_AFTER) this.#crowdedAt = this.environment.now()
    }
  }

  /**
   * Returns a function that calls it off.
   * @param {number} delay @param {() => number} heardAt @param {() => void} work
   */
  #afterSilence(delay, heardAt, work) {
    const { environment } = this
    const check = () => {
      const left = Math.max(heardAt(), this.#crowdedAt) + delay - environment.now()
      if (left > 0) timer = inBackground(environment.setTimer(check, left))
      else work()
    }
    let timer = inBackground(environment.setTimer(check, delay))
    return () => environment.clearTimer(timer)
  }
}
