import { wasErasedEarly } from '../state/copies.js'
import { RoostError, unlessRetryable } from '../base/errors.js'
import { sayRead } from '../state/reading.js'

/**
 * @typedef {object} Page
 * @property {import('../base/wire').ConversationRecord[]} conversations
 * @property {string | null} next_cursor
 * @property {import('./people.js').Told[]} [people]
 * @property {string[]} [removed]
 * @property {string} [state]
 * @property {true} [reset]
 * @property {true} [incomplete]
 *
 * @typedef {object} Listed
 * @property {Page} first
 * @property {string | null} cursor where the pages that were loaded end
 * @property {string[]} removed the known conversations that have left the list, or may have
 * @property {boolean} isWhole the pages were those of the whole list, and not of its changes
 */

const PAGE = 50
/** With more pages of changes, the whole list is loaded instead. It also bounds the pages of pinned conversations. */
const MAX_PAGES = 20
/** After a whole list, at most so many conversations are fetched that the user is already known to have left. */
const MAX_LEFT = 100

/** Loads the list of conversations: only its changes if a node can tell them, and otherwise page by page. */
export class Listing {
  #core
  /** How many pages `loadMore` has loaded. A refresh that it has overtaken must not move the list's end back. */
  #furtherPages = 0

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Brings all that this device has stored up to date.
   * @param {string[]} stored the ids of its conversations
   * @param {() => boolean} isCurrent whether the session that it was begun for still lasts
   */
  async refresh(stored, isCurrent) {
    const { catalog, people, state } = this.#core
    const since = state.cursor === undefined ? undefined : state.since
    const furtherPages = this.#furtherPages
    const { first, cursor, removed, isWhole } = await this.#loadPages(stored, since)
      .catch(error => (since && error.status === 400 ? this.#loadPages(stored) : Promise.reject(error)))
    for (const id of removed) await this.#loadUnlisted(id).catch(unlessRetryable)
    const listed = [...state.conversations.values()].filter(({ left }) => !left)
    const named = listed.filter(({ name }) => !name || !this.#core.isLean)
    people.doubtAllBut(new Set([state.me, ...named.flatMap(({ members }) => members.map(({ user_id }) => user_id))]))
    for (const { id, last_message, own_read, read_seq = 0, thread_unread } of listed) {
      // The user's own message moves the main line's mark, but reads no reply.
      const mayLackReplies = thread_unread && !state.hasThreads
      if (own_read && (own_read.seq > read_seq || mayLackReplies)) sayRead(this.#core, id, own_read.seq)
      if (wasErasedEarly(last_message, state.now)) await catalog.fetch(id).catch(unlessRetryable)
    }
    // A state that was stored before its list would hide these changes after a crash.
    await catalog.stored
    if (!isCurrent()) return
    state.since = first.state
    this.#core.learn([{ op: 'listed', cursor: isWhole && this.#furtherPages === furtherPages ? cursor : state.cursor }])
  }

  /**
   * A direct conversation leaves the list with its last message during a block. Of one that the user has left, nodes
   * tell only the settings.
   * @param {string} id
   */
  async #loadUnlisted(id) {
    const { catalog, http, state } = this.#core
    const isDirect = state.conversations.get(id)?.type === 'direct'
    catalog.learn([await http.get(`/conversations/${id}${isDirect ? '' : '/me'}`)])
  }

  /** @param {string} name */
  async find(name) {
    const found = []
    let cursor
    while (cursor !== null && found.length < PAGE) {
      /** @type {Page} */
      const page = await this.#get({ q: name, cursor })
      this.#core.catalog.learn(page.conversations)
      found.push(...page.conversations)
      cursor = page.next_cursor
    }
    return found
  }

  /** The next page of the list. */
  async loadMore() {
    await this.#loadPage(this.#core.state.cursor ?? null, () => true)
    this.#furtherPages++
  }

  /**
   * Loads all changes, or as much of the whole list as this device knows.
   * @param {string[]} stored @param {string} [since] @returns {Promise<Listed>}
   */
  async #loadPages(stored, since) {
    const { conversations, cursor: known } = this.#core.state
    const hasLeft = (/** @type {string} */ id) => conversations.get(id)?.left ?? false
    const unseen = new Set(stored)
    const furtherPages = this.#furtherPages
    const isFurther = () => known === undefined && this.#furtherPages === furtherPages
    const first = await this.#loadPage(null, isFurther, since)
    const isWhole = !hasOnlyChanges(first, since)
    const gone = new Set()
    let page = first
    for (let pages = 1; ; pages++) {
      for (const { id } of page.conversations) unseen.delete(id)
      for (const id of page.removed ?? []) if (conversations.has(id)) gone.add(id)
      if (!page.next_cursor || (isWhole && [...unseen].every(hasLeft))) break
      if (!isWhole && pages === MAX_PAGES) return this.#loadPages(stored)
      page = await this.#loadPage(page.next_cursor, isFurther, isWhole ? undefined : since)
    }
    const unlisted = [...[...unseen].filter(id => !hasLeft(id)), ...[...unseen].filter(hasLeft).slice(0, MAX_LEFT)]
    return { first, cursor: page.next_cursor, removed: isWhole ? unlisted : [...gone], isWhole }
  }

  /**
   * @param {string | null} cursor @param {() => boolean} isFurther than the list has been loaded so far
   * @param {string} [since]
   */
  async #loadPage(cursor, isFurther, since) {
    const page = await this.#page(cursor, since)
    const listed = isFurther() && !page.incomplete ? [{ op: 'listed', cursor: page.next_cursor }] : []
    this.#core.catalog.learn(page.conversations, listed)
    // What came is shown, but the page has to be asked for again.
    if (page.incomplete) throw new RoostError('unavailable', 'the list is incomplete', { retryable: true })
    return page
  }

  /**
   * The first page of the whole list has all pinned conversations too, because they are shown first.
   * @param {string | null} cursor @param {string} [since] @returns {Promise<Page>}
   */
  async #page(cursor, since) {
    const page = await this.#get({ cursor, since })
    let next = cursor || hasOnlyChanges(page, since) ? null : page.next_cursor
    for (let pages = 0; next && pages < MAX_PAGES; pages++) {
      /** @type {Page} */
      const more = await this.#get({ cursor: next, pinned: 'true' })
      page.conversations.push(...more.conversations)
      page.incomplete ??= more.incomplete
      next = more.next_cursor
    }
    return page
  }

  /**
   * A lean page has its people apart. They are put back into the rows, so that all copies have one form.
   * @param {Record<string, string | null | undefined>} query @returns {Promise<Page>}
   */
  async #get(query) {
    const { http, isLean, people, tabs } = this.#core
    /** @type {Page} */
    const page = await http.get('/conversations', { limit: PAGE, ...query, ...(isLean && { lean: 'true' }) })
    if (!page.people) return page
    const profiles = new Map(page.people.map(user => [user.user_id, user]))
    for (const user of page.people) people.keep(people.learn(user).id)
    tabs.publish(page.people.map(user => ({ op: 'user', user, isAnswer: true })))
    for (const member of page.conversations.flatMap(({ members }) => members)) {
      Object.assign(member, profiles.get(member.user_id))
    }
    return page
  }
}

/** @param {Page} first @param {string} [since] */
const hasOnlyChanges = (first, since) => Boolean(since && !first.reset)
