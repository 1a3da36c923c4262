import { RoostError } from './errors.js'
import { isEvent } from './timeline.js'
import { MAX_COUNTED, needsRecount, seeing, stillCounted } from './unread.js'

/**
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {{ conversations: ConversationRecord[], next_cursor: string | null, incomplete?: true }} Page
 */

const PAGE = 50
/** After each welcome: so many pages of the list at most, and so many conversations that are not on it. */
const MAX_PAGES = 20
const MAX_UNLISTED = 100
/** All members hear of a deletion at once, so each asks at a random moment within this time. */
const RECOUNT_WITHIN = 500

/** Keeps the user's conversations in step with the cluster, in all that a session does not tell. */
export class Catalog {
  #core
  /** @type {Set<string>} */
  #toRecount = new Set()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** Brings all that this device has stored up to date. */
  async refresh() {
    const { state, people } = this.#core
    const unseen = new Set(state.conversations.keys())
    const isFirst = state.cursor === undefined
    /** @type {string | null} */
    let cursor = null
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      /** @type {Page} */
      const page = await this.#loadPage(cursor, isFirst)
      for (const { id } of page.conversations) unseen.delete(id)
      cursor = page.next_cursor
      if (!cursor || [...unseen].every(id => state.conversations.get(id)?.left)) break
    }
    for (const id of [...unseen].slice(0, MAX_UNLISTED)) await this.#loadOwnSettings(id)
    const listed = [...state.conversations.values()].filter(({ left }) => !left)
    people.refreshAllBut(new Set(listed.flatMap(({ members }) => members.map(({ user_id }) => user_id))))
    for (const { id } of listed) await this.#loadDisappearing(id)
  }

  /** The next page of the list. */
  async loadMore() {
    await this.#loadPage(this.#core.state.cursor ?? null, true)
  }

  /** @param {string | null} cursor @param {boolean} isFurther than the list has been loaded so far */
  async #loadPage(cursor, isFurther) {
    /** @type {Page} */
    const page = await this.#core.http.get('/conversations', { limit: PAGE, cursor })
    this.#tellReadMarks(page.conversations)
    this.#core.learn([
      ...page.conversations.map(conversation => ({ op: 'conversation', conversation })),
      ...(isFurther && !page.incomplete ? [{ op: 'listed', cursor: page.next_cursor }] : []),
    ])
    // What came is shown, but the page has to be asked for again.
    if (page.incomplete) throw new RoostError('unavailable', 'the list is incomplete', { retryable: true })
    return page
  }

  /**
   * Up to `seq`, or all.
   * @param {string} id @param {number} [seq] @param {number} [unread] how many come after it
   */
  markRead(id, seq, unread = 0) {
    const { state, tabs } = this.#core
    const read = seeing(state, id, seq ?? state.conversations.get(id)?.last_seq ?? 0, unread)
    if (read) this.#core.learn([read])
    if (read?.seq) tabs.ask('say', { op: 'read', conversation_id: id, seq: read.seq })
  }

  /**
   * What was read without a connection, other devices have to hear of now.
   * @param {ConversationRecord[]} told
   */
  #tellReadMarks(told) {
    const { state, tabs } = this.#core
    for (const { id, read_seq: theirs } of told) {
      const ours = state.conversations.get(id)?.read_seq ?? 0
      if (theirs !== undefined && ours > theirs) tabs.ask('say', { op: 'read', conversation_id: id, seq: ours })
    }
  }

  /**
   * All that nodes tell of a conversation that the user has left. Those of version 1.0 refuse even that.
   * @param {string} id
   */
  async #loadOwnSettings(id) {
    const conversation = await this.#core.http.get(`/conversations/${id}/me`).catch(unlessRetryable)
    if (conversation) this.#core.learn([{ op: 'conversation', conversation }])
  }

  /**
   * To take unread messages out of the counts without a connection, one has to know when they disappear.
   * @param {string} id
   */
  async #loadDisappearing(id) {
    const known = this.#core.state.conversations.get(id)
    if (!known?.ttl && !known?.last_message?.expires_at) return
    const wanted = Math.min(known.unread ?? 0, MAX_COUNTED)
    if (stillCounted(known).length >= wanted) return
    let after = known.read_seq ?? 0
    for (let loaded = 0; loaded < MAX_COUNTED; loaded += PAGE) {
      const page = await this.messages(id, { after, size: PAGE }).catch(unlessRetryable)
      if (!page || page.length < PAGE) return
      after = page[PAGE - 1].seq
    }
  }

  /**
   * A page of history, as the node gives it.
   * @param {string} id @param {Record<string, number | string | null>} query
   * @returns {Promise<import('./wire').MessageRecord[]>}
   */
  async messages(id, query) {
    /** @type {import('./wire').MessageRecord[]} */
    const messages = await this.#core.http.get(`/conversations/${id}/messages`, query)
    this.#core.learn([{ op: 'loaded', conversation_id: id, messages: messages.filter(each => !isEvent(each)) }])
    return messages
  }

  /** @param {string} path of an invite or an open conversation @returns {Promise<string>} the conversation's id */
  async join(path) {
    const conversation = await this.#core.http.post(`${path}/join`, {})
    this.#core.learn([{ op: 'conversation', conversation }])
    return conversation.id
  }

  /** @param {string} id */
  async fetch(id) {
    const conversation = await this.#core.http.get(`/conversations/${id}`).catch(async error => {
      const former = !error.retryable && (await this.#former(id).catch(unlessRetryable))
      if (!former) throw error
      return former
    })
    this.#core.learn([{ op: 'conversation', conversation }])
  }

  /**
   * A group that the user has left, perhaps before this device knew it. Nodes tell its messages, but not its name.
   * @param {string} id
   */
  async #former(id) {
    const settings = await this.#core.http.get(`/conversations/${id}/me`)
    const [last] = await this.messages(id, { size: 1 })
    if (this.#core.state.conversations.has(id)) return settings
    return last && {
      type: 'group', name: 'Former group', members: [], member_count: 0, last_seq: last.seq, last_message: last,
      created_at: new Date(last.sent_at * 1_000).toISOString(), ...settings,
    }
  }

  async loadBlocked() {
    /** @type {import('./people.js').Told[]} */
    const blocked = await this.#core.http.get('/blocks')
    this.#core.tell([{ op: 'blocked', user_ids: blocked.map(user => user.user_id) }])
    return blocked
  }

  /**
   * Asks about a conversation that nobody has told of.
   * @param {string} id
   */
  async know(id) {
    if (!this.#core.state.conversations.has(id)) await this.fetch(id).catch(() => {})
  }

  /**
   * Asks for what a frame implies and no frame tells.
   * @param {ConversationRecord} known as it was before @param {import('./wire').Frame} frame
   */
  follow(known, frame) {
    const core = this.#core
    if (needsRecount(known, frame)) this.recount(known.id)
    // A member who returns was not told what was edited or deleted meanwhile.
    if (frame.added?.includes(core.state.me)) this.messages(known.id, { before: frame.seq, size: 100 }).catch(() => {})
  }

  /**
   * Asks soon, once for many changes. If that fails, the list after the next welcome has the answer.
   * @param {string} id
   */
  async recount(id) {
    if (this.#toRecount.has(id)) return
    const { environment } = this.#core
    this.#toRecount.add(id)
    await environment.pause(environment.random() * RECOUNT_WITHIN)
    this.#toRecount.delete(id)
    if (this.#core.isWanted) await this.fetch(id).catch(() => {})
  }
}

/** @param {import('./errors.js').RoostError} error */
function unlessRetryable(error) {
  if (error.retryable) throw error
}
