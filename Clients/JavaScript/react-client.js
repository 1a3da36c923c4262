import { isReactNative } from './client/base/environment.js'
import { RoostError } from './client/base/errors.js'
import { indexedDBStore } from './client/store/indexeddb-store.js'
import { memoryStore } from './client/store/memory-store.js'
import { storeName } from './client/http/nodes.js'
import { Roost } from './client/api/roost.js'

/**
 * @typedef {import('./client').RoostOptions} RoostOptions
 * @typedef {import('./client').Status} Status
 * @typedef {import('./react').ProviderUser} ProviderUser
 */

const GET_TOKEN_TIMEOUT_MS = 30_000
/** A new client waits at most this long for the former ones to finish writing. */
const CLOSE_TIMEOUT_MS = 5_000
/** The record in the store's `account` table that says for which `user` of a provider the store was filled. */
const OWNER = 'provider-user'

/**
 * Settles when all clients that were closed have stopped writing. The next client may use the same storage.
 * @type {Promise<unknown>}
 */
let formerClientsClosed = Promise.resolve()

/** The milliseconds to wait after so many failures in a row: up to 10 s, and random so that clients spread out. */
export const retryDelay = (/** @type {number} */ failures) =>
  Math.min(10_000, 500 * 2 ** failures) * (1 + Math.random()) / 2

/**
 * The client of a `RoostProvider`. Unlike a plain one, it repeats a `connect` that has failed, connects after a login,
 * and never shows what is stored for another `user`. Its constructor starts nothing, so a render may call it.
 */
export class ProvidedClient extends Roost {
  #user
  #store
  /** @type {{ current: RoostOptions['getToken'], prefetched?: string | null }} */
  #tokens
  /** @type {Status} The status that is shown in place of `idle`. */
  #idleStatus
  /** @type {RoostError | null} */
  #error = null
  /** @type {number | null} */
  #retryAt = null
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retryTimer
  #failures = 0
  /** Counts the calls of `connect` and `close`, so that an attempt can tell that it is outdated. */
  #attempts = 0
  /** @type {import('./client').Me | null} */
  #lastMe = null
  #hasConnected = false
  #isSuspended = false

  /** @param {RoostOptions} options @param {ProviderUser} user */
  constructor(options, user) {
    const nodes = nodesOrDefault(options.nodes)
    const store = options.store ?? (globalThis.indexedDB ? indexedDBStore(storeName(nodes ?? [])) : memoryStore())
    /** @type {{ current: RoostOptions['getToken'], prefetched?: string | null }} */
    const tokens = { current: options.getToken }
    const getToken = () => {
      const { prefetched } = tokens
      tokens.prefetched = undefined
      if (user === null) return null
      return prefetched === undefined ? tokens.current?.() ?? null : prefetched
    }
    super({ ...options, nodes, store, getToken: options.getToken || user === null ? getToken : undefined })
    this.#user = user
    this.#store = store
    this.#tokens = tokens
    this.#idleStatus = user === null ? 'signedOut' : 'connecting'
  }

  /** @override @returns {import('./client').RoostState} */
  snapshot() {
    const state = super.snapshot()
    // The client is online a moment before its `connect` resolves.
    if (state.status === 'online') return state
    if (state.status !== 'idle') return { ...state, error: state.error ?? this.#error }
    return { ...state, status: this.#idleStatus, retryAt: this.#retryAt, error: state.error ?? this.#error }
  }

  /** @param {RoostOptions['getToken']} getToken */
  setGetToken(getToken) {
    this.#tokens.current = getToken
  }

  /** Connects now and after each login. Returns a function that closes the client. */
  start() {
    const stopWatching = this.on('change', () => {
      const former = this.#lastMe
      const shown = this.me
      this.#lastMe = shown
      if (!shown || shown === former || this.#idleStatus === 'connecting') return
      // A login replaces `me`, and ends the connection if there is one.
      const isStopped = ['signedOut', 'idle'].includes(this.status) && !this.#isSuspended
      if (isStopped || shown.id !== former?.id) this.#connectInBackground()
    })
    this.#connectInBackground()
    return () => {
      stopWatching()
      const closed = within(this.close(), CLOSE_TIMEOUT_MS, 'the store').catch(() => {})
      formerClientsClosed = formerClientsClosed.then(() => closed)
    }
  }

  /** @override */
  connect() {
    this.#isSuspended = false
    return this.#connect()
  }

  /** @override */
  close() {
    this.#attempts++
    this.#hasConnected = false
    this.#show('idle')
    return super.close()
  }

  /** @override */
  suspend() {
    this.#isSuspended = true
    return super.suspend()
  }

  /** @override */
  async resume() {
    this.#isSuspended = false
    if (this.#hasConnected) await super.resume()
    else this.#connectInBackground()
  }

  /** @override */
  retryNow() {
    if (this.#retryAt) this.#connectInBackground()
    else super.retryNow()
  }

  /** The error of a failed attempt is in the snapshot. */
  #connectInBackground() {
    this.#connect().catch(() => {})
  }

  async #connect() {
    const attempt = ++this.#attempts
    const isCurrent = () => attempt === this.#attempts
    try {
      if (this.#user === null) throw new RoostError('unauthorized', 'nobody is signed in')
      this.#show('connecting', this.#error)
      await formerClientsClosed
      const needsToken = isCurrent() && !await this.#mayOpenWithoutToken()
      const token = needsToken && isCurrent() ? await this.#fetchToken() : undefined
      if (!isCurrent()) throw new RoostError('closed', 'the client was closed, or asked to connect again')
      this.#tokens.prefetched = token
      const connected = super.connect()
      await Promise.all([connected, this.#isSuspended && super.suspend()])
      if (!isCurrent()) return
      this.#failures = 0
      this.#hasConnected = true
      this.#lastMe = this.me
      this.#show('idle')
      if (needsToken) this.#noteOwner()
    } catch (error) {
      if (isCurrent()) this.#failed(/** @type {RoostError} */ (error))
      throw error
    }
  }

  /** @param {RoostError} error */
  #failed(error) {
    this.#lastMe = this.me
    if (error?.code === 'unauthorized') return this.#show('signedOut')
    if (['replaced', 'node_too_old'].includes(error?.code)) return this.#show('idle')
    const delay = retryDelay(this.#failures++)
    this.#show('offline', error)
    this.#retryAt = Date.now() + delay
    this.#retryTimer = setTimeout(() => this.#connectInBackground(), delay)
  }

  /** @param {Status} idleStatus @param {RoostError | null} error */
  #show(idleStatus, error = null) {
    clearTimeout(this.#retryTimer)
    this.#retryAt = null
    this.#idleStatus = idleStatus
    this.#error = error
    this.changed()
  }

  /** If `getToken` fails, a client shows the store's last user. That is right only if it is the provider's user. */
  async #mayOpenWithoutToken() {
    if (this.#user === undefined || !this.#tokens.current) return true
    try {
      const read = async (/** @type {string} */ key) => (await this.#store.read('account', key, key))[0]?.[1]
      const [owner, stored] = await Promise.all([read(OWNER), read('user')])
      return Boolean(owner) && owner.user === this.#user && owner.id === stored?.user_id
    } catch {
      return false
    }
  }

  async #fetchToken() {
    return await within(Promise.resolve(this.#tokens.current?.()), GET_TOKEN_TIMEOUT_MS, 'getToken') ?? null
  }

  async #noteOwner() {
    try {
      await this.#store.write([['account', OWNER, { user: this.#user, id: this.me?.id }]])
    } catch {
      // Without the record, the next start waits for a token.
    }
  }
}

/**
 * A server that renders has no page against which a path could be resolved. It never connects, so any origin will do.
 * @param {string[] | undefined} nodes
 */
function nodesOrDefault(nodes) {
  if (isReactNative) return nodes
  if (globalThis.location) return nodes ?? [location.origin]
  return [nodes ?? '/'].flat().map(node => node.startsWith('/') ? `http://roost.invalid${node}` : node)
}

/**
 * Rejects if the promise has not settled in time. `source` names what it comes from.
 * @template T @param {Promise<T>} promise @param {number} timeoutMs @param {string} source @returns {Promise<T>}
 */
function within(promise, timeoutMs, source) {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(new RoostError('unreachable', `${source} has not answered`, { retryable: true }))
    const timer = setTimeout(giveUp, timeoutMs)
    promise.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}
