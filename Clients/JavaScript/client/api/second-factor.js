import { loadProfile } from '../core/refresh.js'

/**
 * Enrols and removes the user's second factor. No request is repeated, because each code works only once.
 * @param {import('../core/core.js').Core} core @returns {import('../../client').SecondFactor}
 */
export function secondFactorOf(core) {
  const { account, http } = core
  /** @param {string} method @param {object} body */
  const request = (method, body) =>
    http.call(method, '/me/totp', body, { token: account.enrolling?.token })
  // The change is made even if this fails, and the next connection shows it.
  const showChange = () => loadProfile(core).catch(() => {})
  return {
    async begin(password, { code } = {}) {
      const { uri } = await request('POST', { password, code })
      return { uri, secret: /[?&]secret=(\w+)/.exec(uri)?.[1] ?? '' }
    },
    async confirm(code) {
      const { enrolling } = account
      const answer = await request('PUT', { code })
      if (enrolling) await core.login(account.keepLogin({ username: enrolling.username, ...answer }))
      await showChange()
      return answer.recovery_codes
    },
    async remove(password, code) {
      await request('DELETE', { password, code })
      await showChange()
    },
  }
}
