/**
 * @typedef {import('/client.js').PinChange} PinChange
 * @typedef {{ seq: number | null }} Entry
 */

const PAGE = 100
/** Older changes get no line. */
const MAX_LINES = 1000

/** Who pinned or unpinned the messages of a chat, as far back as its messages are loaded. */
export class PinLines {
  /** @type {PinChange[]} Newest first. */
  #changes = []
  /** @type {number | null} Where older ones begin. */
  #cursor = null
  /** Counts the requests, because only the answer to the last one counts. */
  #requests = 0
  #chat
  #changed

  /** @param {import('/client.js').Chat} chat @param {() => void} changed */
  constructor(chat, changed) {
    this.#chat = chat
    this.#changed = changed
  }

  /** Loads them again. If that fails they stay as they are. */
  load() { return this.#loadPage(null) }

  /** Loads older ones if the chat has reached them. */
  extend() {
    const cursor = this.#cursor
    if (cursor && cursor > (this.#chat.timeline[0]?.seq ?? Infinity) && this.#changes.length < MAX_LINES) {
      this.#loadPage(cursor)
    }
  }

  /**
   * A line goes with its message.
   * @param {number} from @param {number} to both included
   */
  remove(from, to) {
    this.#changes = this.#changes.filter(({ target }) => target < from || target > to)
    this.#changed()
  }

  /**
   * The chat's timeline, with the lines that lie in its stretch. Messages that are not sent yet stay at the end.
   * @template {Entry} Item @param {Item[]} timeline @returns {(Item | PinChange)[]}
   */
  addTo = timeline => {
    const { hasOlder, hasNewer } = this.#chat
    const first = hasOlder ? timeline[0]?.seq ?? Infinity : 0
    const last = hasNewer ? timeline.at(-1)?.seq ?? 0 : Infinity
    const lines = this.#changes.filter(({ seq }) => first < seq && seq < last)
    if (!lines.length) return timeline
    const all = []
    for (const item of timeline) {
      while (lines.length && lines[lines.length - 1].seq < (item.seq ?? Infinity)) all.push(...lines.splice(-1))
      all.push(item)
    }
    return [...all, ...lines.reverse()]
  }

  /** @param {number | null} cursor */
  async #loadPage(cursor) {
    const request = ++this.#requests
    this.#cursor = null
    const page = await this.#chat.pinChanges({ cursor, limit: PAGE }).catch(() => null)
    if (!page || request !== this.#requests) return
    this.#changes = cursor ? [...this.#changes, ...page.changes] : page.changes
    this.#cursor = page.cursor
    this.#changed()
    this.extend()
  }
}
