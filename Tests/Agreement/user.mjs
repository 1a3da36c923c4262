export const PASSWORD = 'correct horse battery'

export const isInMain = ({ thread, also_in_main }) => !thread || Boolean(also_in_main)

/** An account that asks the node itself, without any SDK. */
export class User {
  static async register(url, username) {
    const user = Object.assign(new User(), { url, username })
    await user.call('POST', '/register', { username, password: PASSWORD })
    const { access_token: token, user_id: id } = await user.call('POST', '/login', { username, password: PASSWORD })
    return Object.assign(user, { token, id })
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
    return (await this.call('GET', `/conversations/${id}/messages?size=100${filter}`).catch(unlessStranger))?.reverse()
  }

  /** What each device of this user has to show, by the node's answers. `ids` are all conversations that may exist. */
  async expected(ids) {
    const { conversations } = await this.call('GET', '/conversations')
    const blocked = (await this.call('GET', '/blocks')).map(({ user_id }) => user_id)
    const followed = (await this.call('GET', '/threads?limit=50')).threads
      .map(({ conversation_id: chat, root: { seq }, unread, mentions }) => ({ chat, seq, unread, mentions }))
    const chats = {}
    for (const id of ids) {
      const [told, history] = [conversations.find(each => each.id === id), await this.history(id)]
      if (!history) continue
      const there = history.filter(({ deleted, expires_at }) => !(deleted && expires_at))
      chats[id] = await (told ? this.#listed(told, there, blocked) : this.#unlisted(id, history, there, blocked))
      // An expired root is a placeholder in the main line.
      chats[id].mainLine = history.filter(each => isInMain(each) && (there.includes(each) || each.replies))
        .map(each => chats[id].messages.find(({ seq }) => seq === each.seq) ?? this.#message(each, blocked))
      if (told) Object.assign(chats[id], await this.#threads(id, history, chats[id].messages))
    }
    return { conversations, chats, followed }
  }

  /** The threads that have replies, by root, and the seqs of the node's filtered pages beside those of its history. */
  async #threads(id, history, messages) {
    const seqs = some => some.map(({ seq }) => seq)
    const pages = { main: seqs(await this.history(id, '&main=true')) }
    const pagesByHistory = { main: seqs(history.filter(isInMain)) }
    const threads = {}
    for (const seq of new Set(history.flatMap(({ thread, deleted }) => (thread && !deleted ? thread : [])))) {
      const { root, following, unread } = await this.call('GET', `/conversations/${id}/threads/${seq}`)
      const replies = messages.filter(({ thread }) => thread === seq)
      const rootText = root.unavailable ? null : this.#message(root, []).text
      threads[seq] = { following, unread, rootText, replies: repliesOf(root), messages: replies }
      pages[seq] = seqs(await this.history(id, `&thread=${seq}`))
      pagesByHistory[seq] = seqs(history.filter(({ thread }) => thread === seq))
    }
    return { threads, pages, pagesByHistory }
  }

  async #listed(told, there, blocked) {
    const messages = there.map(message => this.#message(message, blocked))
    for (const message of messages.filter(({ sender }) => sender === this.id)) {
      const state = await this.#delivery(told, message.seq)
      message.state = state === 'read' && message.thread && !message.alsoInMain ? 'delivered' : state
    }
    const counted = messages.filter(({ seq, sender, deleted }) => seq > told.read_seq && sender !== this.id && !deleted)
      .filter(({ thread, alsoInMain }) => !thread || alsoInMain)
    return {
      summary: {
        name: told.name, ttl: told.ttl, history: told.history, last: told.last_message?.seq ?? null,
        lastText: told.last_message ? this.#message(told.last_message, blocked).text : null,
        unread: told.unread, mentions: told.mentions, threadUnread: told.thread_unread, clearedTo: told.cleared_to,
        muted: told.muted_until > Date.now() / 1_000, archived: told.archived, pinned: told.pinned,
        members: Object.fromEntries(told.members.map(({ user_id, role }) => [user_id, role])),
      },
      byHistory: {
        last: there.at(-1)?.seq ?? null, unread: counted.length,
        mentions: counted.filter(({ mentionsMe }) => mentionsMe).length,
      },
      messages,
    }
  }

  async #unlisted(id, history, there, blocked) {
    const { left, cleared_to: clearedTo } = await this.call('GET', `/conversations/${id}/me`)
    const expired = history.filter(message => !there.includes(message)).map(({ seq }) => seq)
    return { left, clearedTo, expired, messages: there.map(message => this.#message(message, blocked)) }
  }

  #message({ seq, sender_id: sender, content, deleted = false, streaming = false, ...more }, blocked) {
    const isNamed = more.mentions?.some(name => name === this.id || name === 'all') ?? false
    return {
      seq, sender, deleted, streaming, interrupted: more.interrupted ?? false, reactions: more.reactions ?? {},
      // Only devices have the pieces of an answer whose end has not reached the user.
      text: streaming || (more.interrupted && !more.edited_at) ? undefined : content ?? '',
      mentionsMe: isNamed && !blocked.includes(sender),
      thread: more.thread ?? null, alsoInMain: more.also_in_main ?? false, replies: repliesOf(more),
      poll: more.poll ? { counts: more.poll.counts, closed: more.poll.closed, myVotes: more.my_votes } : null,
    }
  }

  async #delivery({ id, members }, seq) {
    const { receipts } = await this.call('GET', `/conversations/${id}/messages/${seq}/receipts`)
    const wasSent = ({ missed = [] }) => !missed.some(({ from, to }) => from <= seq && seq <= to)
    const others = members.filter(member => member.user_id !== this.id && wasSent(member))
      .map(member => receipts.find(({ user_id }) => user_id === member.user_id))
    if (others.length === 0 || others.includes(undefined)) return 'sent'
    return others.every(({ read }) => read) ? 'read' : 'delivered'
  }
}

const repliesOf = ({ replies }) =>
  (replies ? { count: replies.count, lastSeq: replies.last_seq, userIds: replies.user_ids } : null)

function unlessStranger(error) {
  if (!['not_member', 'unknown_conversation'].includes(error.code)) throw error
}
