import { setTimeout as pause } from 'node:timers/promises'
import { environment } from '../../../Clients/JavaScript/client/base/environment.js'
import { memoryStore } from '../../../Clients/JavaScript/client/store/memory-store.js'
import { Roost } from '../../../Clients/JavaScript/client/api/roost.js'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { seeded } from '../../../Clients/JavaScript/test/support/seeded.js'
import { Screen } from './javascript-screen.mjs'
import { PATIENCE } from './patience.mjs'

const devices = new Map()

/** Does what the request says on one of the devices that run the JavaScript SDK. */
export async function drive(request) {
  if (request.op === 'start') devices.set(request.device, new Device(request))
  const device = devices.get(request.device)
  if (request.op === 'stop') devices.delete(request.device)
  return await device[request.op](request)
}

const refusal = code => Object.assign(new Error(code), { code })

/** Its network can be cut, and gives some answers late. */
class Device {
  isOffline = false
  #store = memoryStore()
  #sockets = new Set()
  #endStreams = []
  #followed
  #screen

  constructor({ url, nodeURL, seed, threads, events, lean }) {
    this.threads = threads
    this.options = { threads, events, lean, notices: true }
    this.url = url
    this.nodeURL = nodeURL
    this.random = seeded(seed)
  }

  async start({ username, password }) {
    this.roost = this.#client()
    await this.roost.login(username, password)
    await this.roost.connect()
    await this.online()
    this.#followed = await this.roost.threads()
  }

  async signInAgain({ username, password }) {
    this.roost.retryNow()
    await until(this.roost, ({ status }) => status === 'signedOut', { within: PATIENCE })
    await this.roost.login(username, password)
    await this.roost.connect()
    await this.online()
  }

  stop() { return this.roost.close() }

  async offline({ restarts }) {
    this.isOffline = true
    for (const socket of this.#sockets) socket.close()
    this.#sockets.clear()
    if (!restarts) return
    await this.roost.close()
    this.roost = this.#client()
    this.#followed = undefined
    // With an empty list, this waits for a connection.
    this.roost.connect().catch(() => {})
    await until(this.roost, ({ status }) => status === 'offline')
  }

  async online() {
    this.isOffline = false
    this.roost.retryNow()
    await until(this.roost, ({ status }) => status === 'online' && this.#sockets.size > 0)
  }

  pending() { return this.roost.pending }

  async open({ chat }) { await this.roost.open(chat) }

  /** Each step opens its chat again, so one `close` would leave it open. */
  async close({ chat }) { (await this.roost.open(chat)).end() }

  async send({ chat, text, mentions, ttl, poll, hurries }) {
    await this.#answer((await this.roost.open(chat)).send({ text, mentions, ttl: ttl ?? undefined, poll }), hurries)
  }

  poll(step) { return this.send(step) }

  vote(step) { return this.#change(step, (list, message) => list.vote(message, step.options)) }

  closePoll(step) { return this.#change(step, (list, message) => list.closePoll(message)) }

  /** Without threads it answers as a bot does, without opening the thread. */
  async reply(step) {
    const { thread, text, mentions, ttl, alsoInMain, hurries } = step
    const list = this.threads ? await this.#thread(step) : await this.roost.open(step.chat)
    await this.#answer(list.send({ thread, text, mentions, ttl: ttl ?? undefined, alsoInMain }), hurries)
  }

  async readThread(step) {
    const thread = await this.#thread(step)
    thread.markRead(step.isAll ? undefined : thread.messages.find(({ seq }) => seq === step.seq))
  }

  async readAll({ chat }) { (await this.roost.open(chat)).markRead({ threads: true }) }

  async follow(step) { await (await this.#thread(step)).follow(step.on) }

  async #thread({ chat, thread }) { return (await this.roost.open(chat)).thread(thread) }

  async stream({ chat, text }) {
    const ended = new Promise(resolve => this.#endStreams.push(resolve))
    const opened = await this.roost.open(chat)
    let begin
    const begun = new Promise(resolve => (begin = resolve))
    const answer = opened.stream((async function* () {
      begin()
      yield text
      await ended
    })())
    await this.#answer(Promise.race([begun, answer]))
  }

  finish() {
    for (const end of this.#endStreams.splice(0)) end()
  }

  edit(step) {
    return this.#change(step, (chat, message) => chat.edit(message, step.text, { mentions: step.mentions }))
  }

  delete(step) { return this.#change(step, (chat, message) => chat.delete(message)) }

  hide(step) {
    if (this.isOffline) throw refusal('offline')
    return this.#change({ ...step, hurries: false }, (chat, message) => chat.delete(message, { for: 'me' }))
  }

  react(step) { return this.#change(step, (chat, message) => chat.react(message, '👍')) }

  read(step) { return this.#change(step, (chat, message) => chat.markRead(step.isAll ? undefined : message)) }

  async catchUp({ chat: id }) {
    const chat = await this.roost.open(id).catch(() => null)
    if (chat?.messages[0]) chat.markRead(chat.messages[0])
  }

  async clear({ chat }) {
    await this.roost.open(chat)
    await this.roost.conversations().clear(chat)
  }

  settings({ chat, setting, on }) {
    return this.roost.conversations()[{ muted: 'mute', archived: 'archive', pinned: 'pin' }[setting]](chat, on)
  }

  block({ other, on }) { return on ? this.roost.block(other) : this.roost.unblock(other) }

  async watch(request) {
    this.#screen?.close()
    this.#followed ??= await this.roost.threads()
    this.#screen = await Screen.open(this.roost, this.#followed, request, this.#screen)
  }

  async snapshot({ asks }) { return { asked: asks ? await this.#screen.ask() : null, ...this.#screen.snapshot() } }

  async show({ chats: ids, roots }) {
    const chats = {}
    // The list is taken before opening a chat can load what it lacks.
    const list = () => this.roost.conversations().items.filter(({ role }) => role).map(({ id }) => id)
    const listed = list()
    for (const id of ids) {
      const summary = this.roost.conversations().get(id)
      const chat = await this.roost.open(id).catch(() => null)
      if (!chat) continue
      const messages = messagesOf(chat)
      chats[id] = { summary: summary && summaryOf(summary, chat), isMainLine: this.threads, messages, threads: {} }
      for (const root of roots[id]) chats[id].threads[root] = threadOf(await chat.thread(root))
    }
    this.#followed ??= await this.roost.threads()
    const followed = this.#followed.items
      .map(({ conversationId: chat, seq, unread, mentions }) => ({ chat, seq, unread, mentions }))
    return { pending: this.roost.pending, list: listed, chats, followed }
  }

  async #change(step, change) {
    const find = ({ messages }) => messages.find(({ seq }) => seq === step.seq)
    const chat = await this.roost.open(step.chat)
    const list = find(chat) || step.thread === step.seq || step.op === 'read' ? chat : await this.#thread(step)
    if (!find(list)) throw refusal('unknown_message')
    await this.#answer(change(list, find(list)), step.hurries)
  }

  async #answer(answer, hurries = false) {
    if (hurries || this.isOffline) answer?.catch(() => {})
    else await answer
  }

  #client() {
    const [world, device] = [environment(), this]
    const check = () => {
      if (this.isOffline) throw new TypeError('no network')
    }
    return new Roost({ nodes: [this.url], store: this.#store, ...this.options }, {
      ...world,
      fetch: async (url, options) => {
        check()
        // HTTP requests skip the device's proxy, which runs in this busy process and accepts one connection in each
        // turn of the event loop. A dial would wait there behind all the requests until the SDK gave it up.
        const response = await fetch(url.replace(this.url, this.nodeURL), options)
        if (this.random() < 0.3) await pause(this.random() * 150)
        return response
      },
      webSocket: () => world.webSocket().then(Socket => class extends Socket {
        constructor(...parameters) {
          check()
          super(...parameters)
          device.#sockets.add(this)
        }
      }),
    })
  }
}

const summaryOf = ({ type, title, lastMessage, ttl, history, unread, mentions, clearedTo, ...own }, { members }) => ({
  name: type === 'direct' ? null : title, ttl, history, unread, mentions, clearedTo,
  last: lastMessage?.seq ?? null, lastText: lastMessage?.text ?? null,
  muted: own.muted, archived: own.archived, pinned: own.pinned,
  visibility: own.visibility, membersAdd: own.membersAdd, closed: own.closed,
  threadUnread: own.threadUnread, threadMentions: own.threadMentions, totalUnread: own.totalUnread,
  members: Object.fromEntries(members.map(({ id, role }) => [id, role])),
})

function messagesOf(list) {
  for (const message of list.messages) if (message.state === 'failed') list.discard(message)
  return list.messages.map(messageOf)
}

const threadOf = thread => ({
  following: thread.following, unread: thread.unread, rootText: thread.root?.text ?? null,
  replies: repliesOf(thread), messages: messagesOf(thread),
})

const repliesOf = ({ replies }) =>
  replies && { count: replies.count, lastSeq: replies.lastSeq, userIds: replies.userIds }

const messageOf = ({ seq, sender, text, deleted, streaming, interrupted, mentionsMe, state, reactions, ...more }) => ({
  seq, sender: sender.id, text, deleted, streaming, interrupted, mentionsMe, state,
  reactions: Object.fromEntries(reactions.map(({ emoji, count }) => [emoji, count])),
  myReactions: reactions.filter(({ mine }) => mine).map(({ emoji }) => emoji), pinned: more.pinned,
  thread: more.thread, alsoInMain: more.alsoInMain, replies: repliesOf(more),
  poll: more.poll && { counts: more.poll.counts, closed: more.poll.closed, myVotes: more.poll.myVotes },
})
