import { roost } from '../../base/roost.js'
import { hasLapsed } from '../gone.js'

/**
 * @typedef {import('/client.js').Found} Found
 * @typedef {{ messages: Found[], cursor: unknown, incomplete?: true }} Page
 * @typedef {(options: { limit: number, cursor: any }) => Promise<Page>} Ask
 */

const PAGE = 20
const LARGEST_PAGE = 50
const MAX_HITS = 1000
const EXPIRY_CHECK_MS = 1000

/**
 * The messages that a search or a filter has found, page by page. What is deleted, cleared or expires meanwhile goes,
 * and what is edited keeps its place with its new words.
 */
export class Hits {
  isAnswered = false
  /** Some conversations could not be searched. */
  isIncomplete = false
  /** @type {unknown} Why the last request has failed. */
  problem = null
  /** @type {Found[]} */
  #found = []
  /** @type {unknown} */
  #cursor = null
  /** @type {import('/client.js').Gone[]} What has gone since the server was asked: its answer may still have it. */
  #gone = []
  #isLoading = false
  #wantsMore = false
  #isClosed = false
  #timer = setInterval(() => this.#prune(), EXPIRY_CHECK_MS)
  #stops = [
    roost.on('gone', gone => {
      this.#gone.push(gone)
      this.#prune()
    }),
    roost.on('edited', edited => this.#edit(edited)),
    // A request fails at once while the client moves to another node.
    roost.on('status', () => { if (this.problem && roost.status === 'online') this.loadMore() }),
  ]
  #ask
  #changed

  /** @param {Ask} ask @param {() => void} changed */
  constructor(ask, changed) {
    this.#ask = ask
    this.#changed = changed
    this.loadMore()
  }

  get messages() { return this.#found }

  get isFull() { return this.#cursor !== null && this.#found.length >= MAX_HITS }

  get hasMore() { return this.#cursor !== null && !this.isFull }

  loadMore() {
    this.#wantsMore = this.#isLoading
    // Somebody who goes on gets larger pages.
    const count = Math.min(LARGEST_PAGE, Math.max(PAGE, 2 * this.#found.length))
    if (!this.#isLoading) this.#load(count)
  }

  close() {
    this.#isClosed = true
    clearInterval(this.#timer)
    for (const stop of this.#stops) stop()
  }

  /** @param {import('/client.js').Edited} edited */
  #edit(edited) {
    const index = this.#found.findIndex(({ conversationId, seq, editedAt }) =>
      conversationId === edited.conversationId && seq === edited.seq && (editedAt ?? 0) < edited.editedAt)
    if (index < 0) return
    this.#found[index] = { ...this.#found[index], ...edited, excerpt: undefined }
    this.#changed()
  }

  #prune() {
    const count = this.#found.length
    this.#found = this.#found.filter(message => !this.#isGone(message))
    if (!this.#isLoading) this.#gone = []
    if (this.#found.length < count) this.#changed()
  }

  /** @param {Found} message */
  #isGone(message) {
    const id = message.conversationId
    const seq = message.seq ?? Infinity
    return hasLapsed(message, roost.conversations().get(id), roost.now())
      || this.#gone.some(({ conversationId, from, to }) => conversationId === id && from <= seq && seq <= to)
  }

  /** @param {number} count */
  async #load(count) {
    this.#isLoading = true
    try {
      do {
        const { messages, cursor, incomplete } = await this.#ask({ limit: count, cursor: this.#cursor })
        if (incomplete) this.isIncomplete = true
        this.#found = [...this.#found, ...messages.filter(message => !this.#isGone(message))]
        this.#cursor = cursor
        count -= messages.length
      } while (this.#cursor && count > 0 && !this.#isClosed)
      this.problem = null
    } catch (error) {
      this.problem = error
    }
    this.#isLoading = false
    this.isAnswered = true
    if (this.#isClosed) return
    this.#changed()
    if (this.#wantsMore && this.hasMore) this.loadMore()
  }
}
