import { storedMessages } from './archive.js'
import { isShown } from './message-changes.js'
import { isEvent } from './timeline.js'

const PAGE = 100
/** Most gaps close by themselves: the frames are on their way. */
const PATIENCE = 500

/** @param {import('./wire').MessageRecord} message */
const isPlaceholder = message => message.deleted && isShown(message)

/**
 * While the user blocks somebody, no changes come from their direct conversation, not even the user's own deletions.
 * These leave a gap in `seq`, so after a gap the messages that are held here are compared with a node's.
 */
export class Gaps {
  #core
  /** @type {Set<string>} */
  #closing = new Set()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * After each frame of the conversation, and after each welcome in case it has failed.
   * @param {string} id
   */
  async watch(id) {
    if (this.#closing.has(id) || !this.#end(id)) return
    this.#closing.add(id)
    try {
      await this.#core.environment.pause(PATIENCE)
      for (let end; (end = this.#end(id));) await this.#compare(id, end)
    } catch {
      // The gap is stored.
    }
    this.#closing.delete(id)
  }

  /** @param {string} id @returns {number} 0 if there is no gap */
  #end(id) {
    const { type, whole_to = 0, last_seq = 0 } = this.#core.state.conversations.get(id) ?? {}
    return this.#core.isWanted && type === 'direct' && whole_to < last_seq ? last_seq : 0
  }

  /** @param {string} id @param {number} end */
  async #compare(id, end) {
    const core = this.#core
    const held = [...(await storedMessages(core.buffer, id)), ...(core.state.timelines.get(id)?.all ?? [])]
    const outlasting = core.state.conversations.get(id)?.outlasting ?? []
    let rest = [...new Set(held.concat(outlasting).filter(each => !isEvent(each)).map(({ seq }) => seq))]
    while (rest.length > 0) {
      const page = await core.catalog.messages(id, { after: Math.min(...rest) - 1, size: PAGE })
      const last = page[PAGE - 1]?.seq ?? Infinity
      const gone = rest.filter(seq => seq <= last && !page.some(message => message.seq === seq))
      for (const seq of gone) {
        const thread = held.find(each => each.seq === seq)?.thread
        core.learn([{ op: 'skipped', conversation_id: id, from: seq, to: seq, thread }])
        // A node's counts may have been without it already.
        core.catalog.recount(id)
      }
      // A page tells neither a root nor a search that a message is deleted.
      for (const { seq, thread } of page.filter(isPlaceholder)) {
        if (!held.some(each => each.seq === seq && !each.deleted)) continue
        core.learn([{ op: 'changed', kind: 'delete', conversation_id: id, target: seq, thread }])
      }
      rest = rest.filter(seq => seq > last)
    }
    // Other tabs hold other messages, and compare for themselves.
    const frames = [{ op: 'settings', conversation_id: id, settings: { whole_to: end } }]
    core.apply(frames)
    core.tabs.ask('keep', frames)
  }
}
