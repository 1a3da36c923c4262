import { Live } from './live.js'
import { markThread } from './thread-marks.js'
import { FOREVER } from './views.js'

/** @extends {Live<import('../client').ConversationsState>} */
export class Conversations extends Live {
  #core

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    super()
    this.#core = core
  }

  /** @override @returns {import('../client').ConversationsState} */
  snapshot() {
    const { state } = this.#core
    const items = [...state.conversations.keys()].flatMap(id => this.get(id) ?? [])
      .filter(({ blocked, lastMessage }) => !blocked || lastMessage)
    const audible = items.filter(({ muted, archived }) => !muted && !archived)
    return {
      items: items.sort((a, b) =>
        Number(b.pinned) - Number(a.pinned) || b.activeAt - a.activeAt || (a.id < b.id ? 1 : -1)),
      loaded: state.hasList || state.cursor !== undefined,
      hasMore: state.cursor !== null,
      unread: audible.reduce((sum, { unread }) => sum + unread, 0),
      totalUnread: audible.reduce((sum, { badge }) => sum + badge, 0),
      threadUnread: items.reduce((sum, { threadUnread }) => sum + threadUnread, 0),
    }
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

  /** @param {string} id @param {number | boolean} [until] */
  mute(id, until = true) {
    const seconds = typeof until === 'number' ? until / 1_000 : until ? FOREVER : null
    return this.#set(id, { muted_until: seconds })
  }

  /** @param {string} id @param {import('../client').NotifyLevel | null} notify */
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
   * @param {string} id @param {Partial<import('./wire').ConversationRecord>} change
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
