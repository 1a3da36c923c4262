import { createHash } from 'node:crypto'
import { environment } from '../../client/base/environment.js'

/** What a node names in each `welcome`. */
export const FEATURES = ['buttons', 'calls', 'changes', 'lean', 'notices', 'polls', 'signals', 'state', 'streams']

/**
 * A cluster in memory, as small as can be, that speaks the protocol of docs/reference/client-protocol.md: for what real
 * nodes can't be made to do at a given moment. Time goes faster here.
 */
export class FakeCluster {
  /** What is read and written in order. Entries of a log are `message` and `changed` frames. */
  users = new Map()
  conversations = new Map()
  /** How far each device has acknowledged, by device and conversation. */
  cursors = new Map()
  sessions = new Set()
  /** Called with each frame and its direction; true cuts the socket instead. */
  cut = (/** @type {'in' | 'out'} */ _direction, /** @type {any} */ _frame) => false
  /** The error that answers an operation, if any. */
  refuse = (/** @type {any} */ _operation) => null
  /** The fields of the refusal that a token gets, by token. */
  endedTokens = new Map()
  /** False: nobody can reach it. */
  isUp = true
  id = 'first'
  /** True: a session whose `seen` is not in the log is told `rewound`. */
  checksSeen = false
  /** Further fields of each `welcome`. */
  welcome = {}
  /** The headers of its responses. */
  headers = { 'cache-control': 'no-store' }

  constructor({ speed = 50 } = {}) {
    this.speed = speed
  }

  /** What a client lives in. */
  world(more = {}) {
    const cluster = this
    return {
      ...environment(),
      now: () => performance.now() * this.speed,
      setTimer: (work, delay) => setTimeout(work, delay / this.speed),
      pause: delay => new Promise(resolve => setTimeout(resolve, delay / this.speed)),
      fetch: (url, options) => this.fetch(url, options),
      webSocket: async () => class extends FakeSocket {
        constructor(url, [, token]) { super(cluster, new URL(url), token) }
      },
      ...more,
    }
  }

  /** A client's socket. @param {URL} url */
  session(url) {
    return new FakeSocket(this, url)
  }

  /** An account, and what its clients need. @param {string} username */
  user(username) {
    const user_id = createHash('md5').update(username).digest('hex')
    this.users.set(user_id, { user_id, username, name: null, avatar: null })
    const token = `x.${Buffer.from(JSON.stringify({ sub: user_id })).toString('base64url')}.x`
    return { id: user_id, options: { nodes: ['http://fake'], getToken: () => token, device: 'one' } }
  }

  /** @param {string} id @param {string[]} members */
  conversation(id, members, type = 'group') {
    this.conversations.set(id, { id, type, name: type === 'group' ? id : null, created_at: '2026-01-01T00:00:00Z', members, log: [], reads: new Map() })
    return id
  }

  // ------------------------------------------------------------------------------------------------------- HTTP

  async fetch(url, { method, headers, body }) {
    await new Promise(setImmediate)
    if (!this.isUp) throw new TypeError('fetch failed')
    const { pathname, searchParams } = new URL(url)
    const refusal = this.endedTokens.get(headers.authorization?.slice('Bearer '.length))
    if (refusal) return Response.json(refusal, { status: refusal.retryable ? 403 : 401 })
    const { sub: me } = JSON.parse(Buffer.from(headers.authorization.split('.')[1], 'base64url').toString())
    const [, , resource, id, part] = pathname.split('/')
    const answer = this.answer(me, method, resource, id, part, searchParams, body && JSON.parse(body))
    const init = { headers: this.headers }
    if (answer === undefined) return Response.json({ code: 'not_found', detail: url }, { ...init, status: 404 })
    return Response.json(answer, init)
  }

  answer(me, method, resource, id, part, query, body) {
    if (resource === 'me') return this.users.get(me)
    if (resource === 'logout') return {}
    if (resource === 'blocks') return []
    if (resource === 'users') return query.get('ids').split(',').map(id => this.users.get(id))
    if (resource !== 'conversations') return undefined
    if (!id && method === 'GET') {
      const mine = [...this.conversations.values()].filter(({ members }) => members.includes(me))
      return { conversations: mine.map(each => this.told(each, me)), next_cursor: null }
    }
    const conversation = this.conversations.get(id)
    if (part === 'messages') return this.history(conversation, query)
    return this.told(conversation, me)
  }

  told({ log, members, reads, ...conversation }, me) {
    const messages = log.filter(({ op }) => op === 'message').map(message => this.current(log, message))
    const read_seq = reads.get(me) ?? 0
    return {
      ...conversation,
      last_seq: log.length,
      revision: log.length + read_seq,
      member_count: members.length,
      members: members.map(id => ({ ...this.users.get(id), role: 'member', read_seq: reads.get(id) ?? 0 })),
      read_seq,
      unread: messages.filter(({ seq, sender_id, deleted }) => seq > read_seq && sender_id !== me && !deleted).length,
      last_message: messages.at(-1) ?? null,
    }
  }

  history({ log }, query) {
    const seqs = query.get('seqs')?.split(',').map(Number)
    const [before, after, size] = ['before', 'after', 'size'].map(key => Number(query.get(key)))
    const messages = log.filter(({ op }) => op === 'message').map(message => this.current(log, message))
    if (seqs) return messages.filter(({ seq }) => seqs.includes(seq))
    if (after || query.has('after')) return messages.filter(({ seq }) => seq > after).slice(0, size)
    return messages.filter(({ seq }) => !before || seq < before).slice(-size).reverse()
  }

  /** A message as it is after its changes. */
  current(log, { op, ...message }) {
    const replies = log.filter(({ op, thread }) => op === 'message' && thread === message.seq)
    const { seq: last_seq, sent_at: last_at, sender_id } = replies.at(-1) ?? {}
    if (last_seq) message.replies = { count: replies.length, last_seq, last_at, user_ids: [sender_id] }
    message.revision = last_seq ?? message.seq
    for (const { kind, seq, target, content, sent_at, pinned } of log.filter(({ op }) => op === 'changed')) {
      if (target !== message.seq) continue
      message.revision = Math.max(message.revision, seq)
      if (kind === 'pin') message.pinned = pinned
      if (kind === 'edit') Object.assign(message, { content, edited_at: sent_at })
      if (kind === 'delete') Object.assign(message, { type: 'deleted', content: null, deleted: true })
    }
    return message
  }

  // --------------------------------------------------------------------------------------------------- sessions

  /** Ends a token and its sessions. */
  endToken(token, reason) {
    this.endedTokens.set(token, { code: 'unauthorized', reason })
    for (const session of [...this.sessions].filter(each => each.token === token)) {
      if (reason) session.onmessage({ data: JSON.stringify({ op: 'signed_out', reason }) })
      session.closed(4401)
    }
  }

  /** Takes an operation once, whatever its repetitions. */
  take(session, operation) {
    const { op, id, conversation_id, seq: target, ...fields } = operation
    const error = session.refusal(operation) ?? this.refuse(operation)
    if (error) return session.refused(operation, error)
    const { log } = this.conversations.get(conversation_id)
    let entry = log.find(entry => entry.id === id)
    if (!entry) {
      const change = op === 'send' ? { op: 'message', type: 'text' } : { op: 'changed', kind: op, target }
      const origin = { sender_id: session.user, origin_device_id: session.device }
      entry = { ...change, ...fields, ...origin, id, conversation_id, seq: log.length + 1, sent_at: Date.now() / 1_000 }
      log.push(entry)
    }
    session.accepted(operation, entry)
    for (const each of this.sessions) each.catchUp()
  }
}

/** A client's socket with its session at the node. */
class FakeSocket {
  OPEN = 1
  readyState = 0
  /** How far this session has written, by conversation. */
  #written = new Map()
  #unacknowledged = []
  /** By conversation: what was refused first, and has to come first. */
  #held = new Map()
  #n = 0

  constructor(cluster, url, token) {
    this.token = token
    this.cluster = cluster
    this.user = url.pathname.split('/')[3]
    this.device = url.searchParams.get('device_id')
    this.seen = url.searchParams.get('seen')
    setImmediate(() => {
      if (!cluster.isUp || this.readyState === 3) return this.closed(1006)
      const refusal = cluster.endedTokens.get(token)
      if (refusal) {
        this.onmessage({ data: JSON.stringify({ op: 'error', ...refusal }) })
        return this.closed(refusal.retryable ? 4403 : 4401)
      }
      for (const other of cluster.sessions) if (other.user === this.user && other.device === this.device) other.closed(4409)
      this.readyState = 1
      cluster.sessions.add(this)
      const [id, seq, sentAt] = url.searchParams.get('seen')?.split(',') ?? []
      const rewound = cluster.checksSeen && id && String(cluster.conversations.get(id).log[seq - 1]?.sent_at) !== sentAt
      const more = { ...(rewound && { rewound }), ...cluster.welcome }
      this.tell({ op: 'welcome', cluster_id: cluster.id, heartbeat: 30, window: 256, features: FEATURES, ...more })
      this.catchUp()
      this.tell({ op: 'caught_up' })
    })
  }

  /** After a refusal that will pass, all that follows in the conversation is refused until that one comes again. */
  refusal({ id, conversation_id }) {
    const held = this.#held.get(conversation_id)
    return held && held.id !== id ? held.error : null
  }

  refused({ id, conversation_id }, error) {
    if (error.retryable && !this.#held.has(conversation_id)) this.#held.set(conversation_id, { id, error })
    this.tell({ op: 'error', id, ...error })
  }

  accepted({ id, conversation_id }, { seq, sent_at }) {
    this.#held.delete(conversation_id)
    this.tell({ op: 'accepted', id, conversation_id, seq, sent_at })
  }

  /** Writes what this device has not got yet. */
  catchUp() {
    for (const { id, members, log } of this.cluster.conversations.values()) {
      if (!members.includes(this.user)) continue
      const from = this.#written.get(id) ?? this.cluster.cursors.get(`${this.user}/${this.device}/${id}`) ?? 0
      for (const entry of log.slice(from)) {
        if (this.#unacknowledged.length >= 256) return
        this.#written.set(id, entry.seq)
        const isOwn = entry.origin_device_id === this.device && entry.sender_id === this.user
        const target = log[entry.target - 1]
        // The cursor stays before a change until its `updated` is acknowledged.
        if (!isOwn) this.#deliver({ ...this.cluster.current(log, entry), op: entry.op }, id, entry.seq - (target ? 1 : 0))
        if (!target) continue
        this.#deliver({ op: 'updated', message: this.cluster.current(log, target) }, id, entry.seq)
        const { members: _, ...counts } = this.cluster.told(this.cluster.conversations.get(id), this.user)
        this.tell({ op: 'conversation', conversation: counts })
      }
    }
  }

  #deliver(frame, id, seq) {
    this.#unacknowledged.push({ n: ++this.#n, id, seq })
    this.tell({ ...frame, n: this.#n })
  }

  tell(frame) {
    if (this.readyState !== 1) return
    const text = JSON.stringify(frame)
    setImmediate(() => {
      if (this.readyState !== 1) return
      if (this.cluster.cut('out', frame)) return this.closed(1006)
      this.onmessage({ data: text })
    })
  }

  send(text) {
    const frame = JSON.parse(text)
    if (this.cluster.cut('in', frame)) return this.closed(1006)
    setImmediate(() => this.hear(frame))
  }

  hear(frame) {
    const { cluster } = this
    if (!cluster.sessions.has(this)) return
    if (frame.op === 'ping') return this.tell({ op: 'pong' })
    if (frame.op.startsWith('call.')) return cluster.hearCall(this, frame)
    if (frame.op === 'read') return cluster.conversations.get(frame.conversation_id).reads.set(this.user, frame.seq)
    if (['send', 'edit', 'delete', 'react', 'pin'].includes(frame.op)) return cluster.take(this, frame)
    if (frame.op !== 'ack') return
    while (this.#unacknowledged[0]?.n <= frame.n) {
      const { id, seq } = this.#unacknowledged.shift()
      cluster.cursors.set(`${this.user}/${this.device}/${id}`, seq)
    }
    this.catchUp()
  }

  close() {
    this.closed(1000)
  }

  closed(code) {
    if (this.readyState === 3) return
    this.readyState = 3
    this.cluster.sessions.delete(this)
    setImmediate(() => this.onclose({ code }))
  }
}
