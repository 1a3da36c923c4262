/** These modules are for what many applications never do, or do late. */
export const onDemand = {
  browsing: () => import('../browsing.js'),
  streaming: () => import('../streaming.js'),
  calls: () => import('../calls/calls.js'),
  lease: () => import('../lease.js'),
  linking: () => import('../linking.js'),
  location: () => import('../location.js'),
  webPush: () => import('../web-push.js'),
  scheduling: () => import('../scheduling.js'),
  team: () => import('../team.js'),
  thread: () => import('../thread.js'),
  threadList: () => import('../thread-list.js'),
}

export const isReactNative = globalThis.navigator?.product === 'ReactNative'

/** @param {string} name @returns {never} */
function missing(name) {
  throw new TypeError(`Roost needs ${name}: add a polyfill`)
}

/** Weeks ahead it calls early: the platform takes longer delays for none. */
const setTimer = (/** @type {() => void} */ work, /** @type {number} */ delay) =>
  setTimeout(work, Math.min(delay, 2 ** 31 - 1))
const clearTimer = (/** @type {ReturnType<typeof setTimeout> | undefined} */ timer) => clearTimeout(timer)

/**
 * Marks a timer that only tidies up, so that a program in Node does not wait for it before it ends.
 * @template Timer @param {Timer} timer
 */
export function inBackground(timer) {
  /** @type {any} */ (timer).unref?.()
  return timer
}

/**
 * All that the client uses of the world around it, so that tests can put their own in its place.
 * @typedef {ReturnType<typeof environment>} Environment
 */
export function environment() {
  const { document, process } = /** @type {typeof globalThis & { process?: { argv?: string[] } }} */ (globalThis)
  // Older versions of its engine lack these.
  if (isReactNative) for (const name of ['TextEncoder', 'atob']) if (!(name in globalThis)) missing(name)
  return {
    /** Milliseconds of a clock that nobody sets. */
    now: () => performance.now(),
    /** Milliseconds since 1970 by the device's clock, which may be wrong. */
    date: () => Date.now(),
    /** Changes when that clock is set, and on some platforms while the device sleeps. */
    drift: () => Date.now() - performance.now(),
    random: Math.random,
    /** The path of the running program's file. It is undefined in browsers and apps, whose bundlers fake `process`. */
    program: process?.argv?.length ? process.argv[1] ?? '' : undefined,
    setTimer,
    clearTimer,
    pause: (/** @type {number} */ delay) => new Promise(resolve => setTimeout(resolve, delay)),
    fetch: globalThis.fetch.bind(globalThis),
    upload: globalThis.XMLHttpRequest ? uploadWithProgress : globalThis.fetch.bind(globalThis),
    /** @returns {Promise<typeof WebSocket>} */
    webSocket: async () =>
      globalThis.WebSocket ?? (await import('../node-websocket.js')).NodeWebSocket ?? missing('WebSocket'),
    /** For tabs that share a connection. Missing in Node. */
    locks: locks(),
    BroadcastChannel: globalThis.BroadcastChannel,
    isVisible: () => isReactNative || document?.visibilityState === 'visible',
    /** Calls when it is likely that the connection has changed, or that somebody looks at the page again. */
    onReturn(/** @type {() => void} */ listener) {
      const looked = () => { if (document.visibilityState === 'visible') listener() }
      globalThis.addEventListener?.('online', listener)
      globalThis.addEventListener?.('offline', listener)
      document?.addEventListener('visibilitychange', looked)
      return () => {
        globalThis.removeEventListener?.('online', listener)
        globalThis.removeEventListener?.('offline', listener)
        document?.removeEventListener('visibilitychange', looked)
      }
    },
  }
}

/** @returns {import('../lease.js').Locks | undefined} */
function locks() {
  const { navigator, document, BroadcastChannel } = globalThis
  if (!BroadcastChannel) return undefined
  if (navigator?.locks || !document) return navigator?.locks
  const onHide = (/** @type {() => void} */ listener) => {
    globalThis.addEventListener?.('pagehide', listener)
    return () => globalThis.removeEventListener?.('pagehide', listener)
  }
  const loading = onDemand.lease()
    .then(({ leases }) => leases({ BroadcastChannel, setTimer, clearTimer, random: Math.random, onHide }), () => null)
  return {
    async request(name, options, hold) {
      const leases = await loading
      if (options.signal?.aborted) throw options.signal.reason
      // Without that module, this tab leads as if it were the only one.
      return leases ? leases.request(name, options, hold) : hold()
    },
  }
}

/**
 * Like `fetch`, which does not tell how much it has sent. Gives up after a minute without progress.
 * @param {string} url @param {import('./wire').UploadTarget & import('./wire').UploadBody} upload
 * @returns {Promise<Response>}
 */
function uploadWithProgress(url, { method, headers, body, signal, onProgress }) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    const abort = () => request.abort()
    let stalled = setTimeout(abort, 60_000)
    request.open(method, url)
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value)
    request.upload.onprogress = ({ loaded }) => {
      clearTimeout(stalled)
      stalled = setTimeout(abort, 60_000)
      onProgress(loaded)
    }
    request.onloadend = () => {
      clearTimeout(stalled)
      if (request.status) resolve(new Response(request.response || null, { status: request.status }))
      else reject(new Error('the upload was interrupted'))
    }
    signal.onabort = abort
    request.send(body)
  })
}
