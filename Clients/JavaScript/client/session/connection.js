import { causeOf, checkToken } from '../http/causes.js'
import { accountEndIn, PAUSED, RoostError } from '../base/errors.js'
import { queryOf } from '../http/http.js'
import { openSocket } from './socket.js'

/** Does what a session decides: has its timer, its socket and its tokens. */
export class Connection {
  /** @type {ReturnType<typeof openSocket> | null} */
  #socket = null
  /** @type {ReturnType<typeof openSocket> | null} it is being dialled beside a socket that has fallen silent */
  #spare = null
  /** By how much the last welcome has corrected the time, and the time of the newest message before it. */
  clockCorrection = { by: 0, after: 0 }
  /** The last frame of a node has said that the token is paused. */
  isPaused = false
  /** @type {string | null} */
  #token = null
  /** @type {string | null} sent in its place, and not accepted yet */
  #offered = null
  #path = ''
  /** How many sockets have failed since a node last sent a frame. */
  #failures = 0
  /** @type {typeof WebSocket | null} */
  #Socket = null
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer = undefined
  #wakeAt = Infinity
  /** @type {import('./session-events').SessionEvent[]} */
  #events = []

  /**
   * @param {import('./session.js').Session} session @param {import('../core/core.js').Core} core
   * @param {{
   *   onFrame: (frame: import('../base/wire').Frame) => void,
   *   onStatus: (status: import('../../client').Status, retryIn: number | null, limited?: boolean) => void,
   *   start: () => string | number,
   * }} owner
   */
  constructor(session, core, owner) {
    this.session = session
    this.core = core
    this.environment = core.environment
    this.owner = owner
  }

  /**
   * An event that comes while actions are performed waits for its turn: what is written keeps its order.
   * @param {import('./session-events').SessionEvent} event
   */
  feed(event) {
    // Otherwise a message that arrives just after a jump of the clock could be taken for expired.
    if (event.type === 'received') this.core.clock.look()
    if (this.#events.push(event) > 1) return
    for (const event of this.#events) {
      for (const action of this.session.receive(event, this.environment.now())) this.#perform(action)
    }
    this.#events = []
    this.#schedule()
  }

  /** @param {import('./session-events').SessionAction} action */
  #perform(action) {
    switch (action.do) {
      case 'write': return this.#socket?.write(this.#withAge(action.frame))
      case 'deliver': case 'update':
        if (action.frame.op === 'token_accepted') this.#token = this.#offered
        return this.owner.onFrame(action.frame)
      case 'authorize': return this.#authorize(action.fresh)
      case 'renew': return this.#renew()
      case 'dial': return this.#use(this.#dial(action.node))
      case 'dialSpare': return (this.#spare = this.#dial(action.node))
      case 'dropSpare': return this.#spare?.close()
      case 'useSpare': return this.#use(this.#spare)
      case 'hangUp': return this.#socket?.close()
      case 'status': {
        if (action.status === 'replaced' && this.core.account.program?.stepAside()) return this.feed({ type: 'start' })
        const retryIn = action.retryAt === undefined ? null : action.retryAt - this.environment.now()
        return this.owner.onStatus(action.status, retryIn, action.limited)
      }
    }
  }

  /** @param {boolean} fresh the last token was refused */
  async #authorize(fresh) {
    try {
      const refused = fresh ? this.#token : null
      this.#token = await this.core.account.token({ refused })
      if (refused && !this.#token) await this.core.account.noteRefusal(refused)
      if (this.#token) this.#path = await this.#sessionPath(this.#token)
      this.#Socket ??= await this.environment.webSocket()
    } catch (error) {
      const isBadToken = error instanceof RoostError && error.code === 'invalid_field'
      // The application may have a better token at the next attempt.
      if (isBadToken) this.core.account.dropToken()
      if (isBadToken || !(error instanceof RoostError)) console.warn('Roost: can not find out who is signed in:', error)
      return this.feed({ type: 'failed', retryAfter: /** @type {any} */ (error).retryAfter })
    }
    this.feed({ type: this.#token ? 'authorized' : 'signedOut' })
  }

  /**
   * Where a session of this device is opened, at any node.
   * @param {string} token
   */
  async #sessionPath(token) {
    const { core } = this
    checkToken(token)
    const user = await core.identity.adopt(token)
    core.tell([{ op: 'me', user }])
    if (core.isWanted) core.account.program?.claim(user.user_id)
    const device_id = await core.account.deviceId()
    const features = `changes,signals,streams,polls,calls,buttons,state,overview${core.isLean ? ',lean' : ''}` +
      (core.notices.isWanted ? ',notices' : '')
    const query = queryOf({ device_id, features, start: this.owner.start(), backlog: core.backlog })
    return `/api/ws/${user.user_id}${query}`
  }

  async #renew() {
    const { account, http, identity } = this.core
    try {
      const token = await account.renew(http, this.#token)
      if (token) await identity.adopt(token)
      this.#offered = token
    } catch {
      this.#offered = null
    }
    this.feed({ type: 'renewed', token: this.#offered })
  }

  /** @param {string} node @returns {ReturnType<typeof openSocket>} */
  #dial(node) {
    const Socket = /** @type {typeof WebSocket} */ (this.#Socket)
    const token = this.#token ?? ''
    /** @type {Promise<boolean> | undefined} whether a node's reason has ended the session */
    let hasEnded
    // A spare is dialled long after the path was made, so the newest message is added only here.
    const { mark } = this.session.newestSeen
    const url = node.replace(/^http/, 'ws') + this.#path + (mark ? `&seen=${mark.join()}` : '')
    const socket = openSocket(Socket, url, ['roost.v1', token.trim()], {
      onFrame: frame => {
        this.#failures = 0
        this.isPaused = frame.code === PAUSED
        const reason = (frame.op === 'signed_out' || frame.code === 'unauthorized') && accountEndIn(frame)
        if (reason) hasEnded = this.core.identity.ended(this.#token ?? token, reason)
        else if (socket === this.#socket) this.feed({ type: 'received', frame })
        else if (frame.op === 'welcome') this.feed({ type: 'spareWelcomed', frame })
      },
      onClosed: async (code, error) => {
        if (hasEnded && await hasEnded) return
        // There is one warning for each outage, when as many attempts have failed as there are nodes.
        if (error && ++this.#failures === this.core.nodes.all.length) {
          console.warn(`Roost: ${node} can not be reached: ${causeOf(error)}`)
        }
        this.feed(socket === this.#socket ? { type: 'closed', code } : { type: 'spareFailed' })
      },
    })
    return socket
  }

  /** @param {ReturnType<typeof openSocket> | null} socket */
  #use(socket) {
    this.#socket?.close()
    this.#socket = socket
    this.#spare = null
  }

  /**
   * The age of a change goes by the cluster's time, which also runs while the device sleeps or the page is closed.
   * @param {import('../base/wire').Frame} frame
   */
  #withAge({ chosen_at, ...frame }) {
    if (chosen_at === undefined) return frame
    return { ...frame, age_ms: ageOf(chosen_at, this.core.now(), this.clockCorrection) }
  }

  #schedule() {
    const { wakeAt } = this.session
    if (wakeAt === this.#wakeAt) return
    this.environment.clearTimer(this.#timer)
    this.#wakeAt = wakeAt
    if (wakeAt === Infinity) return
    this.#timer = this.environment.setTimer(() => {
      this.#wakeAt = Infinity
      this.feed({ type: 'wake' })
    }, Math.max(0, wakeAt - this.environment.now()))
  }
}

/**
 * An impossible time shows that the device's clock had been changed before the choice.
 * @param {number} chosenAt @param {number} now @param {{ by: number, after: number }} correction
 */
export function ageOf(chosenAt, now, { by, after }) {
  const time = chosenAt > now || chosenAt < after ? chosenAt + by : chosenAt
  return Math.max(0, Math.round(now - time))
}
