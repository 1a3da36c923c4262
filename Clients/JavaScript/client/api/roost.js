import { signOut } from '../core/account.js'
import { Calling } from './calling.js'
import { Catalog } from '../core/catalog.js'
import { Chat } from './chat.js'
import { Contacts } from './contacts.js'
import { Conversations } from './conversations.js'
import { Core } from '../core/core.js'
import { fieldsOf, forward } from './drafts.js'
import { environment, onDemand } from '../base/environment.js'
import { deletedGroup, isTemporary, nodeTooOld, PAUSED, RoostError } from '../base/errors.js'
import { indexedDBStore } from '../store/indexeddb-store.js'
import { newId } from '../base/ids.js'
import { describeInvite, directory, invitePath, previewGroup, qrCode, reportRefusedInvite } from './invites.js'
import { Live } from './live.js'
import { Memo } from '../base/memo.js'
import { memoryStore } from '../store/memory-store.js'
import { storeName, usableNodes } from '../http/nodes.js'
import { keptPreview, previewLink } from '../state/previews.js'
import { agentTokensOf } from './programs.js'
import { programDevice } from '../core/program-device.js'
import { disablePush, enablePush } from './push.js'
import { Rosters } from '../core/rosters.js'
import { fetchMessages, search, searchPage } from './search.js'
import { secondFactorOf } from './second-factor.js'
import { devices, nameDevice, settings, updateProfile, updateSettings } from './settings.js'
import { State } from '../state/state.js'
import { teamOf } from './team.js'
import { Views } from '../state/views.js'

/** @extends {Live<import('../../client').RoostState>} */
export class Roost extends Live {
  /** @type {Core} */
  #core
  #conversations
  #contacts
  #calling
  /**
   * The open ones.
   * @type {Map<string, Chat>}
   */
  #chats = new Map()
  /** @type {Set<{ changed(): void }>} the open lists of threads, and the groups that are browsed */
  #followers = new Set()
  /** @type {import('../../client').Status} */
  #status = 'idle'
  /** @type {number | null} */
  #retryAt = null
  /** @type {Promise<unknown> | null} in a program, this settles once the code after `connect` has begun to run */
  #starting = null
  #pauseError = new RoostError(PAUSED, 'the user must sign on again', { status: 403, retryable: true })
  #oldNodeError = nodeTooOld()

  /** @param {import('../../client').RoostOptions} [options] */
  constructor(options = {}, world = environment()) {
    super()
    const nodes = usableNodes(options.nodes ?? [globalThis.location?.origin])
    const store = options.store ?? (globalThis.indexedDB ? indexedDBStore(storeName(nodes)) : memoryStore())
    const hasDevice = options.device || options.store || globalThis.indexedDB
    const program = hasDevice ? null : programDevice(world.program, () => this.#isListening())
    this.#core = new Core({ ...options, nodes, store, program }, world, {
      changed: conversation => this.#changed(conversation),
      cleared: () => {
        for (const [id, chat] of this.#chats) {
          if (this.#core.state.timelines.has(id)) continue
          this.#chats.delete(id)
          chat.end()
        }
      },
      restored: () => this.#chats.forEach(chat => chat.loadOlder().catch(() => {})),
      statusChanged: (status, retryAt, reason) => this.#statusChanged(status, retryAt, reason),
      unreachable: () => queueMicrotask(() => this.emit('unreachable')),
      mayHaveChanged: what => queueMicrotask(() => this.emit(what)),
      arrived: async (message, conversation) => {
        if (this.#starting && !this.#isListening()) await this.#starting
        await this.emit('message', message, conversation)
      },
      noticed: (message, conversation) => this.emit('notice', message, conversation),
      pressed: async load => {
        if (this.#starting && !this.#isListening()) await this.#starting
        const press = this.hasListeners('pressed') && await load()
        if (press) await this.emit('pressed', press)
      },
      outdated: (event, what) => queueMicrotask(() => this.emit(event, what)),
    })
    this.#conversations = new Conversations(this.#core)
    this.#contacts = new Contacts(this.#core)
    this.#calling = new Calling(this.#core)
    this.agentTokens = agentTokensOf(this.#core)
    this.totp = secondFactorOf(this.#core)
    this.team = teamOf(this.#core, load => this.#whileOnline(load))
  }

  /** @override @returns {import('../../client').RoostState} */
  snapshot() {
    const { views, state, storageError, isLimited, http } = this.#core
    const pending = [...state.pending.values()].filter(({ error }) => !error).length
    const failed = state.pending.size - pending
    const { call } = this.#calling
    const limited = isLimited && this.#status === 'online'
    const status = this.#status
    const isPaused = http.isPaused && ['offline', 'connecting'].includes(status)
    const error = this.#hasMetOldNode ? this.#oldNodeError : isPaused ? this.#pauseError : null
    return { status, error, limited, me: views.me(), retryAt: this.#retryAt, pending, failed, storageError, call }
  }

  get #hasMetOldNode() { return this.#status === 'idle' && this.#core.isNodeTooOld }

  get status() { return this.getSnapshot().status }
  get error() { return this.getSnapshot().error }
  get me() { return this.getSnapshot().me }
  get hasThreads() { return this.#core.state.hasThreads }
  get retryAt() { return this.getSnapshot().retryAt }
  get pending() { return this.getSnapshot().pending }
  get failed() { return this.getSnapshot().failed }
  get storageError() { return this.getSnapshot().storageError }
  get limited() { return this.getSnapshot().limited }
  get call() { return this.getSnapshot().call }
  get nodes() { return this.#core.nodes.all }

  now() { return this.#core.now() }

  // -------------------------------------------------------------------------------------------------- signing in

  /** @param {string} username @param {string} password @param {import('../../client').InviteOptions} options */
  async register(username, password, { invite, onInviteRefused } = {}) {
    const options = { isRepeatable: false, token: null }
    try {
      const response = await this.#core.http.post('/register', { username, password, invite }, options)
      reportRefusedInvite(response, onInviteRefused)
    } catch (error) {
      // Whether there is an account now may be unknown: signing in tells.
      if (!(error instanceof RoostError) || !error.retryable) throw error
      return this.login(username, password).catch(second => { throw second.code === 'totp_required' ? second : error })
    }
    return this.login(username, password)
  }

  /** @param {string} username @param {string} password @param {{ code?: string }} options */
  async login(username, password, { code } = {}) {
    await this.#core.login(this.#core.account.login(this.#core.http, username, password, code))
    return /** @type {import('../../client').Me} */ (this.me)
  }

  /** @param {Parameters<import('../../client').Roost['finishLogin']>[0]} login */
  async finishLogin({ onInviteRefused, resetCode, ...rest }) {
    const login = { ...rest, reset_code: resetCode }
    await this.#core.login(this.#core.account.enter(this.#core.http, '/login/finish', login, onInviteRefused))
    return /** @type {import('../../client').Me} */ (this.me)
  }

  /** @param {string} code */
  previewReset(code) { return this.#core.http.post('/password-reset/preview', { code }, { token: null }) }

  /** @param {string} code @param {string} password @returns {Promise<string>} */
  async resetPassword(code, password) {
    const options = { isRepeatable: false, token: null }
    return (await this.#core.http.post('/password-reset', { code, password }, options)).username
  }

  /** @param {string} code @param {string} deviceName */
  async claimLinkCode(code, deviceName) {
    const { claimLinkCode } = await this.#whileOnline(onDemand.linking)
    return claimLinkCode(this.#core, { isTemporary, RoostError }, code, deviceName)
  }

  hasExpired() { return this.#core.account.hasExpired() }

  logout({ everywhere = false } = {}) {
    return signOut(this.#core, this.#status, () => this.#core.http.post('/logout', { everywhere }).catch(error => {
      if (!['unreachable', PAUSED].includes(error.code) && error.status !== 401) throw error
    }))
  }

  // -------------------------------------------------------------------------------------------------- connection

  connect() {
    const { account, environment } = this.#core
    const connecting = this.#connect()
    // A program may add its listeners right after this call, and must not lose what was sent since its last run.
    if (account.program) this.#starting = connecting.catch(() => {}).then(() => environment.pause(0))
    return connecting
  }

  #isListening() { return this.hasListeners('message') || this.hasListeners('pressed') }

  async #connect() {
    this.#dropTokenIfStopped()
    await this.#core.open()
    if (['signedOut', 'replaced'].includes(this.#status) || this.#hasMetOldNode) this.#statusChanged('connecting', null)
    await new Promise((resolve, reject) => {
      const look = () => {
        if (this.#conversations.loaded) resolve(null)
        else if (this.#status === 'signedOut') reject(new RoostError('unauthorized', 'nobody is signed in'))
        else if (this.#status === 'replaced') reject(new RoostError('replaced', 'this device is connected elsewhere'))
        else if (this.#hasMetOldNode) reject(this.#oldNodeError)
        else if (!this.#core.isWanted) reject(new RoostError('closed', 'the client was closed'))
        else return
        ends.forEach(end => end())
      }
      // No `change` comes if the status quickly returns to what it was, so `status` is needed too.
      const ends = ['change', 'status', 'closed'].map(event => this.on(event, look))
      ends.push(this.#conversations.on('change', look))
      look()
    })
  }

  #dropTokenIfStopped() {
    if (['idle', 'signedOut', 'replaced'].includes(this.#status)) this.#core.account.dropToken()
  }

  async close() {
    await this.#core.close()
    this.#statusChanged('idle', null)
    this.emit('closed')
  }

  async suspend() {
    this.#core.suspend(true)
    // A message with files reaches the store only after they are described.
    await this.#core.files.describe([])
    if (!this.#core.buffer.error) await this.#core.buffer.flush()
  }

  async resume() {
    this.#dropTokenIfStopped()
    this.#core.suspend(false)
    this.#core.expiry.plan()
    if (['connecting', 'online'].includes(this.#status)) return
    await this.#core.open().catch(error => { if (error.code !== 'unauthorized') throw error })
  }

  retryNow() {
    this.#core.tabs.ask('hurry')
  }

  // ----------------------------------------------------------------------------------------------- conversations

  conversations() {
    return this.#conversations
  }

  async threads({ unread = false } = {}) {
    const { openThreads } = await onDemand.threadList()
    return openThreads(this.#core, unread, this.#followers, { Live, Memo })
  }

  /** @param {string} id */
  async open(id, { history = 50 } = {}) {
    const isKnown = this.#core.state.conversations.has(id)
    if (!isKnown) await this.#core.catalog.fetch(id)
    if (this.#core.state.conversations.get(id)?.deleted) throw deletedGroup()
    const chat = this.#chats.get(id) ?? new Chat(this.#core, id, () => this.#closed(id))
    this.#chats.set(id, chat)
    this.#core.tabs.ask('focus', id)
    if (isKnown) this.#core.rosters.opened(id)
    await chat.open(history)
    return chat
  }

  /** @param {string} id */
  #closed(id) {
    // After a change of user, the chat has been forgotten with everything else.
    if (!this.#chats.delete(id)) return
    this.#core.rosters.everybody.delete(id)
    this.#core.state.timelines.delete(id)
    this.#conversations.changed(id)
    const next = [...this.#chats.keys()].at(-1) ?? null
    this.#core.tabs.ask('focus', next)
    if (next && this.#core.isWanted) this.#core.rosters.opened(next)
  }

  /** @param {string} user @param {{ history?: number }} [options] */
  openDirect(user, options) {
    const isSelf = user === this.me?.id || user === this.me?.username
    return this.#create({ type: isSelf ? 'self' : 'direct', user_ids: isSelf ? [] : [user] }, options)
  }

  /** @param {import('../../client').NewGroup} options */
  createGroup({
    conversationId, name, people, type = 'group', description, visibility, history, slowSeconds, membersAdd,
  }) {
    const setup = { description, visibility, history, slow_seconds: slowSeconds, members_add: membersAdd }
    return this.#create({ id: conversationId ?? newId(), type, name, user_ids: people, ...setup })
  }

  /** @param {Record<string, any>} wanted @param {{ history?: number }} [options] */
  async #create(wanted, options) {
    const { id } = await this.#core.http.post('/conversations', wanted)
    return this.open(id, options)
  }

  /** @param {string} code */
  async previewInvite(code) { return (await this.describeInvite(code)).group }

  /** @param {string} code */
  describeInvite(code) { return describeInvite(this.#core, code) }

  /** @param {string} code @param {{ history?: number }} [options] */
  async acceptInvite(code, options) { return this.open(await this.#core.catalog.join(invitePath(code)), options) }

  /** @param {string} text */
  qrCode(text) { return qrCode(this.#core, text) }

  directory(options = {}) { return directory(this.#core, options) }

  /** @param {string} id */
  previewGroup(id) { return previewGroup(this.#core, id) }

  /** @param {string} id */
  async browse(id, { history = 50 } = {}) {
    const { browse } = await this.#whileOnline(onDemand.browsing)
    return browse(this.#core, id, history, this.#followers, { Catalog, Chat, RoostError, Rosters, State, Views })
  }

  /** @param {string} id @param {{ history?: number }} [options] */
  async join(id, options) { return this.open(await this.#core.catalog.join(`/conversations/${id}`), options) }

  /** @param {import('../../client').Message} message @param {string} id */
  forward(message, id) { return forward(this.#core, message, id) }

  /**
   * @param {string} id @param {import('../../client').Json} content
   * @param {import('../../client').ScheduleOptions} options
   */
  async schedule(id, content, options) { return (await this.#scheduling()).create(id, { ...options, content }) }

  async scheduled() { return (await this.#scheduling()).list() }

  /** @param {import('../../client').ScheduledMessage} item @param {import('../../client').ScheduleChange} change */
  async reschedule(item, change = {}) { return (await this.#scheduling()).update(item, change) }

  /** @param {{ conversationId: string, id: string }} item */
  async unschedule(item) { await (await this.#scheduling()).delete(item) }

  async #scheduling() {
    const { Scheduling } = await this.#whileOnline(onDemand.scheduling)
    return new Scheduling(this.#core, { fieldsOf, keptPreview, newId, RoostError })
  }

  /**
   * Loads a module, but not without a connection, because a browser remembers an import that has failed.
   * @template Module
   * @param {() => Promise<Module>} load
   */
  #whileOnline(load) {
    const { isOffline, isPaused } = this.#core.http
    if (isOffline && !isPaused) throw new RoostError('unreachable', 'there is no connection', { retryable: true })
    return load()
  }

  /** @param {string} id @param {number[]} seqs */
  fetchMessages(id, seqs) { return fetchMessages(this.#core, id, seqs) }

  /** @param {string} text @param {import('../../client').SearchOptions} options */
  search(text, options = {}) { return search(this.#core, text, options) }

  /** @param {string} text @param {import('../../client').SearchOptions} options */
  searchPage(text, options = {}) { return searchPage(this.#core, text, options) }

  /** @param {string} url @param {{ signal?: AbortSignal }} [options] */
  previewLink(url, options) { return previewLink(this.#core, url, options) }

  /** @param {import('../../client').Attachment | import('../../client').LinkPreview} attachment */
  fileURL(attachment, { fresh = false } = {}) { return this.#core.files.url(attachment, fresh) }

  /** @param {string | null} avatar */
  avatarURL(avatar, { fresh = false } = {}) { return this.#core.files.avatarURL(avatar, fresh) }

  // ------------------------------------------------------------------------------------------------------ people

  /** @param {string} name @param {{ limit?: number }} [options] */
  findPeople(name, options) { return this.#contacts.find(name, options) }

  /** @param {{ cursor?: string | null, limit?: number }} [options] */
  listPeople(options) { return this.#contacts.list(options) }

  /** @param {string} id @param {(person: import('./contacts.js').Watched) => void} listener */
  watchPerson(id, listener) { return this.#contacts.watch(id, listener) }

  /** @param {string} userId */
  async startCall(userId, { video = false } = {}) { await (await this.#calling.load()).start(userId, video) }

  /** @param {string} userId */
  block(userId) { return this.#contacts.block(userId) }

  /** @param {string} userId */
  unblock(userId) { return this.#contacts.unblock(userId) }

  blocked() { return this.#contacts.blocked() }

  /** @param {import('../../client').Message} message @param {string} reason */
  async report({ conversationId, seq }, reason = '') {
    await this.#core.http.post('/reports', { conversation_id: conversationId, seq, reason })
  }

  // ------------------------------------------------------------------------------------------------- the account

  /** @param {import('../../client').ProfileChange} profile */
  async updateProfile(profile) {
    await updateProfile(this.#core, profile)
    return /** @type {import('../../client').Me} */ (this.me)
  }

  /** @param {string} old @param {string} fresh */
  async changePassword(old, fresh) {
    const { account, http } = this.#core
    await account.replaceToken(async token => {
      const answer = await http.put('/me/password', { old, new: fresh }, { token, isRepeatable: false })
      return account.unlessEnrolling({ username: this.me?.username, ...answer })
    })
  }

  settings() { return settings(this.#core) }

  /** @param {Partial<import('../../client').Settings>} change */
  updateSettings(change) { return updateSettings(this.#core, change) }

  /** @param {import('../../client').PushAddress} address @param {{ clear?: boolean }} [options] */
  enablePush(address, options) { return enablePush(this.#core, address, options) }
  disablePush() { return disablePush(this.#core) }

  devices() { return devices(this.#core) }

  /** @param {string} name */
  nameDevice(name) { return nameDevice(this.#core, name) }

  /** @param {string} deviceId */
  async removeDevice(deviceId, { linked = false } = {}) {
    await this.#core.http.delete(`/devices/${deviceId}${linked ? '?linked=true' : ''}`)
  }

  async createLinkCode() {
    const { createLinkCode } = await this.#whileOnline(onDemand.linking)
    return createLinkCode(this.#core, { isTemporary, RoostError })
  }

  /** @param {string} [password] @param {{ messages?: 'keep' | 'remove', code?: string }} options */
  deleteAccount(password, { messages = 'keep', code } = {}) {
    return signOut(this.#core, this.#status, () =>
      this.#core.http.call('DELETE', '/me', { password, messages, code }, { isRepeatable: !code }))
  }

  // ----------------------------------------------------------------------------------------------- what happened

  /** @param {string} [conversation] */
  #changed(conversation) {
    for (const [id, chat] of this.#chats) if (!conversation || conversation === id) chat.changed()
    this.#conversations.changed(conversation)
    for (const live of [...this.#followers, this.#contacts]) live.changed()
    this.changed()
  }

  /**
   * @param {import('../../client').Status} status @param {number | null} retryAt
   * @param {import('../../client').AccountEnd} [reason]
   */
  #statusChanged(status, retryAt, reason) {
    const isOther = status !== this.#status
    this.#status = status
    this.#retryAt = retryAt
    this.changed()
    // With stored chats, `connect` has resolved already and cannot report the error.
    const isUnreported = isOther && this.#hasMetOldNode && this.#conversations.loaded
    if (isUnreported) console.error('Roost:', this.#oldNodeError.message)
    if (isOther) this.emit('status', status)
    if ((isOther || reason) && status === 'signedOut') this.emit('signedOut', reason)
  }
}
