import { wasErasedEarly } from '../state/copies.js'
import { RoostError, unlessRetryable } from '../base/errors.js'
import { sayRead } from '../state/reading.js'

/**
 * @typedef {import('./refresh.js').Overview} Overview
 *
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
/** An overview has no more profiles than this. */
const MAX_SENDERS = 100

/** Loads the list of conversations: only its changes if a node can tell them, and otherwise page by page. */
export class Listing {
  #core
  /** How many pages `loadMore` has loaded. A refresh that it has overtaken must not move the list's end back. */
  #furtherPages = 0

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** The state from which a refresh asks for changes. */
  get since() {
    const { cursor, since } = this.#core.state
    return cursor === undefined ? undefined : since
  }

  /** The senders of last messages, whose names the list shows, but does not keep up to date. */
  get senders() {
    const kept = this.#keptPeople()
    const senders = [...this.#core.state.conversations.values()].flatMap(each => each.last_message?.sender_id ?? [])
    return [...new Set(senders)].filter(id => !kept.has(id)).slice(0, MAX_SENDERS)
  }

  /** Returns those whose profiles come with the list's changes. */
  #keptPeople() {
    const { isLean, state: { conversations, me } } = this.#core
    const withMembers = [...conversations.values()].filter(({ left, name }) => !left && !(name && isLean))
    return new Set([me, ...withMembers.flatMap(({ members }) => members.map(({ user_id }) => user_id))])
  }

  /**
   * Brings all that this device has stored up to date.
   * @param {string[]} stored the ids of its conversations
   * @param {() => boolean} isCurrent whether the session that it was begun for still lasts
   * @param {Overview} [overview] which was asked for with `since` just now
   */
  async refresh(stored, isCurrent, overview) {
    const { catalog, people, state } = this.#core
    const { since } = this
    people.forgetFresh()
    const furtherPages = this.#furtherPages
    const { first, cursor, removed, isWhole } = await this.#loadPages(stored, since, overview)
      .catch(error => (since && error.status === 400 ? this.#loadPages(stored) : Promise.reject(error)))
    for (const id of removed) await this.#loadUnlisted(id).catch(unlessRetryable)
    const listed = [...state.conversations.values()].filter(({ left }) => !left)
    people.doubtAllBut(this.#keptPeople())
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
   * @param {string[]} stored @param {string} [since] @param {Overview} [overview] @returns {Promise<Listed>}
   */
  async #loadPages(stored, since, overview) {
    const { conversations, cursor: known } = this.#core.state
    const hasLeft = (/** @type {string} */ id) => conversations.get(id)?.left ?? false
    const unseen = new Set(stored)
    const furtherPages = this.#furtherPages
    const isFurther = () => known === undefined && this.#furtherPages === furtherPages
    const first = await this.#loadPage(null, isFurther, since, overview)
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
   * @param {string} [since] @param {Overview} [overview]
   */
  async #loadPage(cursor, isFurther, since, overview) {
    const page = await this.#page(cursor, since, overview)
    const listed = isFurther() && !page.incomplete ? [{ op: 'listed', cursor: page.next_cursor }] : []
    this.#core.catalog.learn(page.conversations, listed)
    // What came is shown, but the page has to be asked for again.
    if (page.incomplete) throw new RoostError('unavailable', 'the list is incomplete', { retryable: true })
    return page
  }

  /**
   * The first page of the whole list has all pinned conversations too, because they are shown first.
   * @param {string | null} cursor @param {string} [since] @param {Overview} [overview] @returns {Promise<Page>}
   */
  async #page(cursor, since, overview) {
    const brought = await overview
    if (brought?.people) this.#learnPeople(brought.people)
    const page = brought?.list ? this.#withProfiles(brought.list) : await this.#get({ cursor, since })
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

  /** @param {Record<string, string | null | undefined>} query @returns {Promise<Page>} */
  async #get(query) {
    const { http, isLean } = this.#core
    const page = await http.get('/conversations', { limit: PAGE, ...query, ...(isLean && { lean: 'true' }) })
    return this.#withProfiles(page)
  }

  /** @param {import('./people.js').Told[]} users */
  #learnPeople(users) {
    const { people, tabs } = this.#core
    for (const user of users) people.keep(people.learn(user).id)
    tabs.publish(users.map(user => ({ op: 'user', user, isAnswer: true })))
  }

  /**
   * A lean page has its people apart. They are put back into the rows, so that all copies have one form.
   * @param {Page} page
   */
  #withProfiles(page) {
    if (!page.people) return page
    const profiles = new Map(page.people.map(user => [user.user_id, user]))
    this.#learnPeople(page.people)
    for (const member of page.conversations.flatMap(({ members }) => members)) {
      Object.assign(member, profiles.get(member.user_id))
    }
    return page
  }
}

/** @param {Page} first @param {string} [since] */
const hasOnlyChanges = (first, since) => Boolean(since && !first.reset)
