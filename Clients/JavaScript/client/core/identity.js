import { isTokenOf } from './account.js'
import { checkToken } from '../http/causes.js'
import { RoostError } from '../base/errors.js'
import { removeCopies } from '../store/records.js'

/**
 * Keeps the token, the store and what a tab shows with one user. The application may hand out another user's token at
 * any time, so no token is used before it is known whose it is.
 */
export class Identity {
  #core
  /** @type {{ token: string, user: Promise<import('../base/wire').UserRecord> } | null} the check that is under way */
  #checking = null
  /** @type {Promise<void> | null} */
  #erasing = null
  /** @type {Promise<void> | null} the removal of the copies of a revoked token, while it is under way */
  #revoking = null
  /** The copies of a revoked token were removed, and no session or login has begun since. */
  isRevoked = false

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  get era() {
    return this.#core.account.era
  }

  get userId() {
    return this.#core.state.me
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
   * @param {string} token @returns {Promise<import('../base/wire').UserRecord>}
   */
  async adopt(token) {
    const core = this.#core
    const wasJoined = core.tabs.isJoined
    await this.#erasing
    await this.#revoking
    const stored = await core.buffer.get('account', 'user')
    const user = isTokenOf(stored, token) ? stored : await this.#recognise(token)
    if (await core.buffer.get('account', 'hidden')) {
      core.buffer.put('account', 'hidden', null)
      core.buffer.flush()
    }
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
   * A node has said why a token has ended, so what it has opened is removed. Resolves with whether the session was
   * ended for that, which it is not for another user's token or for one that this device has replaced.
   * @param {string} token @param {import('../../client').AccountEnd} reason
   */
  async ended(token, reason) {
    const { account, state, tabs } = this.#core
    const isOfAccount = reason === 'disabled' || reason === 'deleted'
    const isOwn = isOfAccount ? isTokenOf(state.user, token) : await account.isLatest(token)
    if (this.#erasing) return this.#erasing.then(() => true)
    if (!isOwn) return false
    if (reason !== 'revoked') this.#erase(reason)
    // Only the leading tab can stop what is being stored.
    else if (tabs.isJoined && !tabs.isLeader) tabs.ask('revoked', token)
    // The session counts the refusals of further tokens, so that it ends.
    else if (this.isRevoked && !this.#revoking) return false
    else this.#revoking ??= this.#revoke(token).finally(() => { this.#revoking = null })
    await (this.#erasing ?? this.#revoking)
    return true
  }

  /**
   * Removes the user's copies, and keeps what waits to be sent. The session begins again if there is another token.
   * @param {string} token
   */
  async #revoke(token) {
    const core = this.#core
    const { account, state, tabs } = core
    tabs.ask('stop', 'connecting')
    const before = core.buffer.forThisUser()
    await account.noteRefusal(token)
    const { user_id, username, sub } = await before.get('account', 'user') ?? {}
    // This saves the unsent messages, because `cleared` drops what is not written yet.
    await before.flush()
    if (!before.isCurrent()) return
    const user = { user_id, username, sub }
    core.tell([{ op: 'cleared', next: user_id }, ...(state.me ? [{ op: 'me', user }] : [])])
    this.isRevoked = true
    const buffer = core.buffer.forThisUser()
    const conversations = await buffer.range('conversations', '', '~')
    await removeCopies(buffer, ['messages', 'conversations', 'people'], user)
    for (const [id, { last_seq }] of conversations) buffer.put('heard', `${id}/emptied`, last_seq)
    buffer.put('account', 'hidden', true)
    await buffer.flush()
    if (!buffer.isCurrent()) return
    if (tabs.isJoined) tabs.ask('start')
    else if (!await account.token({ refused: token }).catch(() => true)) {
      core.apply([{ op: 'status', status: 'signedOut', retryAt: null, reason: 'revoked' }])
    }
  }

  /** More may have ended since the stored token was refused, and only that token can find this out. */
  async askAfterAccount() {
    const { buffer, http } = this.#core
    const token = await buffer.get('account', 'refused')
    const isStored = async () => token === (await buffer.get('account', 'token'))
    if (!token || !await isStored()) return
    const reason = await http.get('/me', {}, { token }).then(() => undefined, error => error.reason)
    // Somebody may have signed in meanwhile.
    if (!reason || !await isStored()) return
    if (reason !== 'revoked') this.#erase(reason)
    else if (!await buffer.get('account', 'hidden')) await this.ended(token, reason)
  }

  /** @param {import('../../client').AccountEnd} reason */
  #erase(reason) {
    // A store that fails is emptied as soon as it works again, and `storageError` says so meanwhile.
    this.#erasing ??= this.#core.eraseAccount(reason).catch(() => {}).finally(() => { this.#erasing = null })
  }
}
