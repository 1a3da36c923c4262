import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { contradictions, differences } from './differences.mjs'
import { Gate } from './gate.mjs'
import { playOfflineQueues } from './offline-queues.mjs'
import { repeat, until } from './patience.mjs'
import { SHORT, stepsOf, USERS } from './steps.mjs'
import { isInMain, PASSWORD, User } from './user.mjs'

/** A step may end with one of these, which only makes another history. Any other error fails the seed. */
const REFUSALS = [
  'not_member', 'not_allowed', 'unknown_conversation', 'unknown_message', 'not_found',
  'offline', 'unavailable', 'unreachable',
]
const any = () => true
/** The steps that are about a message, and which messages they choose from. */
const TARGETS = {
  edit: (message, user) => message.sender_id === user.id,
  delete: any, hide: any, react: any, reply: any, follow: any,
  read: isInMain,
  readThread: ({ thread }) => thread,
  vote: ({ poll }) => poll,
  closePoll: ({ poll }) => poll,
}

/** Plays the history of one seed with three new users, and compares what their devices show with what the node says. */
export class Play {
  users = {}
  devices = []
  #deviceCount = 0
  /** The ids of the conversations, by the names that the steps use. */
  #chats = {}
  #streamed = new Set()
  /** These read steps may have met an answer that was still being written. */
  #heldReads = []
  #log = []

  /** @param {Record<string, (request: object) => Promise<any>>} drivers by SDK */
  constructor(seed, url, drivers) {
    Object.assign(this, { seed, url, drivers })
  }

  async run() {
    await this.#begin()
    const own = this.devices.filter(({ name }) => name === 'bob').slice(0, 2)
    if (this.seed % 2 === 0) own.reverse()
    await playOfflineQueues({ own, ann: this.devices[0], bob: this.users.bob, chat: this.#chats.tea })
    for (const step of stepsOf(this.seed)) await this.#take(step)
    await this.#end()
    // The device that shows an unfinished answer counts it as read, which a new device cannot know.
    const writers = this.devices.filter(({ sdk }) => sdk === 'javascript')
    await Promise.all(writers.map(device => device.ask({ op: 'finish' })))
    if (this.#streamed.size > 0) await until(() => this.#compare(this.devices))
  }

  /**
   * The changes hide receipts, which the guarantee excepts. They also mark all threads, which `attention.mjs` cannot
   * work out from the steps.
   */
  compareAfterChanges() {
    const excepted = /state is "read", and at the node "delivered"|by its history: (unread|mentions|totalUnread) /
    return until(async () => (await this.#compare(this.devices)).filter(text => !excepted.test(text)))
  }

  async signInAgain() {
    await Promise.all([
      ...Object.values(this.users).map(user => repeat(() => user.logIn())),
      ...this.devices.map(({ ask, name }) => ask({ op: 'signInAgain', ...this.#credentials(name) })),
    ])
  }

  /** Stops the other devices. */
  async keepOnly(isKept) {
    const others = this.devices.filter(device => !isKept(device))
    this.devices = this.devices.filter(isKept)
    await Promise.allSettled(others.map(device => device.ask({ op: 'stop' })))
    for (const { gate } of others) gate.close()
  }

  stop() { return this.keepOnly(() => false) }

  note(text) { this.#log.push(text) }

  /** @param {Map<string, string>} more the names of further ids */
  report(error, more) {
    const users = Object.entries(this.users).map(([name, { id }]) => [id, name])
    const chats = Object.entries(this.#chats).map(([name, id]) => [id, name])
    const report = [error.message, 'Its history:', ...this.#log].join('\n  ')
    return [...users, ...chats, ...more].reduce((text, [id, name]) => text.replaceAll(id, `<${name}>`), report)
  }

  /** A device of the same user, SDK and options that is not started yet. */
  twinOf({ name, sdk, options }) { return this.#device(name, sdk, { ...options, isFresh: true }) }

  async #begin() {
    for (const name of USERS) {
      this.users[name] = await repeat(() => User.register(this.url, `${name}-${randomUUID().slice(0, 13)}`))
    }
    const { ann, bob, cy } = this.users
    for (const [name, owner, others] of [['tea', ann, [bob, cy]], ['club', bob, [ann]]]) {
      this.#chats[name] = randomUUID()
      const group = { id: this.#chats[name], type: 'group', name, user_ids: others.map(({ id }) => id) }
      await repeat(() => owner.call('POST', '/conversations', group))
      await repeat(() => this.#call(owner, 'PUT', name, '', { visibility: 'open' }))
    }
    const sdks = name => ['javascript', 'swift', ...(name === USERS[this.seed % 3] ? ['python'] : [])]
    const leanPython = Math.floor(this.seed / 4) % 2 === 0
    this.devices = [
      ...USERS.flatMap(name => sdks(name).map(sdk => this.#device(name, sdk))),
      ...USERS.map(name => this.#device(name, 'plain')),
      ...['javascript', 'swift'].map(sdk => this.#device('bob', sdk, { lean: true, onlyWatches: true })),
      this.#device('bob', 'python', { lean: leanPython, onlyWatches: true }),
    ]
    for (const device of this.devices) device.gate = await Gate.open(this.url)
    await Promise.all(this.devices.map(device => device.start(device.gate.url, this.url)))
  }

  /** Where the Swift driver is missing, a second JavaScript device takes its place. */
  #device(name, wanted, choices = {}) {
    const sdk = wanted in this.drivers ? wanted : 'javascript'
    const number = this.#deviceCount++
    // Two of three devices ask for threads, if their SDK has that choice. The others show replies as quotes.
    const threads = (this.seed + number + 1) % 3 > 0
    const options = { threads, events: (this.seed + number) % 4 < 2, lean: false, ...choices }
    const ask = request => this.drivers[sdk]({ ...request, device: `${this.seed}-${number}` })
    return {
      name, wanted, sdk, options, ask,
      label: `${name}'s ${options.isFresh ? 'fresh ' : ''}${options.lean ? 'lean ' : ''}${sdk} device ${number}`,
      start: (url, nodeURL = url) =>
        repeat(() => ask({ op: 'start', url, nodeURL, seed: this.seed, ...options, ...this.#credentials(name) })),
    }
  }

  #credentials(name) { return { username: this.users[name].username, password: PASSWORD } }

  async #take(step) {
    const { op, user, chat, device: _device, message: _message, ...details } = step
    const line = this.#log.push(`${this.#log.length + 1}. ${[user, op, chat].filter(Boolean).join(' ')}`) - 1
    const note = text => (this.#log[line] += ` ${text}`)
    if (op === 'expire') return this.#awaitExpiry()
    note(JSON.stringify(details))
    try {
      await this.#perform(step, note)
    } catch (error) {
      if (!REFUSALS.includes(error.code)) throw error
      note(`-> ${error.code}`)
    }
  }

  async #perform(step, note) {
    const [user, other] = [this.users[step.user], this.users[step.other]]
    const members = (action, { id }) => this.#call(user, 'POST', step.chat, '/members', { action, user_ids: [id] })
    const text = `text ${this.#log.length}`
    const direct = { type: 'direct', user_ids: [other.id] }
    if (step.op !== 'block') this.#chats[step.chat] ??= (await user.call('POST', '/conversations', direct)).id
    switch (step.op) {
      case 'add': case 'remove': return members(step.op, other)
      case 'leave': return members('remove', user)
      case 'join': return this.#call(user, 'POST', step.chat, '/join', {})
      case 'rename': return this.#call(user, 'PUT', step.chat, '', { name: text })
      case 'timer': return this.#call(user, 'PUT', step.chat, '', { ttl: step.ttl })
      case 'history':
        return this.#call(user, 'PUT', step.chat, '', { history: step.history, members_add: step.hurries })
    }
    const streams = step.op === 'stream' || step.op === 'finish'
    const own = this.devices.filter(({ name, sdk }) => name === step.user && sdk !== 'plain')
      .filter(({ options }) => !options.onlyWatches)
    const device = own[streams ? 0 : Math.floor(step.device * own.length)]
    const mentions = step.mentions?.map(name => this.users[name]?.id ?? name)
    const request = { ...step, chat: this.#chats[step.chat], other: other.id, text, mentions }
    note(`on ${device.label}`)
    if (step.op === 'online' || (step.op === 'offline' && step.message < 0.6)) {
      note('and on the plain one')
      await this.devices.find(({ name, sdk }) => name === step.user && sdk === 'plain').ask(request)
    }
    if (step.op in TARGETS) {
      const history = await user.history(request.chat) ?? []
      const fitting = history.filter(each => !each.deleted && TARGETS[step.op](each, user))
      // Recent messages are chosen more often.
      const target = fitting[Math.floor(Math.sqrt(step.message) * fitting.length)]
      note(`with message ${target?.seq}${target?.thread ? ` in thread ${target.thread}` : ''}`)
      if (!target) return
      // `thread` is the root of the thread that the message is in, or that it would begin.
      Object.assign(request, { seq: target.seq, thread: target.thread ?? target.seq })
      for (const each of Object.values(this.users)) each.noteStep(request, each === user)
      if (step.op === 'vote' && !target.poll.multiple) request.options = step.options.slice(0, 1)
      if (step.op === 'read' && this.#streamed.has(step.chat)) this.#heldReads.push([device, request])
    }
    if (step.op === 'stream') this.#streamed.add(step.chat)
    await device.ask(request)
  }

  #call(user, method, chat, path, body) {
    return user.call(method, `/conversations/${this.#chats[chat]}${path}`, body)
  }

  async #end() {
    await Promise.all(this.devices.map(device => device.ask({ op: 'online' })))
    await until(async () => {
      const pending = await Promise.all(this.devices.map(device => device.ask({ op: 'pending' })))
      return this.devices.filter((_, index) => pending[index]).map(({ label }) => `operations wait on ${label}`)
    })
    await this.#awaitExpiry()
    await until(() => this.#compare(this.devices))
    const name = USERS[(this.seed + 1) % 3]
    const fresh = ['javascript', 'swift', 'python'].map(sdk => this.#device(name, sdk, { isFresh: true }))
    try {
      await Promise.all(fresh.map(device => device.start(this.url)))
      await until(() => this.#compare(fresh))
    } finally {
      await Promise.allSettled(fresh.map(device => device.ask({ op: 'stop' })))
    }
  }

  #awaitExpiry() {
    return until(async () => {
      const all = Object.values(this.users).flatMap(user => Object.values(this.#chats).map(id => user.history(id)))
      const ends = (await Promise.all(all)).flatMap(history => history ?? [])
        .filter(({ deleted, sent_at, expires_at }) => !deleted && expires_at < sent_at + 2 * SHORT)
        .map(({ expires_at }) => expires_at * 1_000)
      await pause(Math.max(0, ...ends.map(end => end - Date.now())))
      return ends.map(end => `a message is still there that expires at ${end}`)
    })
  }

  /** A lean device has not asked for all that the node says, so only its twin is compared with it. */
  async #compare(devices) {
    // A read mark that an answer has held back catches up when the application next marks something.
    for (const [device, request] of this.#heldReads) {
      if (this.devices.includes(device)) await device.ask({ ...request, op: 'catchUp' })
    }
    const found = await Promise.all(USERS.map(async name => {
      const own = Object.keys(this.#chats).filter(chat => !chat.includes('-') || chat.includes(name))
      const expected = await this.users[name].expected(own.map(chat => this.#chats[chat]))
      const roots = Object.fromEntries(Object.entries(expected.chats)
        .map(([id, { threads = {} }]) => [id, Object.keys(threads).map(Number)]))
      const ofDevices = devices.filter(device => device.name === name && !device.options.lean).map(async device => {
        const { ask, label, options: { isFresh }, sdk } = device
        const shown = await ask({ op: 'show', chats: Object.keys(expected.chats), roots })
        return differences(expected, shown, !isFresh, sdk).map(text => `${label}: ${text}`)
      })
      const ofNode = contradictions(expected).map(text => `the node, to ${name}: ${text}`)
      return [...ofNode, ...(await Promise.all(ofDevices)).flat()]
    }))
    return found.flat()
  }
}
