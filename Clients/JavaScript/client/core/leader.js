import { Bookmark } from '../store/bookmark.js'
import { Connection } from '../session/connection.js'
import { Dispatcher } from './dispatcher.js'
import { newId } from '../base/ids.js'
import { Lane } from '../base/lane.js'
import { mayChangeWatched, Watcher } from './presence.js'
import { Records, removeCopies } from '../store/records.js'
import { loadProfile, refresh } from './refresh.js'
import { repeater } from '../base/repeater.js'
import { Session } from '../session/session.js'
import { timing } from '../session/timing.js'

/**
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../base/wire').Operation} Operation
 */

/** Frames of the conversations' logs. */
const isCounted = (/** @type {Frame} */ { op }) => ['message', 'changed', 'skipped', 'updated', 'reload'].includes(op)
const isReload = (/** @type {Frame} */ { op }) => op === 'reload'
const isFetched = (/** @type {Frame} */ { op, isAnswer }) => op === 'loaded' || (op === 'conversation' && isAnswer)
const isRefusal = (/** @type {Frame} */ { op, error }) => op === 'answered' && Boolean(error)

/**
 * Holds the connection and writes down what comes, for all tabs of a browser: one tab does this at a time. Its public
 * methods are what the tabs ask for.
 *
 * A message is shown, handed to those who listen for messages, stored and acknowledged, in this order.
 */
export class Leader {
  #core
  /** @type {Records} */
  #records
  #connection
  #session
  /** Frames wait while the store is emptied after a restore. */
  #emptied = Promise.resolve()
  #dispatcher
  /**
   * What the cluster counts, in its order. It is shown first,
   * @type {Lane<Frame>}
   */
  #arrivals = new Lane(frames => this.#show(frames))
  /**
   * then kept.
   * @type {Lane<Frame>}
   */
  #log = new Lane(frames => this.#keepLog(frames))
  /**
   * All else: answers must not wait for those who listen for messages, since these may wait for answers.
   * @type {Lane<Frame>}
   */
  #news = new Lane(frames => this.#keepNews(frames))
  /** @type {Frame[]} the news that are being kept */
  #shownNews = []
  #bookmark
  #watcher
  #retryProfile
  /**
   * The request for the present session's overview. A session that has one also takes `describe`.
   * @type {{ id: string, resolve: (response: any) => void, reject: () => void } | undefined}
   */
  #overview
  #isRetired = false
  /** @type {Frame | null} for tabs that open later */
  #status = null

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
    this.#bookmark = new Bookmark(core.start)
    this.#watcher = new Watcher(core.state, frame => this.#connection.feed({ type: 'state', key: frame.op, frame }))
    this.#retryProfile = repeater(core, () => loadProfile(core))
    this.#session = new Session(core.nodes, timing, core.environment.random)
    this.#records = new Records(core, this.#session.newestSeen)
    this.#connection = new Connection(this.#session, core, {
      onFrame: frame => this.#receive(frame),
      start: () => this.#start(),
      onStatus: (status, retryIn, limited) =>
        this.#statusChanged(status, retryIn === null ? null : Date.now() + retryIn, limited),
    })
    this.#dispatcher = new Dispatcher(core, this.#connection)
    if (core.isSuspended) this.suspend(true)
  }

  // ------------------------------------------------------------------------------------- what the tabs ask for

  /** Connects; what was left over of an earlier time goes first. */
  async start() {
    const { buffer } = this.#core
    const loading = this.#dispatcher.start()
    // What is known of the store may be of somebody who has signed out since.
    const { newestSeen } = this.#session
    const records = new Records(this.#core, newestSeen)
    this.#records = records
    // This tab may have missed what an earlier leader has stored, and will write over it.
    this.#records.keepList(this.#core.state.cursor)
    this.#bookmark = new Bookmark(this.#core.start, await buffer.get('account', 'since'))
    this.#session.cluster = await buffer.get('account', 'cluster')
    records.isDeviceOlder = !this.#session.cluster && this.#core.account.isDeviceGiven
    newestSeen.restore(await buffer.get('account', 'seen'))
    await loading
    if (!this.#isRetired) this.#connection.feed({ type: 'start' })
    this.#records.sweep()
  }

  /** @param {'idle' | 'connecting'} status what the application sees until the next `start` */
  stop(status = 'idle') {
    this.#dispatcher.stop()
    // None of it is acknowledged, so it comes again.
    for (const lane of [this.#arrivals, this.#log, this.#news]) lane.clear()
    this.#connection.feed({ type: 'stop', status })
  }

  /** @param {string} token which a node has refused as revoked, in another tab */
  revoked(token) { this.#core.identity.ended(token, 'revoked') }

  /** Another tab leads from now on, or none: what becomes of this connection is no news. */
  retire() {
    this.#isRetired = true
    this.stop()
  }

  /** The network has changed, or somebody looks at the page again. */
  hurry() { this.#connection.feed({ type: 'hurry' }) }

  /** @param {boolean} isSuspended */
  suspend(isSuspended) {
    this.#core.isSuspended = isSuspended
    this.#connection.feed({ type: 'suspend', isSuspended })
  }

  /** Somebody is looking at one of the tabs. */
  look() { this.#connection.feed({ type: 'look' }) }

  /** Only a welcome tells the cluster's time. */
  redial() { this.#connection.feed({ type: 'redial' }) }

  /** A tab has been opened: it gets what is not in the store. */
  greet() {
    const { buffer: { error }, state: { user, cursor, blocked, pending, presence, growing }, tabs } = this.#core
    tabs.publish([
      ...(this.#status ? [this.#status] : []),
      ...(user ? [{ op: 'me', user }] : []),
      { op: 'storage', code: error?.code, detail: error?.message, retryable: error?.retryable },
      { op: 'clock', offset: this.#core.state.clockOffset },
      { op: 'listed', cursor },
      { op: 'blocked', user_ids: [...blocked] },
      ...[...pending.values()].map(each => ({ op: 'pending', ...each })),
      ...presence.values(),
      ...growing.pieces,
    ])
  }

  /**
   * Keeps what the user did, then sends it.
   * @param {Operation} operation @param {boolean} [isNew] false if an earlier leader may have sent it
   */
  perform(operation, isNew = false) {
    return this.#dispatcher.perform(operation, isNew)
  }

  /**
   * Something that a tab has heard of a node by HTTP, and has told the others.
   * @param {Frame[]} frames
   */
  async keep(frames) {
    if (frames.some(isRefusal)) this.#dispatcher.update()
    for (const frame of frames.filter(isFetched)) this.#connection.feed({ type: 'loaded', frame })
    await this.#emptied
    await this.#records.keep(frames)
    if (frames.some(mayChangeWatched)) this.#watcher.update()
  }

  /**
   * A page of history is stored behind all that was shown before it, which it may join or which may empty the store.
   * @param {string} id @param {number | null} before @param {import('../base/wire').MessageRecord[]} page
   * @param {string | undefined} epoch the conversation's, when the page was asked for
   * @param {boolean} [isMainLine] it lacks the replies
   */
  async keepPage(id, before, page, epoch, isMainLine) {
    await this.#emptied
    this.#log.push({ op: 'page', conversation_id: id, before, page, epoch, isMainLine })
  }

  /** For a chat that is opened in this tab: the messages that are shown, and may not be in the store yet. */
  unstored() { return this.#records.messagesIn([...this.#log.items, ...this.#shownNews]) }

  /**
   * Not worth keeping: said now or never.
   * @param {Frame} frame
   */
  say(frame) {
    this.#connection.feed({ type: 'tell', frame })
  }

  /**
   * What is on screen.
   * @param {string | null} conversation
   */
  focus(conversation) {
    this.#watcher.focus(conversation)
  }

  /**
   * Loads a conversation with its members, through the session if that is possible.
   * @param {string} id
   */
  describe(id) {
    const { catalog, rosters } = this.#core
    if (!this.#overview) return void catalog.fetch(id).catch(() => catalog.refetch(id))
    rosters.expect(id)
    this.say({ op: 'describe', conversation_id: id })
  }

  // ------------------------------------------------------------------------------------------ what a node tells

  /** Where the cluster is to begin if it does not know this device, or no longer. */
  #start() {
    if (this.#session.cluster) this.#bookmark.guess([...this.#core.state.conversations.values()])
    return this.#bookmark.start
  }

  /** @param {Frame} frame */
  #receive(frame) {
    const { op, time } = frame
    this.#core.notices.hear(frame)
    if (op === 'notice') return
    // An error counts as an overview without any part.
    if (this.#overview && frame.id === this.#overview.id) return this.#overview.resolve(frame)
    if (op === 'restored') return void (this.#emptied = this.#restored(frame.errors))
    // What is said about the pieces of a streamed answer is never stored, so it does not wait for the store.
    if (['append', 'resend', 'stop', 'error'].includes(op) && frame.seq && !frame.id) return this.#core.tell([frame])
    if (op === 'call' || op === 'call.signal') return this.#core.tell([frame])
    if (op === 'welcome' && time) this.#setClock(time * 1_000)
    this.#core.blocks.hear(frame)
    if (!isCounted(frame)) this.#news.push(frame)
    // The bookmark needs these in their place among the messages.
    if (isCounted(frame) || op === 'welcome' || op === 'caught_up') this.#arrivals.push(frame)
  }

  /** @param {number} time the cluster's */
  #setClock(time) {
    const core = this.#core
    const newest = [...core.state.conversations.values()].reduce((last, each) => Math.max(last, each.active_at ?? 0), 0)
    this.#connection.clockCorrection = { by: time - core.now(), after: newest * 1_000 }
    core.learn([{ op: 'clock', offset: time - core.environment.date() }])
  }

  /** @param {import('../../client').Status} status @param {number | null} retryAt */
  #statusChanged(status, retryAt, limited = false) {
    const { isPaused } = this.#connection
    const { isNodeTooOld } = this.#session
    this.#overview?.reject()
    this.#overview = undefined
    const told = (this.#status = { op: 'status', status, retryAt, limited, isPaused, isNodeTooOld })
    if (this.#isRetired) return
    this.#core.tell([status === 'signedOut' && this.#core.identity.isRevoked ? { ...told, reason: 'revoked' } : told])
    this.#dispatcher.setOnline(status === 'online')
    if (status === 'online') refresh(this.#core, () => this.#status === told, () => this.#askForOverview())
  }

  /** @returns {import('./refresh.js').Overview | undefined} which fails if the session ends first */
  #askForOverview() {
    if (!this.#session.hasOverview) return
    const { since, senders: people } = this.#core.listing
    const id = newId()
    // A subscription that is sent before the overview is checked in the same round.
    this.#watcher.update()
    this.say({ op: 'overview', id, since, people })
    return new Promise((resolve, reject) => (this.#overview = { id, resolve, reject }))
  }

  /**
   * The cluster was restored or has gone back in time, so known seqs may now belong to other messages.
   * @param {Frame[]} errors
   */
  async #restored(errors) {
    const { buffer, state } = this.#core
    this.#core.tell([{ op: 'restored' }])
    this.#dispatcher.restored()
    const usersBuffer = buffer.forThisUser()
    await removeCopies(usersBuffer, ['messages', 'heard', 'conversations', 'people'], state.user)
    usersBuffer.put('account', 'seen', null)
    this.#records = new Records(this.#core, this.#session.newestSeen)
    this.#records.isDeviceOlder = true
    for (const error of errors) this.#news.push(error)
  }

  /** @param {Frame[]} arrived */
  async #show(arrived) {
    await this.#emptied
    const { buffer } = this.#records
    for (const { conversation_id, seq } of arrived) if (seq) await this.#core.catalog.know(conversation_id)
    if (!buffer.isCurrent()) return
    const frames = arrived.map(frame => (isReload(frame) ? Object.assign(frame, { epoch: newId() }) : frame))
    const counted = frames.filter(isCounted)
    this.#core.apply(counted)
    this.#log.push(...frames)
    this.#watcher.heard(counted)
  }

  /** @param {Frame[]} frames */
  async #keepLog(frames) {
    const records = this.#records
    for (const frame of frames) {
      await records.hearing.pass(frame)
      this.#bookmark.receive(frame)
    }
    await records.keep(frames, this.#bookmark.since)
    if (!records.buffer.isCurrent()) return
    for (const frame of frames) {
      const { op, conversation_id: conversation, seq } = frame
      if (seq) this.#connection.feed({ type: 'stored', conversation, seq })
      if (op === 'updated' || op === 'reload') this.#connection.feed({ type: 'storedUpdate', frame })
    }
    this.#core.tabs.publish(frames.filter(isCounted))
  }

  /** @param {Frame[]} heard */
  async #keepNews(heard) {
    await this.#emptied
    const { account, state, tabs } = this.#core
    const { buffer } = this.#records
    if (!buffer.isCurrent()) return
    const frames = (this.#shownNews = heard.flatMap(frame => this.#watcher.pass(this.#answer(frame))))
    this.#core.apply(frames)
    // The other tabs have to hear of a refusal before they hear what the dispatcher makes of it.
    if (frames.some(isRefusal)) tabs.publish(frames.filter(isRefusal))
    if (frames.some(({ operation }) => operation)) this.#dispatcher.update()
    for (const { op, nodes, cluster_id, user } of frames) {
      if (op === 'user' && user.user_id === state.me) {
        await account.keepUser(user)
        // The frame has only what others may see, and not the role or a reset link.
        loadProfile(this.#core).catch(this.#retryProfile)
      }
      if (op !== 'welcome') continue
      buffer.put('account', 'nodes', nodes ?? null)
      buffer.put('account', 'cluster', cluster_id ?? null)
    }
    await this.keep(frames)
    this.#shownNews = []
    if (buffer.isCurrent()) tabs.publish(frames.filter(frame => !isRefusal(frame)))
  }

  /**
   * Puts an answer together with what it is for, which other tabs may not know.
   * @param {Frame} frame @returns {Frame}
   */
  #answer(frame) {
    const { op, id, seq, sent_at, expires_at, code, detail, retryable, retry_after_ms: delay } = frame
    const operation = this.#core.state.pending.get(id)?.operation
    if (operation && op === 'accepted') return { op: 'answered', operation, answer: { seq, sent_at, expires_at } }
    if (operation && retryable) return { op: 'slowed', operation, until: this.#core.now() + delay }
    if (operation && op === 'error') return { op: 'answered', operation, error: { code, detail } }
    return frame
  }
}
