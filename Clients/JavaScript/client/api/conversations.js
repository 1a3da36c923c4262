import { Journal } from '../base/journal.js'
import { Live } from './live.js'
import { countBefore } from '../base/sorted.js'
import { markThread } from '../core/thread-marks.js'
import { FOREVER } from '../state/views.js'

/** @typedef {import('../../client').Conversation} Conversation */

/** @param {Conversation} a @param {Conversation} b */
const compare = (a, b) =>
  Number(b.pinned) - Number(a.pinned) || b.activeAt - a.activeAt || Number(a.id < b.id) - Number(a.id > b.id)

/**
 * The list stays sorted, and a change of one conversation moves only that one.
 * @extends {Live<import('../../client').ConversationsState>}
 */
export class Conversations extends Live {
  #core
  /** @type {Journal<string>} */
  #journal = new Journal()
  #readJournal = this.#journal.reader()
  #peopleVersion = 0
  /** @type {Conversation[]} */
  #sorted = []
  /** @type {Map<string, Conversation>} The same conversations, by id. */
  #listed = new Map()
  #sums = { unread: 0, totalUnread: 0, threadUnread: 0 }

  /** @param {import('../core/core.js').Core} core */
  constructor(core) {
    super()
    this.#core = core
  }

  /** @override @returns {import('../../client').ConversationsState} */
  snapshot() {
    const { state, people } = this.#core
    const ids = this.#readJournal()
    // A last message also depends on what its open chat has loaded, and an unsent one on the time.
    const unsent = [...state.pending.values()].map(({ operation }) => operation.conversation_id)
    if (!ids || people.version !== this.#peopleVersion) this.#rebuild()
    else for (const id of new Set([...ids, ...state.timelines.keys(), ...unsent])) this.#update(id)
    return {
      items: this.#sorted.slice(),
      loaded: state.hasList || state.cursor !== undefined,
      hasMore: state.cursor !== null,
      ...this.#sums,
    }
  }

  /** @override @param {string} [id] of the only conversation that may have changed */
  changed(id) {
    if (id) this.#journal.note(id)
    else this.#journal.noteAll()
    super.changed()
  }

  #rebuild() {
    const { state, people } = this.#core
    this.#peopleVersion = people.version
    this.#sorted = [...state.conversations.keys()].flatMap(id => this.#listable(id) ?? []).sort(compare)
    this.#listed = new Map(this.#sorted.map(item => [item.id, item]))
    this.#sums = { unread: 0, totalUnread: 0, threadUnread: 0 }
    for (const item of this.#sorted) this.#count(item, 1)
  }

  /** @param {string} id */
  #update(id) {
    const [old, fresh] = [this.#listed.get(id), this.#listable(id)]
    const placeOf = (/** @type {Conversation} */ item) => countBefore(this.#sorted, each => compare(each, item) < 0)
    if (old === fresh) return
    if (old) {
      this.#sorted.splice(placeOf(old), 1)
      this.#listed.delete(id)
      this.#count(old, -1)
    }
    if (fresh) {
      this.#sorted.splice(placeOf(fresh), 0, fresh)
      this.#listed.set(id, fresh)
      this.#count(fresh, 1)
    }
  }

  /** @param {string} id */
  #listable(id) {
    const conversation = this.get(id)
    return conversation?.blocked && !conversation.lastMessage ? undefined : conversation
  }

  /** @param {Conversation} item @param {1 | -1} sign whether it comes or goes */
  #count({ muted, archived, unread, badge, threadUnread }, sign) {
    this.#sums.threadUnread += sign * threadUnread
    if (muted || archived) return
    this.#sums.unread += sign * unread
    this.#sums.totalUnread += sign * badge
  }

  get items() { return this.getSnapshot().items }
  get loaded() { return this.getSnapshot().loaded }
  get hasMore() { return this.getSnapshot().hasMore }
  get unread() { return this.getSnapshot().unread }
  get totalUnread() { return this.getSnapshot().totalUnread }
  get threadUnread() { return this.getSnapshot().threadUnread }

  /** @param {string} id */
  get(id) {
    const conversation = this.#core.views.conversation(id)
    return conversation?.deleted ? undefined : conversation
  }

  async loadMore() {
    await this.#core.listing.loadMore()
  }

  /** @param {string} name */
  async find(name) {
    const found = await this.#core.listing.find(name)
    return found.flatMap(({ id }) => this.get(id) ?? [])
  }

  /** @param {string} id */
  markRead(id, { threads = false } = {}) {
    const conversation = this.#core.state.conversations.get(id)
    if (!conversation) return
    this.#core.catalog.markRead(id, conversation.last_seq, 0)
    if (threads) markThread(this.#core, id, 0, conversation.last_seq)
  }

  /** @param {string} id @param {number | null} from */
  markUnread(id, from) {
    return this.#set(id, { unread_from: from })
  }

  /** @param {string} id @param {number | boolean} [until] */
  mute(id, until = true) {
    const seconds = typeof until === 'number' ? until / 1_000 : until ? FOREVER : null
    return this.#set(id, { muted_until: seconds })
  }

  /** @param {string} id @param {import('../../client').NotifyLevel | null} notify */
  setNotify(id, notify) {
    return this.#set(id, { notify })
  }

  /** @param {string} id */
  archive(id, archived = true) {
    return this.#set(id, { archived })
  }

  /** @param {string} id */
  pin(id, pinned = true) {
    return this.#set(id, { pinned })
  }

  /** @param {string} id */
  async clear(id) {
    const seq = this.#core.state.conversations.get(id)?.last_seq ?? 0
    await this.#core.catalog.change(`${id}/me`, { cleared_to: seq })
  }

  /**
   * Shown at once, and taken back where a node refuses it.
   * @param {string} id @param {Partial<import('../base/wire').ConversationRecord>} change
   */
  async #set(id, change) {
    const { catalog, owner, state } = this.#core
    if (!state.conversations.has(id)) return
    const choice = { id, ...change }
    state.choices.add(choice)
    owner.changed(id)
    try {
      await catalog.change(`${id}/me`, change)
    } finally {
      state.choices.delete(choice)
      owner.changed(id)
    }
  }
}
