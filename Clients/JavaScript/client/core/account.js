import { environment } from '../base/environment.js'
import { RoostError } from '../base/errors.js'
import { newId } from '../base/ids.js'
import { reportRefusedInvite } from '../api/invites.js'
import { withProfile } from './people.js'

/**
 * @typedef {import('../base/wire').UserRecord} UserRecord
 * @typedef {import('../http/http.js').Http} Http
 * @typedef {import('./program-device.js').ProgramDevice} ProgramDevice
 * @typedef {import('../../client').RoostOptions & { program?: ProgramDevice | null }} AccountOptions
 * @typedef {{ access_token: string, user_id: string, username?: string, totp_required?: boolean }} Login
 */

const DAY = 86_400
/** The seconds by which this device may be wrong about the cluster's time. */
const CLOCK_ERROR = 5
/** A call of `getToken` that has not settled after so many milliseconds counts as failed. */
const GET_TOKEN_WITHIN = 30_000
/** A tab that has not replaced the token after so many milliseconds was probably closed. */
const REPLACE_WITHIN = 30_000
const REPLACE_POLL_INTERVAL = 100

/** Who is signed in, and as which device: by the application's `getToken`, or by a login that is kept in the store. */
export class Account {
  /** @type {string | null} */
  #token = null
  /** @type {Promise<string | null> | null} */
  #asking = null
  /** Rejects the call of `getToken` that is under way. */
  #stopAsking = () => {}
  #getToken
  #device
  #timers
  /** Counts how often somebody has signed in or out. Answers to calls from before that are of no use. */
  era = 0
  /** @type {{ token: string, username?: string } | null} a login that is complete once a second factor is enrolled */
  enrolling = null

  /**
   * @param {import('../store/write-buffer.js').WriteBuffer} buffer @param {AccountOptions} options
   * @param {() => Promise<void>} makeRoom removes all of the user before
   * @param {Pick<import('../base/environment.js').Environment, 'setTimer' | 'clearTimer' | 'pause' | 'date'>} timers
   */
  constructor(buffer, { getToken, device, program = null }, makeRoom = () => buffer.clear(), timers = environment()) {
    this.#timers = timers
    this.makeRoom = makeRoom
    this.buffer = buffer
    this.#getToken = getToken
    this.#device = device
    /** It stands in for a stored device, in a program that has neither `device` nor `store`. */
    this.program = program
    /** The application or the program has chosen the device, so it may have had sessions before the store began. */
    this.isDeviceGiven = Boolean(device || program)
  }

  // ---------------------------------------------------------------------------------------------------- tokens

  /**
   * Null where the user has to sign in.
   * @param {{ refused?: string | null }} options a token that was not taken: there must be another by now
   */
  async token({ refused = null } = {}) {
    if (this.#token && this.#token !== refused) return this.#token
    // Several calls that need one at the same moment ask once.
    const token = await (this.#asking ?? this.#share(this.#ask()))
    return (this.#token = token === refused ? null : token)
  }

  /** @param {Promise<string | null>} answer which all who need a token wait for, until it has settled */
  #share(answer) {
    /** @type {Promise<string | null>} */
    const asking = answer.finally(() => { if (this.#asking === asking) this.#asking = null })
    return (this.#asking = asking)
  }

  async #ask() {
    if (this.#getToken) {
      const given = (await this.#askApplication(this.#getToken)) ?? null
      this.#hideOtherUser(given)
      return given
    }
    const token = await this.buffer.get('account', 'token')
    return token && token !== (await this.buffer.get('account', 'refused')) ? token : null
  }

  /**
   * Marks the store as `hidden` if the application does not name its user. Such a store is shown only with a token.
   * @param {string | null} token
   */
  async #hideOtherUser(token) {
    const buffer = this.buffer.forThisUser()
    const user = await buffer.get('account', 'user')
    if (!user || (token && isTokenOf(user, String(token)))) return
    buffer.put('account', 'hidden', true)
    await buffer.flush()
  }

  /**
   * @param {NonNullable<import('../../client').RoostOptions['getToken']>} getToken
   * @returns {Promise<string | null>}
   */
  #askApplication(getToken) {
    const { setTimer, clearTimer } = this.#timers
    return new Promise((resolve, reject) => {
      const answer = Promise.resolve(getToken())
      const giveUp = () => reject(new RoostError('unreachable', 'getToken has not answered', { retryable: true }))
      const timer = setTimer(giveUp, GET_TOKEN_WITHIN)
      this.#stopAsking = () => {
        clearTimer(timer)
        reject(new RoostError('closed', 'the client was closed'))
      }
      answer.then(resolve, reject).finally(() => clearTimer(timer))
    })
  }

  /** The next token is asked for anew, because another user may have signed in to the application by then. */
  dropToken() {
    this.#token = null
  }

  /** Drops the token, and also the one that `getToken` has yet to return. */
  close() {
    this.program?.release()
    this.#stopAsking()
    if (this.#getToken) this.#asking = null
    this.dropToken()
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

  /** Who is signed in on this device, in any tab, with a token that no node has refused. */
  async storedLogin() {
    const keys = ['token', 'refused', 'user']
    const [token, refused, user] = await Promise.all(keys.map(key => this.buffer.get('account', key)))
    return token && token !== refused && user ? { token, username: user.username } : null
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
   * waits for the answer. Other tabs learn of the call from the store.
   * @param {(token: string | null) => Promise<{ access_token: string }>} call
   */
  async replaceToken(call) {
    const old = await this.token()
    this.buffer.put('account', 'replacing', this.#timers.date())
    const fresh = this.buffer.flush().then(() => call(old)).then(answer => answer.access_token)
    this.#share(fresh.catch(() => this.#ask())).catch(() => {})
    try {
      await this.keepToken(await fresh)
    } finally {
      this.buffer.put('account', 'replacing', null)
      await this.buffer.flush()
    }
  }

  /**
   * Whether this is the stored user's token, and the device has no newer one. It waits for one that is on its way.
   * @param {string} token
   */
  async isLatest(token) {
    const { date, pause } = this.#timers
    const get = (/** @type {string} */ key) => this.buffer.get('account', key)
    while (Math.abs(await get('replacing') - date()) < REPLACE_WITHIN) await pause(REPLACE_POLL_INTERVAL)
    if (this.enrolling) return false
    if (!this.#getToken) return token === await get('token')
    return isTokenOf(await get('user'), token) && token === (this.#token ?? token)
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
   * @param {import('../../client').InviteOptions['onInviteRefused']} [onInviteRefused]
   */
  async enter(http, path, credentials, onInviteRefused) {
    // A program's device may change while it runs, so its token names none.
    const device = this.program ? undefined : await this.deviceId()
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
    reportRefusedInvite(answer, onInviteRefused)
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
   * @param {Http} http @param {string} token @returns {Promise<UserRecord>}
   */
  async recognise(http, token, mayAskAgain = true) {
    const sub = subject(token)
    const era = this.era
    const before = await this.buffer.get('account', 'user')
    if (before?.sub === sub) return before
    let user
    try {
      user = await http.get('/me', {}, { token })
    } catch (error) {
      const isRefused = error instanceof RoostError && error.status === 401
      const next = isRefused && mayAskAgain && await this.token({ refused: token })
      if (!next) throw error
      return this.recognise(http, next, false)
    }
    if (era !== this.era) throw new RoostError('closed', 'the user has signed out')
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
    if (this.program) return this.program.id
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
 * Whether a token is known to be of this user, without asking a node.
 * @param {UserRecord | null} user @param {string} token
 */
export const isTokenOf = (user, token) => user?.sub === subject(token)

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
