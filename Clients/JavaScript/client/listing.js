import { RoostError, unlessRetryable } from './errors.js'
import { MAX_COUNTED, stillCounted } from './unread.js'

/**
 * @typedef {object} Page
 * @property {import('./wire').ConversationRecord[]} conversations
 * @property {string | null} next_cursor
 * @property {string[]} [removed]
 * @property {string} [state]
 * @property {true} [reset]
 * @property {true} [incomplete]
 *
 * @typedef {object} Listed
 * @property {Page} first
 * @property {string | null} cursor where the pages that were loaded end
 * @property {Set<string>} unseen the known conversations that were on none of the pages
 * @property {string[]} removed the known conversations that have left the list, or may have
 * @property {boolean} isWhole the pages were those of the whole list, and not of its changes
 */

const PAGE = 50
/** After each welcome: so many pages of the list at most, and so many conversations that a whole list lacks. */
const MAX_PAGES = 20
const MAX_UNLISTED = 100
/** If more conversations than this are unsure, the whole list costs less than asking about each. */
const MAX_UNSURE = 20

/** Loads the list of conversations: only its changes if a node can tell them, and otherwise page by page. */
export class Listing {
  #core

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Brings all that this device has stored up to date.
   * @param {() => boolean} isCurrent whether the session that it was begun for still lasts
   */
  async refresh(isCurrent) {
    const { catalog, gaps, people, state } = this.#core
    const unsure = [...state.unsure]
    const since = state.cursor === undefined || unsure.length > MAX_UNSURE ? undefined : state.since
    const { first, cursor, unseen, removed, isWhole } = await this.#loadPages(since)
      .catch(error => (since && error.status === 400 ? this.#loadPages() : Promise.reject(error)))
    for (const id of removed) await this.#loadUnlisted(id).catch(unlessRetryable)
    for (const id of unsure.filter(id => unseen.has(id)).slice(0, MAX_UNSURE)) {
      if (state.unsure.has(id)) await catalog.fetch(id).catch(unlessRetryable)
    }
    const listed = [...state.conversations.values()].filter(({ left }) => !left)
    people.doubtAllBut(new Set(listed.flatMap(({ members }) => members.map(({ user_id }) => user_id))))
    for (const { id } of listed) {
      gaps.watch(id)
      await this.#loadDisappearing(id)
    }
    // A state that was stored before its list would hide these changes after a crash.
    await catalog.stored
    if (!isCurrent()) return
    state.since = first.state
    this.#core.learn([{ op: 'listed', cursor: isWhole ? cursor : state.cursor }])
  }

  /**
   * A direct conversation leaves the list with its last message during a block, and only `last_seq` shows that gap. Of
   * one that the user has left, nodes tell only the settings, and those of version 1.0 refuse even that.
   * @param {string} id
   */
  #loadUnlisted(id) {
    const { catalog, http, state } = this.#core
    const isDirect = state.conversations.get(id)?.type === 'direct'
    return catalog.ask(() => http.get(`/conversations/${id}${isDirect ? '' : '/me'}`))
  }

  /** The next page of the list. */
  async loadMore() {
    await this.#loadPage(this.#core.state.cursor ?? null, true)
  }

  /**
   * Loads all changes, or as much of the whole list as this device knows.
   * @param {string} [since] @returns {Promise<Listed>}
   */
  async #loadPages(since) {
    const { conversations, cursor: known } = this.#core.state
    const hasLeft = (/** @type {string} */ id) => Number(conversations.get(id)?.left ?? false)
    const unseen = new Set(conversations.keys())
    const first = await this.#loadPage(null, known === undefined, since)
    const isWhole = !hasOnlyChanges(first, since)
    const gone = new Set()
    let page = first
    for (let pages = 1; ; pages++) {
      for (const { id } of page.conversations) unseen.delete(id)
      for (const id of page.removed ?? []) if (conversations.has(id)) gone.add(id)
      if (!page.next_cursor || (isWhole && (pages === MAX_PAGES || [...unseen].every(hasLeft)))) break
      if (pages === MAX_PAGES) return this.#loadPages()
      page = await this.#loadPage(page.next_cursor, known === undefined, isWhole ? undefined : since)
    }
    const removed = isWhole ? [...unseen].sort((a, b) => hasLeft(a) - hasLeft(b)).slice(0, MAX_UNLISTED) : [...gone]
    return { first, cursor: page.next_cursor, unseen, removed, isWhole }
  }

  /**
   * @param {string | null} cursor @param {boolean} isFurther than the list has been loaded so far
   * @param {string} [since]
   */
  async #loadPage(cursor, isFurther, since) {
    const page = await this.#core.catalog.watching(async learn => {
      const page = await this.#page(cursor, since)
      learn(page.conversations, isFurther && !page.incomplete ? [{ op: 'listed', cursor: page.next_cursor }] : [])
      return page
    })
    // What came is shown, but the page has to be asked for again.
    if (page.incomplete) throw new RoostError('unavailable', 'the list is incomplete', { retryable: true })
    return page
  }

  /**
   * The first page of the whole list has all pinned conversations too, because they are shown first.
   * @param {string | null} cursor @param {string} [since] @returns {Promise<Page>}
   */
  async #page(cursor, since) {
    const { http } = this.#core
    /** @type {Page} */
    const page = await http.get('/conversations', { limit: PAGE, cursor, since })
    let next = cursor || hasOnlyChanges(page, since) ? null : page.next_cursor
    for (let pages = 0; next && pages < MAX_PAGES; pages++) {
      /** @type {Page} */
      const more = await http.get('/conversations', { limit: PAGE, cursor: next, pinned: 'true' })
      // Nodes before version 1.2 list all of them.
      if (more.conversations.some(({ pinned }) => !pinned)) break
      page.conversations.push(...more.conversations)
      page.incomplete ??= more.incomplete
      next = more.next_cursor
    }
    return page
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
    const main = known.thread_unread === undefined ? null : 'true'
    for (let loaded = 0; loaded < MAX_COUNTED; loaded += PAGE) {
      const page = await this.#core.catalog.messages(id, { after, size: PAGE, main }).catch(unlessRetryable)
      if (!page || page.length < PAGE) return
      after = page[PAGE - 1].seq
    }
  }
}

/**
 * Nodes before version 1.2 ignore `since`, and give no state.
 * @param {Page} first @param {string} [since]
 */
const hasOnlyChanges = (first, since) => Boolean(since && first.state && !first.reset)
