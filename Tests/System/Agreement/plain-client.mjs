// The least that a client has to do, without any SDK. It keeps the copy with the higher revision, adds one for a plain
// message, obeys `reload`, and asks for the list after each welcome. It only watches, and never sends or reads.

import { setTimeout as pause } from 'node:timers/promises'
import { NodeWebSocket } from '../../../Clients/JavaScript/client/node-websocket.js'
import { messageOf, summaryOf, User } from './user.mjs'

const Socket = globalThis.WebSocket ?? NodeWebSocket
const clients = new Map()

/** Does what the request says on one of the devices that run the plain client. */
export async function drive(request) {
  if (request.op === 'start') clients.set(request.device, new PlainClient())
  const client = clients.get(request.device)
  if (request.op === 'stop') clients.delete(request.device)
  return await client[request.op](request)
}

const isPlain = ({ thread, call, deleted, hidden }) => !thread && !call && !deleted && !hidden
const wins = (copy, known) => !known || copy.revision >= known.revision
const inOrder = ({ messages }) => [...messages.values()].sort((one, other) => one.seq - other.seq)
const isPast = time => time * 1_000 <= Date.now()

class PlainClient {
  #conversations = new Map()
  /** By conversation: its `messages` by seq, and whether its history `isLoaded`. Only `reload` loads it again. */
  #chats = new Map()
  #user
  #socket

  async start({ url, username }) {
    this.#user = await User.logIn(url, username)
    this.online()
  }

  /** The cluster was restored, so all that the client keeps is void. */
  signInAgain(request) {
    this.offline({ restarts: true })
    this.#chats.clear()
    return this.start({ ...request, url: this.#user.url })
  }

  stop() { this.offline({}) }

  /** Frames that are on their way are lost. A restart keeps only the messages. */
  offline({ restarts }) {
    const socket = this.#socket
    this.#socket = undefined
    socket?.close()
    if (restarts) this.#conversations.clear()
  }

  online() {
    if (this.#socket) return
    const { url, token } = this.#user
    const path = '/api/ws/me?device_id=plain&start=now&features=changes,streams,polls,state'
    const socket = (this.#socket = new Socket(url.replace('http', 'ws') + path, ['roost.v1', token]))
    socket.onmessage = ({ data }) => {
      if (socket !== this.#socket) return
      const frame = JSON.parse(data)
      this.#receive(frame)
      if (frame.n) socket.send(JSON.stringify({ op: 'ack', n: frame.n }))
    }
    socket.onclose = async () => {
      await pause(200)
      if (socket !== this.#socket) return
      this.#socket = undefined
      this.online()
    }
  }

  pending() { return 0 }

  show({ chats: ids }) {
    const chats = {}
    for (const id of ids.filter(each => this.#chats.has(each))) {
      const { left = true, cleared_to = 0, ...conversation } = this.#conversations.get(id) ?? {}
      const messages = inOrder(this.#chats.get(id))
        .filter(({ seq, hidden, expires_at = Infinity }) => seq > cleared_to && !hidden && !isPast(expires_at))
      const summary = left ? undefined : summaryOf({ ...conversation, cleared_to })
      chats[id] = { summary, messages: messages.map(messageOf) }
    }
    return { chats, showsCountsAsTold: true }
  }

  #receive(frame) {
    switch (frame.op) {
      case 'welcome': return this.#loadList()
      case 'message': return this.#keepMessage(frame)
      case 'updated': return this.#keepMessage(frame.message)
      case 'conversation': return this.#keepConversation({ left: frame.left, ...frame.conversation })
      case 'reload':
        this.#chats.delete(frame.conversation_id)
        return this.#chat(frame.conversation_id)
    }
  }

  #keepMessage(message) {
    const { messages } = this.#chat(message.conversation_id)
    if (!wins(message, messages.get(message.seq))) return
    messages.set(message.seq, message)
    this.#count(message.conversation_id)
  }

  #keepConversation(copy) {
    if (!wins(copy, this.#conversations.get(copy.id))) return
    this.#conversations.set(copy.id, { ...copy, left: copy.left ?? false })
    this.#count(copy.id)
  }

  /** Adds the plain messages that the node's copy of the conversation does not include yet. */
  #count(id) {
    const conversation = this.#conversations.get(id)
    for (const message of inOrder(this.#chat(id)).filter(each => isPlain(each) && each.seq > conversation?.last_seq)) {
      const isOwn = message.sender_id === this.#user.id
      const added = isOwn ? -conversation.unread : 1
      conversation.unread += added
      conversation.total_unread += added
      if (isOwn) conversation.mentions = 0
      Object.assign(conversation, { last_seq: message.seq, last_message: message })
    }
  }

  #chat(id) {
    if (!this.#chats.has(id)) {
      this.#chats.set(id, { messages: new Map(), isLoaded: false })
      this.#loadHistory(id)
    }
    return this.#chats.get(id)
  }

  async #loadHistory(id) {
    const chat = this.#chats.get(id)
    const history = await this.#ask(async () => await this.#user.history(id) ?? [])
    // A page that was asked for before a `reload` is dropped.
    if (!history || chat !== this.#chats.get(id)) return
    chat.isLoaded = true
    for (const message of history) this.#keepMessage(message)
  }

  async #loadList() {
    for (const [id, { isLoaded }] of this.#chats) if (!isLoaded) this.#loadHistory(id)
    const list = await this.#ask(() => this.#user.call('GET', '/conversations'))
    for (const conversation of list?.conversations ?? []) this.#keepConversation(conversation)
    for (const id of [...this.#chats.keys()].filter(each => !list?.conversations.some(({ id }) => id === each))) {
      const get = path => this.#user.call('GET', `/conversations/${id}${path}`)
      const conversation = await this.#ask(() => get('/me').then(own => (own.left ? own : get(''))))
      if (conversation) this.#keepConversation(conversation)
    }
  }

  /** Asks until the node answers. Gives nothing if the session ends first. */
  async #ask(call) {
    for (const socket = this.#socket; socket && socket === this.#socket; await pause(300)) {
      const answer = await call().catch(() => undefined)
      if (answer && socket === this.#socket) return answer
    }
  }
}
