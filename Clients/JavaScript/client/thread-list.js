// The list of the threads that the user follows. Like `thread.js`, it is loaded on demand and is given what it needs.

import { mayChangeThreads, repeater } from './base/repeater.js'

/**
 * @typedef {import('./core/core.js').Core} Core
 * @typedef {import('./base/wire').ThreadRecord} ThreadRecord
 * @typedef {import('./base/wire').MessageRecord} MessageRecord
 * @typedef {import('../client').FollowedThread} FollowedThread
 *
 * @typedef {object} Parts
 * @property {typeof import('./api/live.js').Live} Live
 * @property {typeof import('./base/memo.js').Memo} Memo
 */

const PAGE = 20
/** Nodes give no more threads at once. */
const MAX_PAGE = 50
/** When the list is loaded again, it is cut back to so many. */
const MAX_RELOADED = 500

/**
 * @param {Core} core @param {boolean} onlyUnread
 * @param {Set<{ changed(): void }>} lists the open lists, which the client tells of each change @param {Parts} parts
 * @returns {Promise<import('../client').Threads>}
 */
export async function openThreads(core, onlyUnread, lists, { Live, Memo }) {
  const { catalog, expiry, http, state, views } = core

  /** @extends {Live<import('../client').ThreadsState>} */
  class Threads extends Live {
    /** @type {ThreadRecord[]} */
    #threads = []
    /** @type {string | null} */
    #cursor = null
    #isIncomplete = false
    #isOpen = true
    /** @type {Promise<unknown>} loads run one after the other */
    #loading = Promise.resolve()
    /** @type {import('./base/memo.js').Memo<FollowedThread>} */
    #items = new Memo()
    #refresh = repeater(core, () => this.#load(false))

    async open() {
      core.listeners.add(this.#hear)
      lists.add(this)
      await this.#load(false).catch(error => {
        this.close()
        throw error
      })
    }

    /** @override @returns {import('../client').ThreadsState} */
    snapshot() {
      const items = this.#threads.flatMap(thread => this.#item(thread) ?? [])
      return { items, hasMore: this.#cursor !== null, incomplete: this.#isIncomplete }
    }

    get items() { return this.getSnapshot().items }
    get hasMore() { return this.getSnapshot().hasMore }
    get incomplete() { return this.getSnapshot().incomplete }

    loadMore() { return this.#load(true) }

    async markRead() {
      await http.post('/threads/read', {})
      await this.#load(false)
    }

    close() {
      this.#isOpen = false
      core.listeners.delete(this.#hear)
      lists.delete(this)
    }

    /** @param {ThreadRecord} thread */
    #item(thread) {
      const { conversation_id: conversationId, root: record } = thread
      const { root, replies } = views.root(record.unavailable ? undefined : /** @type {any} */ (record), record)
      if (!replies) return undefined
      const marks = state.conversations.get(conversationId)?.thread_marks ?? {}
      const isRead = Math.max(marks[0] ?? 0, marks[record.seq] ?? 0) >= replies.lastSeq
      const { unread = 0, mentions = 0 } = isRead ? {} : thread
      return this.#items.get(thread, [root, replies, unread], () =>
        ({ conversationId, seq: record.seq, root, replies, unread, mentions }))
    }

    /** @param {boolean} isMore the next page is wanted, and not what is shown once more */
    #load(isMore) {
      const loaded = this.#loading.then(() => this.#loadPages(isMore))
      this.#loading = loaded.catch(() => {})
      return loaded
    }

    /** @param {boolean} isMore */
    async #loadPages(isMore) {
      if (!this.#isOpen || (isMore && !this.#cursor)) return
      const asked = state.recent.heard
      const wanted = isMore ? PAGE : Math.min(Math.max(PAGE, this.#threads.length), MAX_RELOADED)
      /** @type {ThreadRecord[]} */
      const found = []
      let [cursor, isIncomplete] = isMore ? [this.#cursor, this.#isIncomplete] : [null, false]
      do {
        const limit = Math.min(wanted - found.length, MAX_PAGE)
        const page = await http.get('/threads', { limit, cursor, unread: onlyUnread ? 'true' : null })
        found.push(...page.threads)
        cursor = page.next_cursor
        isIncomplete ||= Boolean(page.incomplete)
      } while (cursor && found.length < wanted)
      await Promise.all([...new Set(found.map(each => each.conversation_id))].map(id => catalog.know(id)))
      const all = [...(isMore ? this.#threads : []), ...found.map(thread => upToDate(thread, asked))]
      this.#threads = [...new Map(all.map(each => [`${each.conversation_id}/${each.root.seq}`, each])).values()]
      this.#cursor = cursor
      this.#isIncomplete = isIncomplete
      this.changed()
      if (isIncomplete) this.#refresh()
    }

    /** @param {import('./base/wire').Frame} frame */
    #hear = frame => {
      if (frame.op === 'cleared' || frame.op === 'restored') this.#threads = []
      const id = frame.conversation_id ?? frame.conversation?.id ?? frame.operation?.conversation_id
      this.#threads = this.#threads.map(each => (each.conversation_id === id ? upToDate(each, 0) : each))
      if (mayChangeThreads(frame) || frame.op === 'reload') this.#refresh()
    }
  }

  /**
   * Applies to its root what has happened since it was read, and has its expiry watched.
   * @param {ThreadRecord} thread @param {number} [asked] @returns {ThreadRecord}
   */
  function upToDate(thread, asked) {
    const { seq, replies, unavailable } = thread.root
    if (unavailable) return thread
    const [root] = state.upToDate([/** @type {MessageRecord} */ (thread.root)], asked)
    if (root?.expires_at && !root.deleted) expiry.note(thread.conversation_id, root.expires_at)
    return root === thread.root ? thread : { ...thread, root: root ?? { seq, replies, unavailable: true } }
  }

  const threads = new Threads()
  await threads.open()
  return threads
}
