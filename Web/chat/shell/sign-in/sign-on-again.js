// A single sign-on is not renewed, so the page takes a trip to the provider for a new one. The provider is told to ask
// nothing, and sends the browser straight back to `provider-login.js`.
import { roost } from '../../base/roost.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { isQuiet, prepareToLeave } from '../../base/updates.js'
import { indexedDBStore } from '../../client.js'
import { SIGN_ON } from '../../conversation/forget-account.js'
import { admission } from '../../conversation/groups/invitation.js'
import { beginLogin, leaveFor } from './provider-login.js'

/**
 * @typedef {object} SignOn What the device keeps of its sign-on. The times are the cluster's.
 * @property {string} issuer
 * @property {number} madeAt
 * @property {number | null} replaceAt When to get a new one ahead of its expiry. It is null once that has been tried.
 */

/** An expiry ends a call, so a sign-on is replaced at a quiet moment after this share of its lifetime. */
const REPLACE_AFTER = 0.75
/** A sign-on that has ended sooner than this shows a fault, which another trip would only repeat. */
const MIN_AGE_MS = 30_000
const CHECK_EVERY_MS = 30_000
const PROVIDER_PATIENCE_MS = 5000
/** Each tab holds this lock during a call. A new sign-on restarts the connection of all tabs. */
const CALL_LOCK = own('roost.call')

/** @returns {SignOn | null} */
const stored = () => JSON.parse(onDevice.getItem(SIGN_ON) ?? 'null')

/**
 * Notes the sign-on that the client has just stored.
 * @param {string} issuer
 */
export async function rememberSignOn(issuer) {
  const { iat, exp } = await tokenClaims().catch(() => ({}))
  const replaceAt = exp ? 1000 * (iat + REPLACE_AFTER * (exp - iat)) : null
  keep(SIGN_ON, JSON.stringify({ issuer, madeAt: iat ? 1000 * iat : roost.now(), replaceAt }))
}

/** The client does not tell when its token expires, so this reads the token in its store. */
async function tokenClaims() {
  const [[, token]] = await indexedDBStore(own('roost')).read('account', 'token', 'token')
  return JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')))
}

/**
 * Replaces a sign-on that has expired, as soon as the provider can be reached. Resolves to whether the page is leaving.
 * The sign-on is forgotten first, so each one leads to a single trip, from a single tab.
 */
export function signOnAfterExpiry() {
  const isDue = (/** @type {SignOn} */ { madeAt }) => Math.abs(roost.now() - madeAt) >= MIN_AGE_MS
  const attempt = () => visitProvider(isDue, () => onDevice.removeItem(SIGN_ON))
  repeat(attempt)
  return attempt()
}

/** Replaces the sign-on shortly before it expires. If the provider wants the user, the old one serves until its end. */
export function signOnBeforeExpiry() {
  holdLockDuringCalls()
  const isDue = async (/** @type {SignOn} */ { replaceAt }) => roost.now() >= (replaceAt ?? Infinity) &&
    !await isInCall() && roost.status === 'online' && isQuiet()
  const attempt = () => visitProvider(isDue, signOn => keep(SIGN_ON, JSON.stringify({ ...signOn, replaceAt: null })))
  repeat(attempt)
  attempt()
}

/** @param {() => unknown} attempt */
function repeat(attempt) {
  setInterval(attempt, CHECK_EVERY_MS)
  for (const type of ['online', 'visibilitychange']) addEventListener(type, attempt)
}

/** @param {(signOn: SignOn) => boolean | Promise<boolean>} isDue @param {(signOn: SignOn) => void} noteAttempt */
async function visitProvider(isDue, noteAttempt) {
  const signOn = stored()
  if (!signOn || !await isDue(signOn)) return false
  try {
    // Without a connection, no provider is found.
    const provider = (await admission()).issuers?.find(({ name }) => name === signOn.issuer)
    if (!provider?.login) return false
    const [login] = await Promise.all([beginLogin(provider.name, provider.login.label, 'none'), reach(provider.issuer)])
    // Meanwhile the user may have begun something or been signed out, or another tab may have left for the provider.
    if (!await isDue(signOn) || JSON.stringify(stored()) !== JSON.stringify(signOn) || !prepareToLeave()) return false
    noteAttempt(signOn)
    leaveFor(login)
    return true
  } catch {
    // The next attempt may work, and the sign-in page has the button.
    return false
  }
}

/**
 * Rejects if this browser gets no response from the provider, as outside a company's network. A provider may allow
 * other sites only one of the two kinds of request.
 * @param {string} issuer
 */
async function reach(issuer) {
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`
  const signal = /** @type {any} */ (AbortSignal).timeout(PROVIDER_PATIENCE_MS)
  const ask = (/** @type {RequestMode} */ mode) => fetch(url, { mode, signal, cache: 'no-store', credentials: 'omit' })
  const { status } = await ask('cors').catch(() => ask('no-cors'))
  if (status >= 500) throw new Error('the provider is down')
}

const locks = /** @type {any} */ (navigator).locks

function holdLockDuringCalls() {
  /** @type {(() => void) | null} */
  let release = null
  roost.subscribe(({ call }) => {
    if (call && call.state !== 'ended') {
      if (release) return
      const ended = new Promise(resolve => { release = () => resolve(null) })
      locks?.request(CALL_LOCK, { mode: 'shared' }, () => ended)
    } else {
      release?.()
      release = null
    }
  })
}

/** @returns {Promise<boolean> | undefined} */
const isInCall = () => locks?.request(CALL_LOCK, { ifAvailable: true }, (/** @type {unknown} */ lock) => !lock)
