import { repliesFrom, storedMessages } from '../store/archive.js'
import { isEvent } from '../state/timeline.js'

/** @typedef {import('../base/wire').MessageRecord} MessageRecord */

/** Behind by more than this, the newest page is loaded instead of all that lies between. */
const FAR_BEHIND = 200
const PAGE = 50
/** Nodes give no more messages at once. */
const MAX_PAGE = 100
/** Of a stale conversation, so many are loaded again. */
const MAX_RELOADED = 1_000

/** Loads the messages of an open chat or thread: from the store, and from nodes. */
export class History {
  #core
  #timeline
  #isFinding = false
  /** How many messages the chat was opened with, for as long as a node has failed to give them. */
  #owed = 0
  /** Counts the jumps, so that a late answer does not undo a later one. */
  #jumps = 0

  /**
   * @param {import('./core.js').Core} core @param {string} id
   * @param {import('../state/timeline.js').Timeline} timeline
   */
  constructor(core, id, timeline) {
    this.id = id
    this.#core = core
    this.#timeline = timeline
  }

  /**
   * What is stored here, and what is missing of `count` from a node.
   * @param {number} count
   */
  async load(count) {
    const { state, buffer, tabs } = this.#core
    const isWanted = (/** @type {MessageRecord} */ each) =>
      each.conversation_id === this.id && (state.hasEvents || !isEvent(each))
    // The other tabs are told of a message only once it is stored.
    const unstored = tabs.isLeader ? tabs.ask('unstored').filter(isWanted) : []
    const wasEmpty = this.#timeline.messages.length === 0
    const stored = (await storedMessages(buffer, this.id)).filter(isWanted)
    const from = this.#isMainLine ? 0 : await repliesFrom(buffer, this.id)
    const { last_seq: newest = 0 } = state.conversations.get(this.id) ?? {}
    const isFarBehind = newest - (stored.at(-1)?.seq ?? 0) > FAR_BEHIND
    if (isFarBehind && count > 0) await this.loadOlder(count).catch(() => {})
    // Messages that have arrived meanwhile continue the stored ones. Offline, old ones are better than none.
    if ((wasEmpty && !isFarBehind) || this.#timeline.messages.length === 0) {
      this.#showStored(state.upToDate(stored), from)
      for (const message of state.upToDate(unstored)) this.#timeline.add(message)
    }
    await this.#fill(count).catch(() => (this.#owed = count))
  }

  /** Whether it leaves out the replies of threads. */
  get #isMainLine() {
    return this.#core.state.hasThreads && !this.#timeline.root
  }

  /** @param {MessageRecord[]} stored @param {number} from where the store begins to have all that belongs here */
  #showStored(stored, from) {
    const timeline = this.#timeline
    const { root } = timeline
    const whole = stored.filter(({ seq }) => seq >= from)
    timeline.prepend(whole.filter(timeline.takes), (whole[0]?.seq ?? Infinity) > (root ?? 1))
    const storedRoot = stored.find(({ seq }) => seq === root)
    if (storedRoot && !timeline.quoted.has(storedRoot.seq)) timeline.quote(storedRoot.seq, storedRoot)
  }

  /** @param {number} count */
  async #fill(count) {
    const missing = count - this.#timeline.messages.length
    if (missing > 0 && this.#timeline.hasOlder) await this.loadOlder(missing)
    this.#owed = 0
  }

  /** @param {number} count */
  async loadOlder(count) {
    const before = this.#timeline.first?.seq ?? null
    const size = Math.min(count, MAX_PAGE)
    const page = (await this.#page({ before, size })).reverse()
    // After a jump the page does not connect any more.
    if (before !== null && !this.#timeline.covers(before)) return
    this.#timeline.prepend(page, page.length === size)
    this.#keep(page, before)
    if (count > size && this.#timeline.hasOlder) await this.loadOlder(count - size)
  }

  /** @param {number} count */
  async loadNewer(count) {
    const after = this.#timeline.last?.seq ?? 0
    const size = Math.min(count, MAX_PAGE)
    const page = await this.#page({ after, size })
    if (after !== (this.#timeline.last?.seq ?? 0)) return
    this.#timeline.append(page, page.length === size)
    if (count > size && this.#timeline.hasNewer) await this.loadNewer(count - size)
  }

  /** @param {number} seq @returns {Promise<void>} */
  async jumpTo(seq) {
    const jump = ++this.#jumps
    // A search or a notification may know of a message that the session has yet to bring.
    const reaches = (newest = 0) => this.#timeline.covers(seq) && newest <= (this.#timeline.last?.seq ?? 0)
    if (reaches(seq)) return
    const { state } = this.#core
    const [asked, epoch] = [state.recent.heard, this.#epoch]
    const older = await this.#page({ before: seq + 1, size: PAGE / 2 })
      .then(page => page.reverse(), error => (this.#timeline.covers(seq) ? [] : Promise.reject(error)))
    if (reaches(older.at(-1)?.seq)) return
    const newer = await this.#page({ after: seq, size: PAGE / 2 })
    if (jump !== this.#jumps) return
    if (epoch !== this.#epoch) return this.jumpTo(seq)
    this.#timeline.reset()
    this.#timeline.prepend(state.upToDate(older, asked), older.length === PAGE / 2)
    this.#timeline.append(newer, newer.length === PAGE / 2)
  }

  async jumpToLatest() {
    const jump = ++this.#jumps
    if (!this.#timeline.hasNewer) return
    const page = (await this.#page({ size: PAGE })).reverse()
    if (jump !== this.#jumps) return
    this.#timeline.reset()
    this.#timeline.prepend(page, page.length === PAGE)
    this.#timeline.append([], false)
  }

  /** Gets what is owed or stale, and what the timeline says is missing. Returns whether there was any. */
  async findMissing() {
    if (this.#isFinding) return false
    const { state } = this.#core
    const missing = () => this.#timeline.missing(state.now).slice(0, PAGE)
    if (!this.#owed && !this.#isStale() && missing().length === 0) return false
    this.#isFinding = true
    try {
      if (this.#owed) await this.#fill(this.#owed)
      let asked = ''
      while (true) {
        for (; this.#isStale(); asked = '') await this.#reload()
        const seqs = missing()
        if (seqs.length === 0 || seqs.join() === asked) return true
        asked = seqs.join()
        await this.#find(seqs)
      }
    } catch {
      return false // with the next change, then
    } finally {
      this.#isFinding = false
    }
  }

  /** What makes a conversation stale does so to its main line and to each open thread. */
  #isStale() {
    const { stale, timelines } = this.#core.state
    const main = timelines.get(this.id)
    if (main && stale.delete(this.id)) for (const each of [main, ...main.threads.values()]) each.isStale = true
    return this.#timeline.isStale
  }

  /** @param {number[]} seqs */
  async #find(seqs) {
    const { catalog, state } = this.#core
    const found = state.upToDate(await catalog.messages(this.id, { seqs: seqs.join() }))
    for (const seq of seqs) {
      const message = found.find(each => each.seq === seq) ?? null
      if (!message) this.#timeline.remove(seq, seq)
      this.#timeline.quote(seq, message)
    }
  }

  /** Loads the same stretch again, and swaps it in at once, so that what is on screen stays in its place. */
  async #reload() {
    const [timeline, { state }] = [this.#timeline, this.#core]
    const { first, last } = timeline
    timeline.isStale = false
    const before = timeline.hasNewer && last ? last.seq + 1 : null
    const [asked, epoch] = [state.recent.heard, this.#epoch]
    /** @type {MessageRecord[]} */
    const loaded = []
    let hasOlder
    try {
      do {
        const page = await this.#page({ before: loaded[0]?.seq ?? before, size: MAX_PAGE })
        loaded.unshift(...page.reverse())
        hasOlder = page.length === MAX_PAGE
      } while (hasOlder && first && loaded[0].seq > first.seq && loaded.length < MAX_RELOADED)
    } catch (error) {
      timeline.isStale = true
      throw error
    }
    // After a jump it does not connect any more.
    if (last ? !timeline.covers(last.seq) : timeline.last && timeline.hasNewer) return
    timeline.replace(state.upToDate(loaded, asked), Math.max(last?.seq ?? 0, loaded.at(-1)?.seq ?? 0), hasOlder)
    if (epoch === this.#epoch) this.#keep([...timeline.messages], before)
  }

  /**
   * Stores a page that was loaded after the last `reload`, unless it is a thread's.
   * @param {MessageRecord[]} page @param {number | null} before
   */
  #keep(page, before) {
    if (!this.#timeline.root) this.#core.tabs.ask('keepPage', this.id, before, page, this.#epoch, this.#isMainLine)
  }

  /** It changes with each `reload` of the conversation. */
  get #epoch() {
    return this.#core.state.conversations.get(this.id)?.epoch
  }

  /**
   * Asks again if a `reload` comes before the answer.
   * @param {Record<string, number | string | null>} range @returns {Promise<MessageRecord[]>}
   */
  async #page(range) {
    const epoch = this.#epoch
    const page = await this.#fetchPage(range)
    return epoch === this.#epoch ? page : this.#page(range)
  }

  /** @param {Record<string, number | string | null>} range @returns {Promise<MessageRecord[]>} */
  async #fetchPage(range) {
    const { catalog, state } = this.#core
    const { root: thread } = this.#timeline
    const query = { ...range, ...(thread && { thread }), ...(this.#isMainLine && { main: 'true' }) }
    const events = state.hasEvents && !thread && { events: 'true' }
    return state.upToDate(await catalog.messages(this.id, { ...query, ...events }))
  }
}
