import { RoostError } from './errors.js'
import { newId } from './ids.js'
import { withProfile } from './people.js'

/**
 * @typedef {import('./wire').UserRecord} UserRecord
 * @typedef {import('./http.js').Http} Http
 * @typedef {{ access_token: string, user_id: string, username?: string, totp_required?: boolean }} Login
 */

const DAY = 86_400
/** The seconds by which this device may be wrong about the cluster's time. */
const CLOCK_ERROR = 5

/** Who is signed in, and as which device: by the application's `getToken`, or by a login that is kept in the store. */
export class Account {
  /** @type {string | null} */
  #token = null
  /** @type {Promise<string | null> | null} */
  #asking = null
  #getToken
  #device
  /** Counts how often somebody has signed in or out. Answers to calls from before that are of no use. */
  era = 0
  /** @type {{ token: string, username?: string } | null} a login that is complete once a second factor is enrolled */
  enrolling = null

  /**
   * @param {import('./write-buffer.js').WriteBuffer} buffer @param {import('../client').RoostOptions} options
   * @param {() => Promise<void>} makeRoom removes all of the user before
   */
  constructor(buffer, { getToken, device }, makeRoom = () => buffer.clear()) {
    this.makeRoom = makeRoom
    this.buffer = buffer
    this.#getToken = getToken
    this.#device = device
  }

  // ---------------------------------------------------------------------------------------------------- tokens

  /**
   * Null where the user has to sign in.
   * @param {{ refused?: string | null }} options a token that was not taken: there must be another by now
   */
  async token({ refused = null } = {}) {
    if (this.#token && this.#token !== refused) return this.#token
    // Several calls that need one at the same moment ask once.
    this.#asking ??= this.#ask().finally(() => { this.#asking = null })
    const token = await this.#asking
    return (this.#token = token === refused ? null : token)
  }

  async #ask() {
    if (this.#getToken) return (await this.#getToken()) ?? null
    const token = await this.buffer.get('account', 'token')
    return token && token !== (await this.buffer.get('account', 'refused')) ? token : null
  }

  /**
   * Keeps the user signed out after a reload. The token itself stays, because the next login shows it.
   * @param {string} token
   */
  async noteRefusal(token) {
    if (this.#getToken || token !== (await this.buffer.get('account', 'token'))) return
    this.#token = null
    this.buffer.put('account', 'refused', token)
    await this.buffer.flush()
  }

  async hasExpired() {
    const [token, offset] = await Promise.all(['token', 'clock'].map(key => this.buffer.get('account', key)))
    return Boolean(token) && claims(token).exp <= (Date.now() + (offset ?? 0)) / 1_000 + CLOCK_ERROR
  }

  /** @param {string} token */
  async keepToken(token) {
    this.#token = token
    this.buffer.put('account', 'token', token)
    await this.buffer.flush()
  }

  /**
   * A call that answers with a token in place of this one, and may end this one at once: whoever is refused meanwhile
   * waits for the answer.
   * @param {(token: string | null) => Promise<{ access_token: string }>} call
   */
  async replaceToken(call) {
    const fresh = call(await this.token()).then(answer => answer.access_token)
    this.#asking = fresh.catch(() => this.#ask()).finally(() => { this.#asking = null })
    await this.keepToken(await fresh)
  }

  /**
   * A token in place of one that will end. Null: there is none yet.
   * @param {Http} http @param {string | null} ending
   */
  async renew(http, ending = this.#token) {
    if (this.#getToken) return this.token({ refused: ending })
    await this.replaceToken(token => http.post('/token', {}, { token }))
    return this.#token
  }

  /**
   * Whoever comes back now and then stays signed in.
   * @param {Http} http
   */
  async renewDaily(http) {
    if (!this.#token || this.#getToken || Date.now() / 1_000 < claims(this.#token).iat + DAY) return
    await this.renew(http).catch(() => {}) // the old one still does
  }

  // ---------------------------------------------------------------------------------------------------- people

  /** @param {Http} http @param {string} username @param {string} password @param {string} [code] */
  login(http, username, password, code) {
    return this.enter(http, '/login', { username, password, code })
  }

  /**
   * Signs in by a call that answers with a token.
   * @param {Http} http @param {string} path @param {Record<string, string | undefined>} credentials
   */
  async enter(http, path, credentials) {
    const device = await this.deviceId()
    this.enrolling = null
    const answer = await http.post(path, {
      ...credentials,
      // It is for this device alone, and ends with it.
      device_id: device,
    }, {
      // The last one, ended or not: with it, others who guess at the password keep nobody from signing in.
      token: await this.buffer.get('account', 'token'),
      // A code works once, so a second node would count it as a wrong one.
      isRepeatable: !credentials.code,
    })
    return this.keepLogin(this.unlessEnrolling({ username: credentials.username, ...answer }))
  }

  /**
   * Throws if the answer's token is only for enrolling a second factor. Such a token is never stored.
   * @param {Login} answer
   */
  unlessEnrolling(answer) {
    if (!answer.totp_required) return answer
    this.enrolling = { token: answer.access_token, username: answer.username }
    throw new RoostError('totp_required', 'this account must enrol a second factor', { status: 403 })
  }

  /** @param {Login} answer */
  async keepLogin({ access_token: token, user_id, username }) {
    const known = await this.buffer.get('account', 'user')
    // What waits to be sent by the same user is kept.
    if (known && known.user_id !== user_id) await this.makeRoom()
    // Whatever was cleared meanwhile: after a reload it has to be the device that the token is for.
    this.buffer.put('account', 'device', this.#device)
    await this.keepToken(token)
    return this.keepUser({ user_id, username, sub: subject(token) })
  }

  /**
   * Whose token it is. What is stored of somebody else is removed.
   * @param {Http} http @param {string} token
   */
  async recognise(http, token) {
    const sub = subject(token)
    const before = await this.buffer.get('account', 'user')
    if (before?.sub === sub) return before
    const user = await http.get('/me')
    if (!this.#getToken && subject((await this.buffer.get('account', 'token')) ?? token) !== sub) {
      this.forget()
      throw new RoostError('unauthorized', 'somebody else has signed in, in another tab')
    }
    const known = await this.buffer.get('account', 'user')
    if (known && known.user_id !== user.user_id) await this.makeRoom()
    return this.keepUser({ ...user, sub })
  }

  /** @param {UserRecord} change @returns {Promise<UserRecord>} */
  async keepUser(change) {
    const user = withProfile(await this.buffer.get('account', 'user'), change)
    this.buffer.put('account', 'user', user)
    await this.buffer.flush()
    return user
  }

  /** Somebody else has signed in, or nobody is signed in any more. */
  forget() {
    this.era++
    this.#token = this.enrolling = null
  }

  // ---------------------------------------------------------------------------------------------------- device

  /** Chosen once: the cluster's memory of what has arrived here hangs on it. */
  async deviceId() {
    this.#device ??= await this.buffer.get('account', 'device')
    if (!this.#device) {
      this.#device = newId()
      this.buffer.put('account', 'device', this.#device)
      await this.buffer.flush()
    }
    return this.#device
  }
}

/**
 * Equal for two tokens only if they are of the same user. A provider may name them in another claim than `sub`.
 * @param {string} token
 */
function subject(token) {
  const all = claims(token)
  return JSON.stringify(all.sub === undefined ? all : [all.iss, all.sub])
}

/**
 * What a token says about itself. Nodes check it, we only read.
 * @param {string} token @returns {Record<string, any>}
 */
function claims(token) {
  const payload = token.split('.')[1] ?? ''
  try {
    // This decodes UTF-8 without `TextDecoder`, which React Native lacks. Its `atob` may insist on the padding.
    const padded = payload.padEnd(Math.ceil(payload.length / 4) * 4, '=')
    return JSON.parse(decodeURIComponent(escape(atob(padded.replace(/-/g, '+').replace(/_/g, '/')))))
  } catch {
    return { sub: token }
  }
}

/** @param {import('./core.js').Core} core @param {string} status @param {() => Promise<unknown>} tellNode */
export async function signOut(core, status, tellNode) {
  const wasConnected = ['connecting', 'online'].includes(status)
  // A call is hung up while a node can still be told.
  for (const hear of core.listeners) hear({ op: 'signingOut' })
  // First, so that nothing arrives when the store is emptied, and `signedOut` does not overtake the node's answer.
  if (wasConnected) core.tabs.ask('stop')
  await tellNode().catch(error => {
    if (wasConnected) core.tabs.ask('start')
    throw error
  })
  await core.logout()
}
