import { Account } from './account.js'
import { Blocks, isOwnProfile } from './blocks.js'
import { Catalog } from './catalog.js'
import { checkToken } from '../http/causes.js'
import { Clock } from '../base/clock.js'
import { inBackground } from '../base/environment.js'
import { isTemporary, RoostError } from '../base/errors.js'
import { Expiry } from './expiry.js'
import { Files } from './files.js'
import { HandedOut } from './handed-out.js'
import { Http } from '../http/http.js'
import { Identity } from './identity.js'
import { Leader } from './leader.js'
import { Listing } from './listing.js'
import { Nodes } from '../http/nodes.js'
import { Notices } from './notices.js'
import { Operations } from './operations.js'
import { People } from './people.js'
import { restore } from '../store/records.js'
import { Rosters } from './rosters.js'
import { State } from '../state/state.js'
import { Tabs } from './tabs.js'
import { Views } from '../state/views.js'
import { WriteBuffer } from '../store/write-buffer.js'

/**
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../../client').AccountEnd} AccountEnd
 * @typedef {import('../../client').Conversation} Conversation
 * @typedef {import('../../client').Message} Message
 *
 * @typedef {object} Owner
 * @property {(conversation?: string) => void} changed something in this conversation, or anywhere
 * @property {() => void} cleared somebody signs in or out
 * @property {() => void} restored the cluster has gone back in time
 * @property {(status: import('../../client').Status, retryAt: number | null, reason?: AccountEnd) => void}
 *   statusChanged
 * @property {(what: 'team' | 'settings') => void} mayHaveChanged the application has to load it again if it shows it
 * @property {() => void} unreachable a request has not reached a node
 * @property {(message: Message, conversation: Conversation) => Promise<void>} arrived
 * @property {(message: Message, conversation: Conversation) => void} noticed
 * @property {(load: () => Promise<import('../../client').Press | null>) => Promise<void>} pressed
 * @property {(event: 'gone' | 'edited' | 'pinned', what: object) => void} outdated copies that the application may hold
 */

/** Those who type are forgotten after this time without news. */
const TYPING_LASTS = 8_000
/** With `isForGood`, the outbox has gone too. */
const EMPTIED = { op: 'cleared', isForGood: true }
/** @param {AccountEnd} [reason] */
const signedOut = reason => [EMPTIED, { op: 'status', status: 'signedOut', retryAt: null, reason }]
/** People whose lookup has failed for the moment are asked for again after this time. */
const LOOK_UP_AGAIN_AFTER = 2_000

/** What is behind the public objects of a tab, put together. */
export class Core {
  /** @type {Map<string, any>} */
  #typingTimers = new Map()
  #ignoreReturns = () => {}
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #lookupTimer = undefined
  /** Counts the calls of `close`, so that an `open` which was begun before one ends there. */
  #closes = 0
  /** @type {import('../../client').RoostError | null} */
  #leadersStorageError = null
  /** Nobody has closed it meanwhile. */
  isWanted = false
  isSuspended = false
  maxFrame = Infinity
  /** The session is at a node that reaches no majority of its cluster. */
  isLimited = false
  /** The connection has stopped because the node is older than version 1.5. */
  isNodeTooOld = false
  /** @type {Set<(frame: Frame) => void>} the answers that this tab is streaming, and its open threads */
  listeners = new Set()

  /**
   * @param {import('./account.js').AccountOptions & { nodes: string[], store: import('../../client').Store }} options
   * @param {import('../base/environment.js').Environment} environment @param {Owner} owner
   */
  constructor(options, environment, owner) {
    this.environment = environment
    this.start = options.start ?? 'now'
    this.isLean = options.lean ?? false
    this.backlog = options.backlog === Infinity ? undefined : options.backlog
    if (!Number.isSafeInteger(this.backlog ?? 0) || Number(this.backlog) < 0) {
      throw new RoostError('invalid_field', 'backlog must be a whole number of events, 0 or more')
    }
    this.owner = owner
    this.buffer = new WriteBuffer(options.store, environment, () => {
      if (this.tabs.isLeader) this.tabs.ask('greet')
      owner.changed()
    })
    this.account = new Account(this.buffer, options, () => this.#makeRoom(), environment)
    this.identity = new Identity(this)
    this.nodes = new Nodes(options.nodes, environment.random)
    this.http = new Http(this.nodes, this.identity, environment, () => this.owner.unreachable())
    this.clock = new Clock(this)
    /** @type {State} */
    this.state = new State(this.clock.date, gone => this.handedOut.gone(gone), edit => this.handedOut.edited(edit),
      pinned => owner.outdated('pinned', pinned))
    this.handedOut = new HandedOut(this)
    this.state.hasEvents = options.events ?? false
    this.state.hasThreads = options.threads ?? false
    this.people = new People(ids => this.#findPeople(ids), () => owner.changed(), user => this.#keepPerson(user))
    this.views = new Views(this.state, this.people, () => this.now())
    this.catalog = new Catalog(this)
    this.listing = new Listing(this)
    this.rosters = new Rosters(this)
    this.blocks = new Blocks(this)
    this.notices = new Notices(this, options.notices ?? false)
    this.expiry = new Expiry(this)
    this.operations = new Operations(this)
    this.files = new Files(this)
    this.tabs = new Tabs(options.store.name, environment)
  }

  /** The cluster's time, in milliseconds since 1970. */
  now() {
    return Math.round(this.state.now * 1_000)
  }

  /** How often the client was closed. A wait that began before the last time has to end. */
  get closes() {
    return this.#closes
  }

  get storageError() {
    return this.buffer.error ?? (this.tabs.isLeader ? null : this.#leadersStorageError ?? null)
  }

  /** Shows what is stored on this device, then connects. */
  async open() {
    const closes = this.#closes
    const checkOpen = () => { if (closes !== this.#closes) throw new RoostError('closed', 'the client was closed') }
    this.isWanted = true
    if (this.isSuspended) this.suspend(false)
    // The node that served the page may be the one that is down.
    this.nodes.learn((await this.buffer.get('account', 'nodes')) ?? [])
    checkOpen()
    // Without a connection there may be no token now: what is stored is shown all the same.
    const token = await this.account.token().catch(() => undefined)
    if (token === null) {
      this.identity.askAfterAccount().catch(() => {})
      throw new RoostError('unauthorized', 'nobody is signed in')
    }
    checkOpen()
    try {
      if (token) checkToken(token)
      if (token) await this.identity.adopt(token)
      else if (await this.buffer.get('account', 'hidden')) {
        throw new RoostError('unreachable', 'getToken has failed, so the user is unknown', { retryable: true })
      }
    } catch (error) {
      // Nobody has said who the user is, so it may be another one than what is shown.
      if (this.state.me && !this.tabs.isJoined) this.forgetShown()
      throw error
    }
    const lastUser = !token && await this.buffer.get('account', 'user')
    if (lastUser && !this.state.me) this.apply([{ op: 'me', user: lastUser }])
    await restore(this)
    checkOpen()
    await this.join()
  }

  /** Leads, or follows the tab that does. */
  join() {
    if (this.tabs.isJoined) return this.tabs.wake()
    this.#ignoreReturns = this.environment.onReturn(() => {
      this.expiry.plan()
      this.tabs.ask('hurry')
    })
    this.tabs.join({
      lead: () => new Leader(this),
      onFrames: frames => this.#hear(frames),
      onNewLeader: () => this.operations.askAgain(),
      onEvicted: reason => this.#evicted(reason),
    })
    this.clock.watch()
  }

  #leave() {
    this.#ignoreReturns()
    this.tabs.leave()
    this.http.isOffline = false
    this.isNodeTooOld = false
  }

  /** Ends this tab's part in the connection, and empties its memory. The store stays as it is. */
  forgetShown() {
    this.#leave()
    this.apply([EMPTIED])
  }

  /** @param {boolean} isSuspended */
  suspend(isSuspended) {
    this.isSuspended = isSuspended
    this.tabs.ask('suspend', isSuspended)
  }

  async close() {
    this.isWanted = false
    this.#closes++
    this.account.close()
    for (const hear of this.listeners) hear({ op: 'closed' })
    this.expiry.plan()
    this.#leave()
    if (!this.buffer.error) await this.buffer.flush()
  }

  // -------------------------------------------------------------------------------------------------- signing in

  /** @param {Promise<import('../base/wire').UserRecord>} entering a login of `account` */
  async login(entering) {
    const user = await entering
    this.tabs.ask('stop')
    this.tell([{ op: 'cleared', next: user.user_id }, { op: 'me', user }])
  }

  async logout() {
    this.tabs.ask('stop')
    try {
      await this.buffer.clear()
    } finally {
      this.tell(signedOut())
    }
  }

  /** @param {AccountEnd} reason */
  async eraseAccount(reason) {
    try {
      await this.#makeRoom(reason)
    } finally {
      this.apply(signedOut(reason))
    }
  }

  /**
   * Empties the store of the user before. Their tabs may write to it until they have left, so it is done twice.
   * @param {AccountEnd} [reason] which the other tabs are told
   */
  async #makeRoom(reason) {
    const evicted = this.tabs.evict(reason)
    this.forgetShown()
    await Promise.all([this.buffer.clear(), evicted])
    await this.buffer.clear()
  }

  /**
   * Another tab has signed in somebody else, or has learnt that the account has ended.
   * @param {AccountEnd} [reason]
   */
  #evicted(reason) {
    this.#leave()
    this.apply(signedOut(reason))
  }

  // ----------------------------------------------------------------------------------------------- what happened

  /** @param {Frame[]} frames of another tab */
  #hear(frames) {
    const { user } = this.state
    const isOfAnother = frames.some(frame => frame.op === 'me' && user && frame.user.user_id !== user.user_id)
    if (isOfAnother && frames[0].op !== 'cleared') this.#evicted()
    else this.apply(frames)
  }

  /** @param {Frame[]} frames what happened, to show in this tab */
  apply(frames) {
    for (const frame of frames) {
      this.#prepare(frame)
      const conversation = this.state.receive(frame)
      if (conversation) this.expiry.watch(conversation)
      for (const hear of this.listeners) hear(frame)
      this.rosters.hear(frame)
      this.handedOut.hear(frame)
      if (frame.op === 'welcome') this.maxFrame = frame.max_frame ?? Infinity
      if (frame.op === 'clock') this.expiry.plan()
      if (frame.op === 'cleared') this.owner.cleared()
      if (frame.op === 'restored') this.owner.restored()
      if (frame.op === 'team' || frame.op === 'welcome') this.owner.mayHaveChanged('team')
      if (isOwnProfile(frame, this.state.me) || frame.op === 'welcome') this.owner.mayHaveChanged('settings')
      if (frame.op === 'typing') this.#forgetTyping(frame.conversation_id)
      if (frame.op === 'answered') this.operations.answered(frame)
      if (frame.answer && this.tabs.isLeader) this.catalog.accepted(frame)
      this.owner.changed(conversation)
    }
  }

  /**
   * What a frame means beside the state, which does not have it yet.
   * @param {Frame} frame
   */
  #prepare(frame) {
    switch (frame.op) {
      case 'cleared':
        this.buffer.abandon()
        this.identity.isRevoked = false
        for (const part of [this.account, this.people, this.files, this.notices]) part.forget()
        return frame.isForGood && this.operations.forgetAll()
      case 'welcome':
        this.identity.isRevoked = false
        return this.nodes.learn(frame.nodes ?? [])
      case 'me': case 'user': return this.people.learn(frame.user)
      case 'conversation':
        if (this.tabs.isLeader) this.catalog.complete(frame)
        if (!frame.isStored) for (const member of frame.conversation.members ?? []) this.people.learn(member)
        return
      case 'clock': return this.clock.reset()
      case 'restored':
        // A restore takes profiles back, and with them their revisions.
        this.people.forget()
        if (this.state.user) this.people.learn({ ...this.state.user, revision: 0 })
        return this.operations.restored()
      case 'expired': return this.files.forget()
      case 'presence': return frame.status !== 'online' && this.#checkOn(frame.user_id)
      case 'storage':
        this.#leadersStorageError = frame.code &&
          new RoostError(frame.code, frame.detail, { retryable: frame.retryable })
        return
      case 'status':
        // Addresses of files name a node, which may be the one that was lost.
        this.files.forget()
        this.http.isOffline = frame.status === 'offline'
        this.http.isPaused = Boolean(frame.isPaused)
        this.isLimited = Boolean(frame.limited)
        this.isNodeTooOld = Boolean(frame.isNodeTooOld)
        if (frame.status === 'online') this.people.retry()
        // Another tab may have resumed the connection.
        if (frame.status === 'online') this.isSuspended = false
        this.owner.statusChanged(frame.status, frame.retryAt, frame.reason)
    }
  }

  /** @param {Frame[]} frames to show in all tabs */
  tell(frames) {
    this.apply(frames)
    this.tabs.publish(frames)
  }

  /**
   * As `tell`, and it is kept: what a node has answered by HTTP, or the user has set.
   * @param {Frame[]} frames
   */
  learn(frames) {
    this.tell(frames)
    return this.tabs.ask('keep', frames)
  }

  /** @param {string} conversation */
  #forgetTyping(conversation) {
    this.environment.clearTimer(this.#typingTimers.get(conversation))
    this.#typingTimers.set(conversation, inBackground(this.environment.setTimer(() => {
      this.#typingTimers.delete(conversation)
      this.state.typing.delete(conversation)
      this.owner.changed(conversation)
    }, TYPING_LASTS)))
  }

  // ------------------------------------------------------------------------------------------------------ people

  /**
   * Deleting an account looks like going offline. Only the peer of an open chat is worth a call to find out.
   * @param {string} user
   */
  #checkOn(user) {
    const peers = [...this.state.timelines.keys()].map(id => this.views.conversation(id)?.peer)
    if (peers.some(peer => peer?.id === user && peer.online)) this.people.refresh(user)
  }

  /**
   * Those whom no conversation names, such as former members.
   * @param {string[]} ids
   */
  async #findPeople(ids) {
    /** @type {import('./people.js').Told[]} */
    const found = await this.http.get('/users', { ids: ids.join() }).catch(error => {
      if (isTemporary(error)) this.#lookUpLater()
      throw error
    })
    this.tabs.publish(found.map(user => ({ op: 'user', user, isAnswer: true })))
    return found
  }

  #lookUpLater() {
    this.environment.clearTimer(this.#lookupTimer)
    this.#lookupTimer = inBackground(this.environment.setTimer(() => {
      if (this.isWanted && !this.http.isOffline) this.people.retry()
    }, LOOK_UP_AGAIN_AFTER))
  }

  /**
   * So that they have their name without a connection too.
   * @param {import('./people.js').Told} told
   */
  #keepPerson({ user_id, username, name, avatar, about, bot, guest, deleted, disabled, joined, removed, status }) {
    if (!this.tabs.isLeader) return
    const person = { user_id, username, name, avatar, about, bot, guest, deleted, disabled, joined, removed, status }
    this.buffer.put('people', user_id, person)
    this.buffer.flush()
  }
}
