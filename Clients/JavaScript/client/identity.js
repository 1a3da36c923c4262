import { isTokenOf } from './account.js'
import { checkToken } from './causes.js'
import { RoostError } from './errors.js'

/**
 * Keeps the token, the store and what a tab shows with one user. The application may hand out another user's token at
 * any time, so no token is used before it is known whose it is.
 */
export class Identity {
  #core
  /** @type {{ token: string, user: Promise<import('./wire').UserRecord> } | null} the check that is under way */
  #checking = null
  /** @type {Promise<void> | null} */
  #erasing = null

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  get era() {
    return this.#core.account.era
  }

  /**
   * Returns the token for a request. It rejects if the request was made for another user than the token's.
   * @param {{ refused?: string | null }} [options]
   */
  async token(options) {
    const { account, state } = this.#core
    const shown = state.me
    const token = await account.token(options)
    // A request works with a line break behind its token, because `fetch` removes that.
    if (token) checkToken(token.trimEnd?.() ?? token)
    if (token && !isTokenOf(state.user, token)) await this.adopt(token)
    if (shown && shown !== state.me) throw new RoostError('closed', 'the user has signed out')
    return token
  }

  /**
   * Makes the token's user the one who is stored and shown. Everything of another user is removed first.
   * @param {string} token @returns {Promise<import('./wire').UserRecord>}
   */
  async adopt(token) {
    const core = this.#core
    const wasJoined = core.tabs.isJoined
    await this.#erasing
    const stored = await core.buffer.get('account', 'user')
    const user = isTokenOf(stored, token) ? stored : await this.#recognise(token)
    // Another tab may have given the store to this user while this tab was closed.
    if (core.state.me && core.state.me !== user.user_id) core.forgetShown()
    // If this user is shown already, their profile may be newer than what was just read from the store.
    if (core.state.user && core.state.me === user.user_id) core.state.user.sub = user.sub
    else core.apply([{ op: 'me', user }])
    // A change of user has ended the connection, and the new user gets their own.
    if (wasJoined && core.isWanted && !core.tabs.isJoined) core.join()
    return user
  }

  /**
   * Asks a node once for all who need it at the same time, so that the store is emptied only once.
   * @param {string} token
   */
  #recognise(token) {
    if (this.#checking?.token === token) return this.#checking.user
    const { account, http } = this.#core
    const user = account.recognise(http, token).finally(() => {
      if (this.#checking?.token === token) this.#checking = null
    })
    this.#checking = { token, user }
    return user
  }

  /**
   * A node has said that the token's account is disabled or deleted. If it is the user's, nothing of it is kept.
   * @param {string} token @param {import('../client').AccountEnd} reason
   */
  async accountEnded(token, reason) {
    if (isTokenOf(this.#core.state.user, token)) this.erase(reason)
    await this.#erasing
  }

  /** The account may have been disabled since its stored token ended, and only that token can find this out. */
  async askAfterAccount() {
    const { buffer, http } = this.#core
    const token = await buffer.get('account', 'refused')
    const isStored = async () => token === (await buffer.get('account', 'token'))
    if (!token || !await isStored()) return
    const reason = await http.get('/me', {}, { token }).then(() => undefined, error => error.reason)
    // Somebody may have signed in meanwhile.
    if (reason && await isStored()) this.erase(reason)
  }

  /** @param {import('../client').AccountEnd} reason */
  erase(reason) {
    // A store that fails is emptied as soon as it works again, and `storageError` says so meanwhile.
    this.#erasing ??= this.#core.eraseAccount(reason).catch(() => {}).finally(() => { this.#erasing = null })
  }
}
