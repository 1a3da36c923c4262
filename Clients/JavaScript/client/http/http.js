import { causeOf } from './causes.js'
import { isReactNative } from '../base/environment.js'
import { accountEndIn, nodeTooOld, PAUSED, RoostError } from '../base/errors.js'
import { filePath, redirectsOf } from './nodes.js'
import { Requests } from './requests.js'
import { toJSON } from '../session/sendable.js'

/**
 * @typedef {object} Options
 * @property {boolean} [isRepeatable] False sends a request once, although its route may be repeated.
 * @property {string | null} [token] instead of that of who is signed in
 * @property {AbortSignal} [signal] ends the call, which then rejects with its reason
 *
 * @typedef {object} Tokens
 * @property {number} era counts how often somebody has signed in or out
 * @property {string} userId who is signed in
 * @property {(options?: { refused?: string | null }) => Promise<string | null>} token
 * @property {(token: string, reason: import('../../client').AccountEnd) => Promise<boolean>} ended
 */

const DISK_FULL = 507
/** A POST is sent once unless it goes to one of these paths. `Clients/vectors/requests.json` has the reasons. */
const HARMLESS_POSTS = [
  /^\/(login(\/begin)?|logout|token|server\/tokens|settings|qr-code|reports|threads\/read|conversations)$/,
  /^\/password-reset\/preview$/,
  /\/(members|join|removal)$/,
]
/** Other methods are repeated, except where they use up a code or a password. */
const SINGLE_USE = /^((PUT|DELETE) \/me\/(password|totp)|PUT \/me\/link-codes)/

/**
 * Whether a request may be sent again although a node may have carried it out.
 * @param {string} method @param {string} path
 */
const isHarmless = (method, path) =>
  (method === 'POST' ? HARMLESS_POSTS.some(pattern => pattern.test(path)) : !SINGLE_USE.test(`${method} ${path}`))

/**
 * Finds the system call among an error's causes. A host with several addresses has an error for each.
 * @param {any} error @returns {string}
 */
const failedSystemCall = error => error && (error.syscall ?? failedSystemCall(error.cause ?? error.errors?.[0]))

/**
 * The end of an address.
 * @param {Record<string, string | number | undefined | null>} fields
 */
export function queryOf(fields) {
  const given = Object.entries(fields).filter(([, value]) => value != null).map(([key, value]) => [key, String(value)])
  return given.length ? `?${new URLSearchParams(Object.fromEntries(given))}` : ''
}

/** Calls of the HTTP API. Any node answers any call: where one does not, the next is asked if that is safe. */
export class Http {
  /**
   * @param {import('./nodes.js').Nodes} nodes @param {Tokens} account
   * @param {import('../base/environment.js').Environment} environment
   */
  constructor(nodes, account, environment, onUnreachable = () => {}) {
    this.onUnreachable = onUnreachable
    this.nodes = nodes
    this.account = account
    this.environment = environment
    this.requests = new Requests(environment)
    /** No node can be reached: there is no use in asking each of them. */
    this.isOffline = false
    /** Nodes refuse the session until its user has signed on. They can be reached, as a sign-on needs. */
    this.isPaused = false
  }

  /**
   * @param {string} path @param {Record<string, string | number | undefined | null>} [query]
   * @param {Options} [options]
   */
  get(path, query = {}, options = {}) {
    return this.call('GET', path + queryOf(query), undefined, options)
  }

  /** @param {string} path @param {object} body @param {Options} [options] */
  put(path, body, options) {
    return this.call('PUT', path, body, options)
  }

  /** @param {string} path @param {object} [body] */
  delete(path, body) {
    return this.call('DELETE', path, body)
  }

  /** @param {string} path @param {object} body @param {Options} [options] */
  post(path, body, options) {
    return this.call('POST', path, body, options)
  }

  /**
   * @param {string} method @param {string} path @param {object} [body] @param {Options} options @returns {Promise<any>}
   */
  async call(method, path, body, { isRepeatable = true, token: given, signal } = {}) {
    if (this.isOffline && !this.isPaused) {
      throw new RoostError('unreachable', 'there is no connection', { retryable: true })
    }
    isRepeatable &&= isHarmless(method, path)
    let token = given === undefined ? await this.account.token() : given
    const { account, account: { userId } } = this
    let { era } = account
    /** @type {any} */
    let error
    for (const round of [1, 2]) {
      const nodes = this.nodes.forRequests
      for (const [place, node] of nodes.entries()) {
        const spare = isRepeatable ? nodes[place + 1] ?? nodes[0] : null
        const ask = () => this.#ask(node, spare, method, path, body, token, signal)
          .then(value => ({ isReply: true, value }), error => error)
        error = await ask()
        for (let mayRenew = true; error?.status === 401 && given === undefined && token; mayRenew = false) {
          if (error.reason) await account.ended(token, error.reason)
          if (error.reason && userId !== account.userId) throw error
          // A fresh token is refused if a proxy puts its own password in its place.
          if (!mayRenew) this.onUnreachable()
          if (!mayRenew || userId !== account.userId) break
          token = await account.token({ refused: token })
          era = account.era
          if (token) error = await ask()
        }
        if (signal?.aborted) throw signal.reason ?? new RoostError('aborted', 'the request was aborted')
        if (given === undefined && era !== account.era) throw new RoostError('closed', 'the user has signed out')
        if (error?.isReply) return error.value
        if (!error?.retryable || error.code === PAUSED) throw error
        // Node tells if it could not connect, so that nothing was sent. Browsers do not.
        if (isRepeatable || /^(connect|getaddrinfo)$/.test(failedSystemCall(error))) continue
        this.nodes.prefer(nodes[place + 1] ?? nodes[0])
        throw error
      }
      // No node could do it: perhaps a leader is being elected.
      if (round === 1) await this.environment.pause(Math.min(2_000, error.retryAfter || 500))
    }
    throw error
  }

  /**
   * Any node takes the bytes of a file, whichever one has signed the address.
   * @param {import('../base/wire').UploadTarget} target @param {import('../base/wire').UploadBody} body
   */
  async upload(target, body) {
    let error
    for (const node of this.nodes.forRequests) {
      if (body.signal.aborted) return
      const reply = this.environment.upload(node + filePath(target.url), { ...target, ...body, ...redirectsOf(node) })
        .then(async response => ({ node, response, text: await response.text() }))
      error = await this.#read(node, reply).then(() => null, error => error)
      if (!error?.retryable) break
    }
    if (error) throw error
  }

  /**
   * @param {string} node @param {string | null} spare @param {string} method @param {string} path
   * @param {object | undefined} body @param {string | null} token @param {AbortSignal} [cancel]
   */
  async #ask(node, spare, method, path, body, token, cancel) {
    /** @type {Record<string, string>} */
    const headers = token ? { authorization: `Bearer ${token}` } : {}
    if (body) headers['content-type'] = 'application/json'
    /** @type {RequestInit} */
    const init = { method, headers, body: body && toJSON(body) }
    // Without a node's `Cache-Control`, a cache would serve the response to the next user. A browser gets the option,
    // because CORS forbids the header. React Native has no CORS, and would only add the time to the URL for the option.
    if (method === 'GET' && isReactNative) headers['cache-control'] = 'no-store'
    else if (method === 'GET') init.cache = 'no-store'
    return this.#read(node, this.requests.send(node, spare, { path: `/api${path}`, init, cancel }))
  }

  /** @param {string} node @param {Promise<import('./requests.js').Reply>} replying */
  async #read(node, replying) {
    let [reply, value] = [/** @type {import('./requests.js').Reply | null} */ (null), /** @type {any} */ (null)]
    try {
      reply = await replying
      value = JSON.parse(reply.text)
    } catch (error) {
      // A proxy's refusal need not be JSON.
      if (!reply || reply.response.ok) throw Object.assign(this.#unreachable(node, causeOf(error)), { cause: error })
    }
    const { response, response: { status } } = reply
    // A proxy that wants a sign-in of its own says nothing about the user's token.
    if (status === 401 && !value?.code) throw this.#unreachable(node, 'a proxy asks for a sign-in of its own')
    if (status < 500) this.nodes.prefer(reply.node)
    if (response.ok) return value
    const { code = `http_${status}`, detail = response.statusText } = value ?? {}
    // Nodes send this header since version 1.5, so an unknown route without it is one that an older node lacks.
    if (code === 'not_found' && !response.headers.get('cache-control')) throw nodeTooOld(status)
    const retryAfter = Number(response.headers.get('retry-after') ?? 0) * 1_000
    const retryable = (status >= 500 && status !== DISK_FULL) || code === PAUSED
    const reason = status === 401 ? accountEndIn(value ?? {}) : undefined
    throw new RoostError(code, detail, { status, retryable, retryAfter, reason })
  }

  /** @param {string} node @param {string} cause */
  #unreachable(node, cause) {
    this.onUnreachable()
    return new RoostError('unreachable', `${node} can not be reached: ${cause}`, { retryable: true })
  }
}
