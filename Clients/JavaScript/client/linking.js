/**
 * @typedef {import('./core/core.js').Core} Core
 *
 * @typedef {object} Parts This module loads on demand, so it is given what it would otherwise import a second time.
 * @property {typeof import('./base/errors.js').isTemporary} isTemporary
 * @property {typeof import('./base/errors.js').RoostError} RoostError
 */

/** The milliseconds between two requests that ask whether the other device has acted. */
const POLL_INTERVAL = 1_000
/** Polling gives up when it has failed for this many milliseconds, which is as long as a code lasts. */
const MAX_OUTAGE = 120_000

/**
 * Begins a link at the device that is signed in.
 * @param {Core} core @param {Parts} parts @returns {Promise<import('../client').LinkCode>}
 */
export async function createLinkCode(core, parts) {
  const { account, http, nodes } = core
  const { id, code, expires_at } = await core.http.call('POST', '/me/link-codes', {})
  const path = `/me/link-codes/${encodeURIComponent(id)}`
  return {
    code,
    link: `${nodes.home}/#link=${code}`,
    expiresAt: Math.round(expires_at * 1_000),
    waitForClaim: ({ signal } = {}) => poll(core, parts, signal, async () => {
      const { state, device_name: deviceName, digits } = await http.get(path, {}, { signal })
      return state === 'waiting' ? null : { deviceName, digits }
    }),
    async approve({ code } = {}) {
      await core.http.call('PUT', path, { code, device_id: await account.deviceId() })
    },
    async cancel() {
      await http.delete(path).catch(error => error.code === 'unknown_link' || Promise.reject(error))
    },
  }
}

/**
 * Presents a code at the new device.
 * @param {Core} core @param {Parts} parts @param {string} code @param {string} deviceName
 * @returns {Promise<import('../client').LinkClaim>}
 */
export async function claimLinkCode(core, parts, code, deviceName) {
  const { RoostError } = parts
  const { account, http } = core
  // A link makes a device of its own, and its token is only for that one.
  account.program?.release()
  account.program = null
  const claim = { code, device_id: await account.deviceId(), device_name: deviceName }
  const { ticket, digits, username } = await core.http.call('POST', '/link', claim, { token: null })
  const otherLogin = async () => {
    const login = await account.storedLogin()
    return login?.username === username ? null : login
  }
  return {
    username,
    digits,
    replaces: async () => (await otherLogin())?.username ?? null,
    async finish({ replace = false, signal } = {}) {
      const { answer, replaced } = await poll(core, parts, signal, async () => {
        // Somebody may sign in at another tab while this one waits.
        const replaced = await otherLogin()
        if (replaced && !replace) throw new RoostError('signed_in', 'another account is signed in: pass `replace`')
        const answer = await core.http.call('POST', '/link/token', { ticket }, { token: null, signal })
        return answer?.access_token ? { answer, replaced } : null
      })
      await core.login(account.keepLogin(account.unlessEnrolling({ username, ...answer })))
      // This ends the former user's pushes too. Errors are ignored, because this device no longer has that token.
      if (replaced) await http.post('/logout', {}, { token: replaced.token }).catch(() => {})
      return /** @type {import('../client').Me} */ (core.views.me())
    },
  }
}

/**
 * Calls `ask` until it has a result. The calls never overlap, so a refusal cannot overtake the one token of a ticket.
 * @template Result
 * @param {Core} core @param {Parts} parts @param {AbortSignal | undefined} signal
 * @param {() => Promise<Result | null>} ask @returns {Promise<Result>}
 */
async function poll(core, { isTemporary, RoostError }, signal, ask) {
  const { environment, closes } = core
  let answeredAt = environment.now()
  while (true) {
    if (signal?.aborted) throw signal.reason ?? new RoostError('aborted', 'the wait was aborted')
    if (core.closes !== closes) throw new RoostError('closed', 'the client was closed')
    let delay = POLL_INTERVAL
    try {
      const result = await ask()
      if (result) return result
      answeredAt = environment.now()
    } catch (/** @type {any} */ error) {
      delay = Math.max(delay, error.retryAfter ?? 0)
      if (!isTemporary(error) || environment.now() + delay > answeredAt + MAX_OUTAGE) throw error
    }
    await environment.pause(delay)
  }
}
