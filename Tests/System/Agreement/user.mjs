import { attentionOf } from './attention.mjs'

export const PASSWORD = 'correct horse battery'

export const isInMain = ({ thread, also_in_main }) => !thread || Boolean(also_in_main)

/** An account that asks the node itself, without any SDK. */
export class User {
  /** By conversation and root: what the steps may have done to this user's place in a thread. */
  #inThreads = {}

  static async register(url, username) {
    await Object.assign(new User(), { url }).call('POST', '/register', { username, password: PASSWORD })
    return User.logIn(url, username)
  }

  static logIn(url, username) { return Object.assign(new User(), { url, username }).logIn() }

  async logIn() {
    this.token = undefined
    const credentials = { username: this.username, password: PASSWORD }
    const { access_token: token, user_id: id } = await this.call('POST', '/login', credentials)
    return Object.assign(this, { token, id })
  }

  /** Call it for each step of anybody that is about a message. */
  noteStep({ op, chat, thread, mentions = [], on }, isOwn) {
    const steps = ((this.#inThreads[chat] ??= {})[thread] ??= {})
    steps.mayHaveRead ||= isOwn && (op === 'readThread' || op === 'reply')
    steps.mayHaveUnfollowed ||= isOwn && op === 'follow' && !on
    steps.mayHaveJumped ||= isOwn ? op === 'follow' : mentions.includes(this.id) || mentions.includes('all')
  }

  async call(method, path, body) {
    const headers = { 'content-type': 'application/json', ...(this.token && { authorization: `Bearer ${this.token}` }) }
    const response = await fetch(`${this.url}/api${path}`, { method, headers, body: body && JSON.stringify(body) })
    const answer = await response.json()
    if (!response.ok) throw Object.assign(new Error(`${method} ${path}: ${answer.detail}`), { code: answer.code })
    return answer
  }

  /** The messages that the node gives this user, oldest first. Undefined if they were never a member. */
  async history(id, filter = '') {
    // Anybody can read an open group that shows its history, but only those who have joined it have settings.
    if (!await this.call('GET', `/conversations/${id}/me`).catch(unlessStranger)) return undefined
    return (await this.call('GET', `/conversations/${id}/messages?size=100${filter}`).catch(unlessStranger))?.reverse()
  }

  /** What each device of this user has to show, by the node's answers. `ids` are all conversations that may exist. */
  async expected(ids) {
    const { conversations } = await this.call('GET', '/conversations?limit=100')
    const blocked = (await this.call('GET', '/blocks')).map(({ user_id }) => user_id)
    const followed = (await this.call('GET', '/threads?limit=50')).threads
      .map(({ conversation_id: chat, root: { seq }, unread, mentions }) => ({ chat, seq, unread, mentions }))
    const chats = {}
    for (const id of ids) {
      const [told, history] = [conversations.find(each => each.id === id), await this.history(id)]
      if (!history) continue
      const there = history.filter(({ deleted, expires_at }) => !(deleted && expires_at))
      chats[id] = await (told ? this.#listed(told, there, blocked) : this.#unlisted(id, there, blocked))
      // An expired root is a placeholder in the main line.
      chats[id].mainLine = history.filter(each => isInMain(each) && (there.includes(each) || each.replies))
        .map(each => chats[id].messages.find(({ seq }) => seq === each.seq) ?? this.#message(each, blocked))
      if (!told) continue
      const threads = await this.#threads(id, history, chats[id].messages)
      Object.assign(chats[id], threads, attentionOf(this.id, told, chats[id].messages, history, threads.places))
    }
    return { conversations, chats, followed }
  }

  /**
   * The threads that have replies, by root, and the seqs of the node's filtered pages beside those of its history.
   * `places` has the user's place in each thread. It is unknown if neither its root nor a reply can be read.
   */
  async #threads(id, history, messages) {
    const seqs = some => some.map(({ seq }) => seq)
    const pages = { main: seqs(await this.history(id, '&main=true')) }
    const pagesByHistory = { main: seqs(history.filter(isInMain)) }
    const [threads, places] = [{}, {}]
    for (const seq of new Set(history.flatMap(({ thread }) => thread ?? []))) {
      const hasReplies = history.some(({ thread, deleted }) => thread === seq && !deleted)
      const told = await this.call('GET', `/conversations/${id}/threads/${seq}`).catch(error => {
        if (hasReplies || error.code !== 'unknown_message') throw error
        return {}
      })
      const { root, following, unread, mentions, read_seq: readSeq } = told
      places[seq] = { following, unread, mentions, readSeq, ...this.#inThreads[id]?.[seq] }
      if (!hasReplies) continue
      const replies = messages.filter(({ thread }) => thread === seq)
      const rootText = root.unavailable ? null : messageOf(root).text
      threads[seq] = { following, unread, rootText, replies: repliesOf(root), messages: replies }
      pages[seq] = seqs(await this.history(id, `&thread=${seq}`))
      pagesByHistory[seq] = seqs(history.filter(({ thread }) => thread === seq))
    }
    return { threads, places, pages, pagesByHistory }
  }

  async #listed(told, there, blocked) {
    const messages = there.map(message => this.#message(message, blocked))
    for (const message of messages.filter(({ sender }) => sender === this.id)) {
      const state = await this.#delivery(told, message.seq)
      message.state = state === 'read' && message.thread && !message.alsoInMain ? 'delivered' : state
    }
    return {
      summary: {
        ...summaryOf(told),
        members: Object.fromEntries(told.members.map(({ user_id, role }) => [user_id, role])),
      },
      messages,
    }
  }

  async #unlisted(id, there, blocked) {
    const { left, cleared_to: clearedTo } = await this.call('GET', `/conversations/${id}/me`)
    // The directory is forbidden to guests, who cannot browse.
    const listing = await this.call('GET', `/directory/${id}`)
      .catch(error => error.code === 'forbidden' ? undefined : unlessStranger(error))
    const messages = there.map(message => this.#message(message, blocked))
    return { left, clearedTo, isBrowsable: listing?.readable, messages }
  }

  #message(message, blocked) {
    const isNamed = message.mentions?.some(name => name === this.id || name === 'all') ?? false
    return { ...messageOf(message), mentionsMe: isNamed && !blocked.includes(message.sender_id) }
  }

  async #delivery({ id, members }, seq) {
    const { receipts } = await this.call('GET', `/conversations/${id}/messages/${seq}/receipts`)
    const wasSent = ({ missed = [] }) => !missed.some(({ from, to }) => from <= seq && seq <= to)
    const receivers = members.filter(member => member.user_id !== this.id && wasSent(member))
    const active = receivers.filter(({ disabled }) => !disabled)
    const others = (active.length > 0 ? active : receivers)
      .map(member => receipts.find(({ user_id }) => user_id === member.user_id))
    if (others.length === 0 || others.includes(undefined)) return 'sent'
    return others.every(({ read }) => read) ? 'read' : 'delivered'
  }
}

/** A node's conversation without its members, in the form in which drivers show them. */
export const summaryOf = ({ last_message: last, unread, mentions, ...more }) => ({
  last: last?.seq ?? null, lastText: last ? messageOf(last).text : null, unread, mentions,
  threadUnread: more.thread_unread, threadMentions: more.thread_mentions, totalUnread: more.total_unread,
  name: more.name, ttl: more.ttl, history: more.history, visibility: more.visibility,
  membersAdd: more.members_add ?? false, clearedTo: more.cleared_to, archived: more.archived, pinned: more.pinned,
  muted: more.muted_until > Date.now() / 1_000, closed: more.closed ?? false,
})

/** A node's message, in the form in which drivers show it. */
export const messageOf = ({ seq, sender_id: sender, content, deleted = false, streaming = false, ...more }) => ({
  seq, sender, deleted, streaming, interrupted: more.interrupted ?? false, revision: more.revision,
  // Only devices have the pieces of an answer whose end has not reached the user.
  text: streaming || (more.interrupted && !more.edited_at) ? undefined : content ?? '',
  reactions: more.reactions ?? {}, myReactions: more.my_reactions ?? [], pinned: more.pinned ?? false,
  thread: more.thread ?? null, alsoInMain: more.also_in_main ?? false, replies: repliesOf(more),
  poll: more.poll ? { counts: more.poll.counts, closed: more.poll.closed, myVotes: more.my_votes ?? [] } : null,
})

const repliesOf = ({ replies }) =>
  (replies ? { count: replies.count, lastSeq: replies.last_seq, userIds: replies.user_ids } : null)

function unlessStranger(error) {
  if (!['not_member', 'unknown_conversation'].includes(error.code)) throw error
}
