/**
 * All that the client uses of the world around it, so that tests can put their own in its place.
 * @typedef {ReturnType<typeof environment>} Environment
 */
export function environment() {
  const { navigator, document } = globalThis
  const locks = globalThis.BroadcastChannel && navigator?.locks
  return {
    /** Milliseconds of a clock that nobody sets. */
    now: () => performance.now(),
    random: Math.random,
    /** Weeks ahead it calls early: the platform takes longer delays for none. */
    setTimer: (/** @type {() => void} */ work, /** @type {number} */ delay) =>
      setTimeout(work, Math.min(delay, 2 ** 31 - 1)),
    clearTimer: (/** @type {ReturnType<typeof setTimeout> | undefined} */ timer) => clearTimeout(timer),
    pause: (/** @type {number} */ delay) => new Promise(resolve => setTimeout(resolve, delay)),
    fetch: globalThis.fetch.bind(globalThis),
    upload: globalThis.XMLHttpRequest ? uploadWithProgress : globalThis.fetch.bind(globalThis),
    /** @returns {Promise<typeof WebSocket>} */
    webSocket: async () => globalThis.WebSocket ?? (await import('./node-websocket.js')).NodeWebSocket,
    /** For tabs that share a connection. Missing in Node, and on pages without TLS other than of localhost. */
    locks,
    /** Where tabs can't share one, each is a device of its own. */
    tabId: document && !locks ? (sessionStorage.roostTab ??= String(Math.random()).slice(2, 10)) : '',
    BroadcastChannel: globalThis.BroadcastChannel,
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
