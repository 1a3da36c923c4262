import { RoostError } from './errors.js'
import { queryOf } from './http.js'
import { openSocket } from './socket.js'

/** Does what a session decides: has its timer, its socket and its tokens. */
export class Connection {
  /** @type {ReturnType<typeof openSocket> | null} */
  #socket = null
  /** @type {string | null} */
  #token = null
  /** @type {string | null} sent in its place, and not accepted yet */
  #offered = null
  #path = ''
  /** @type {typeof WebSocket | null} */
  #Socket = null
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer = undefined
  #wakeAt = Infinity
  /** @type {import('./session-events').SessionEvent[]} */
  #events = []

  /**
   * @param {import('./session.js').Session} session @param {import('./core.js').Core} core
   * @param {{
   *   onFrame: (frame: import('./wire').Frame) => void,
   *   onStatus: (status: import('../client').Status, retryIn: number | null) => void,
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
      case 'write': return this.#socket?.write(action.frame)
      case 'deliver': case 'update':
        if (action.frame.op === 'token_accepted') this.#token = this.#offered
        return this.owner.onFrame(action.frame)
      case 'authorize': return this.#authorize(action.fresh)
      case 'renew': return this.#renew()
      case 'dial': return this.#dial(action.node)
      case 'hangUp': return this.#socket?.close()
      case 'status': {
        const retryIn = action.retryAt === undefined ? null : action.retryAt - this.environment.now()
        return this.owner.onStatus(action.status, retryIn)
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
      if (!(error instanceof RoostError)) console.warn('Roost: can not find out who is signed in:', error)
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
    const before = core.state.me
    const user = await core.account.recognise(core.http, token)
    core.tell([{ op: 'me', user }])
    // The token is another user's. That has ended this connection, and they get their own.
    if (before && before !== user.user_id && core.isWanted) core.join()
    const device_id = await core.account.deviceId()
    const features = 'changes,signals,streams,polls,calls,buttons,state'
    return `/api/ws/${user.user_id}${queryOf({ device_id, features, start: this.owner.start() })}`
  }

  async #renew() {
    this.#offered = await this.core.account.renew(this.core.http, this.#token).catch(() => null)
    this.feed({ type: 'renewed', token: this.#offered })
  }

  /** @param {string} node */
  #dial(node) {
    this.#socket?.close()
    const [Socket, protocols] = [/** @type {typeof WebSocket} */ (this.#Socket), ['roost.v1', this.#token ?? '']]
    this.#socket = openSocket(Socket, node.replace(/^http/, 'ws') + this.#path, protocols, {
      onFrame: frame => this.feed({ type: 'received', frame }),
      onClosed: code => this.feed({ type: 'closed', code }),
    })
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
