import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { NodeWebSocket } from '../../../Clients/JavaScript/client/node-websocket.js'
import { PATIENCE, until } from './patience.mjs'
import { PASSWORD } from './user.mjs'

/** Makes changes without any SDK, as a user, a back end or the operator. It repeats what a fault has interrupted. */
export class Actor {
  /** The frames that its session has received. */
  frames = []
  #session
  #listeners = new Set()

  /** @param {Set<string>} played gets each request, as `METHOD /path`, and each frame's `op` that a node has taken */
  constructor(url, played, fields = {}) {
    Object.assign(this, { url, played, ...fields })
  }

  async logIn(fields) {
    this.token = undefined
    const response = await this.call('POST /api/login', { username: this.username, password: PASSWORD, ...fields })
    return Object.assign(this, { token: response.access_token, id: response.user_id })
  }

  /** Resolves with nothing if a repeated request is refused, because the first one may have taken effect. */
  async call(request, body, headers = {}) {
    const [method, path] = request.split(' ')
    const options = {
      method,
      body: typeof body === 'string' ? body : JSON.stringify(body ?? (/PUT|POST/.test(method) ? {} : undefined)),
      headers: { 'content-type': 'application/json', ...headers },
    }
    if (this.token) options.headers.authorization = `Bearer ${this.token}`
    const deadline = Date.now() + PATIENCE
    for (let attempt = 1; ; attempt++) {
      const response = await fetch(this.url + path, options).catch(error => new Response(`${error}`, { status: 503 }))
      const text = await response.text()
      if ([429, 503].includes(response.status) && Date.now() < deadline) {
        await pause(300)
        continue
      }
      const mayBeDone = attempt > 1 && [401, 403, 404, 409].includes(response.status)
      if (!response.ok && !mayBeDone) throw new Error(`${request}: ${response.status} ${text}`)
      this.played.add(request)
      if (response.ok) return /^[[{]/.test(text) ? JSON.parse(text) : text
      return
    }
  }

  /** Opens a session unless there is one, and resolves at its `welcome`. */
  async connect(features = 'changes,streams,polls,buttons,calls', device = 'actor') {
    this.#session ??= this.#dial(features, device)
    return await this.#session
  }

  async disconnect() { (await this.#session)?.close() }

  /** Sends a frame that gets no response. */
  async tell(frame) {
    (await this.connect()).send(JSON.stringify(frame))
    this.played.add(frame.op)
  }

  /** Sends a frame until the node has taken it, and resolves with the response. */
  async ask(fields, isResponse = ({ op }) => op === 'accepted') {
    const frame = { id: randomUUID(), ...fields }
    const deadline = Date.now() + PATIENCE
    for (;;) {
      const socket = await this.connect()
      const coming = this.#next(each => each.id === frame.id && (each.op === 'error' || isResponse(each)))
      socket.send(JSON.stringify(frame))
      const response = await coming
      if (response && response.op !== 'error') {
        this.played.add(frame.op)
        return response
      }
      if (response?.retryable === false || Date.now() > deadline) {
        throw new Error(`${JSON.stringify(frame).slice(0, 200)}: ${JSON.stringify(response)}`)
      }
      await pause(500 + Math.random() * 500)
    }
  }

  /** Resolves with the next frame that fits, or with nothing if none comes within the node's time for a response. */
  #next(fits) {
    return new Promise(resolve => {
      const listener = frame => {
        if (frame && !fits(frame)) return
        this.#listeners.delete(listener)
        clearTimeout(timer)
        resolve(frame)
      }
      const timer = setTimeout(listener, 12_000)
      this.#listeners.add(listener)
    })
  }

  async #dial(features, device) {
    const url = `${this.url.replace('http', 'ws')}/api/ws/me?device_id=${device}&start=now&features=${features}`
    let socket
    await until(async () => {
      const welcome = this.#next(({ op }) => op === 'welcome')
      socket = new NodeWebSocket(url, ['roost.v1', this.token])
      socket.onmessage = ({ data }) => {
        const frame = JSON.parse(data)
        this.frames.push(frame)
        for (const listener of this.#listeners) listener(frame)
      }
      socket.onclose = () => this.#listeners.forEach(listener => listener())
      return await welcome ? [] : [`${this.username} gets no session`]
    })
    const { onclose } = socket
    socket.onclose = () => {
      this.#session = undefined
      onclose()
    }
    return socket
  }
}
