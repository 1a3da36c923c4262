import { environment } from '../../client/base/environment.js'
import { memoryStore } from '../../client/store/memory-store.js'
import { Roost } from '../../client/api/roost.js'
import { signUp, until } from './clients.js'

const TABLES = ['account', 'conversations', 'messages', 'outbox', 'people']

/** All that a store has, as text. */
export async function contents(store) {
  return JSON.stringify(await Promise.all(TABLES.map(table => store.read(table, '', '~'))))
}

/** Resolves when an asynchronous condition holds. */
export async function eventually(condition, { within = 30_000 } = {}) {
  for (const end = Date.now() + within; !(await condition()); await new Promise(resolve => setTimeout(resolve, 20))) {
    if (Date.now() > end) throw new Error(`not in ${within} ms: ${condition}`)
  }
}

/** Returns an environment's `webSocket` whose `overview` frames pass through `alter`. */
export const alteringOverviews = alter => async () => {
  const Socket = await environment().webSocket()
  return function (url, protocols) {
    const socket = new Socket(url, protocols)
    return new Proxy(socket, {
      get: (_, key) => (typeof socket[key] === 'function' ? socket[key].bind(socket) : socket[key]),
      set(_, key, value) {
        const altered = ({ data }) => {
          const frame = JSON.parse(data)
          value({ data: frame.op === 'overview' ? JSON.stringify(alter(frame)) : data })
        }
        socket[key] = key === 'onmessage' && value ? altered : value
        return true
      },
    })
  }
}

/** A device of a real cluster's user. It keeps its store over restarts, and has a clock and a network of its own. */
export class Device {
  store = memoryStore()
  /** By how many milliseconds its clock is ahead. */
  ahead = 0
  isOffline = false
  events = false
  threads = false
  /** Holds back the answer to a call of this address until it resolves. */
  beforeAnswer = _url => {}
  /** May replace an answer. */
  answer = (_url, response) => response
  /** May replace a session's overview. */
  overview = frame => frame

  /** @param {string[]} nodes @param {string | Device} who a name for a new account, or another device of the user */
  static async of(nodes, who, fields = {}) {
    const device = Object.assign(new Device(), { nodes }, fields)
    const { store, events, threads } = device
    const options = { store, events, threads, world: device.#world(), as: who.roost?.me.username }
    device.roost = await signUp(device.nodes, who.roost ? null : who, options)
    await device.#connect()
    return device
  }

  get id() {
    return this.roost.me.id
  }

  async restart(fields = {}) {
    await this.roost.close()
    Object.assign(this, fields)
    const { nodes, store, events, threads } = this
    this.roost = new Roost({ nodes, store, events, threads }, this.#world())
    await this.#connect()
  }

  /**
   * Leaves it with only the list of conversations. A new device gets the last seconds in any case, so this stands for
   * one that was set up much later.
   */
  async dropMessages(last) {
    await this.keepsMessage(last)
    await this.roost.close()
    const [messages, conversations] = await Promise.all(['messages', 'conversations'].map(table => this.store.read(table, '', '~')))
    await this.store.write([
      ...messages.map(([key]) => ['messages', key, null]),
      ...conversations.map(([key, record]) => ['conversations', key, { ...record, counted: [] }]),
    ])
    await this.restart()
  }

  /** Resolves when nothing in the store contains the text. */
  forgets(text) {
    return eventually(async () => !(await contents(this.store)).includes(text))
  }

  keeps(text) {
    return eventually(async () => (await contents(this.store)).includes(text))
  }

  /** Among its messages: the list of conversations, which may come first, has the text of the last one too. */
  keepsMessage(text) {
    return eventually(async () => JSON.stringify(await this.store.read('messages', '', '~')).includes(text))
  }

  async #connect() {
    await this.roost.connect()
    await until(this.roost, ({ status }) => status === (this.isOffline ? 'offline' : 'online'))
  }

  #world() {
    const date = () => Date.now() + this.ahead
    const world = { ...environment(), date, drift: () => date() - performance.now() }
    const held = async (url, options) =>
      this.answer(url, await fetch(url, options).finally(() => this.beforeAnswer(url)))
    if (!this.isOffline) return { ...world, fetch: held, webSocket: alteringOverviews(frame => this.overview(frame)) }
    const fail = () => { throw new TypeError('no network') }
    return { ...world, fetch: async () => fail(), webSocket: async () => class { constructor() { fail() } } }
  }
}
