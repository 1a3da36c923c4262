// An open thread. It is loaded on demand, and is given what it needs of the other modules: where those are bundled
// into one script, an import would load a second copy.

import { mayChangeThreads, repeater } from './base/repeater.js'

/**
 * @typedef {import('./core/core.js').Core} Core
 * @typedef {import('./base/wire').ThreadRecord} ThreadRecord
 * @typedef {import('../client').Message} Message
 * @typedef {import('../client').ThreadState} ThreadState
 *
 * @typedef {object} Parts
 * @property {typeof import('./api/message-list.js').MessageList} MessageList
 * @property {typeof import('./core/thread-marks.js').markThread} markThread
 * @property {typeof import('./core/thread-marks.js').forgetMarks} forgetMarks
 * @property {typeof import('./base/sorted.js').between} between
 */

/**
 * Opens the thread of a message, or gives the one that is open.
 * @param {Core} core @param {import('./api/chat.js').Chat} chat @param {number} seq @param {number} history
 * @param {Map<number, any>} open the chat's open threads, by root @param {Parts} parts
 * @returns {Promise<import('../client').Thread>}
 */
export async function openThread(core, chat, seq, history, open, parts) {
  chat.checkOpen()
  const { state } = core
  const { id } = chat
  const known = state.timelines.get(id)?.lookUp(seq)?.thread ?? seq
  const asked = state.recent.heard
  const told = open.has(known) ? undefined : await ask(core, id, seq).catch(error => {
    // A former member may still read the replies.
    if (error.retryable || error.code === 'not_member') return undefined
    throw error
  })
  chat.checkOpen()
  const root = told?.root.seq ?? known
  if (!open.has(root)) open.set(root, new (threadClass(parts))(core, id, root, () => open.delete(root), told, asked))
  const thread = open.get(root)
  await thread.open(history)
  return thread
}

/** @param {Core} core @param {string} id @param {number} seq @returns {Promise<ThreadRecord>} */
const ask = ({ http }, id, seq) => http.get(`/conversations/${id}/threads/${seq}`)

/** @param {Parts} parts */
function threadClass({ MessageList, markThread, forgetMarks, between }) {
  /** @extends {MessageList<ThreadState>} */
  class Thread extends MessageList {
    #core
    #closed
    #isOpen = true
    #refresh
    /** @type {ThreadRecord | undefined} the last answer of a node */
    #told
    #readSeq = 0
    /** @type {boolean | undefined} what the user has chosen, until a node has answered */
    #following
    /** Counts the calls, so that a late answer does not replace a newer one. */
    #calls = 0
    /** @type {string | undefined} */
    #rootId

    /**
     * @param {Core} core @param {string} id @param {number} seq @param {() => void} closed
     * @param {ThreadRecord | undefined} told @param {number} asked what `recent.heard` was before it was asked for
     */
    constructor(core, id, seq, closed, told, asked) {
      super(core, id, seq)
      this.seq = seq
      this.#core = core
      this.#closed = closed
      this.#refresh = repeater(core, async () => this.#isOpen && this.#call(() => ask(core, id, seq)))
      core.listeners.add(this.#hear)
      if (told) this.#learn(told, asked)
      if (!told || core.state.recent.heard > asked) this.#refresh()
    }

    /** @override @returns {ThreadState} */
    snapshot() {
      const { state, views } = this.#core
      const list = this.listState()
      const { left, thread_marks: marks = {} } = state.conversations.get(this.id) ?? {}
      const held = this.hasLostRoot ? undefined : state.timelines.get(this.id)?.lookUp(this.seq)
      const { root, replies } = views.root(held, this.#told?.root)
      this.#rootId ??= held?.id
      const untold = between(list.messages, this.#told?.root.replies?.last_seq ?? 0)
      this.#readSeq = Math.max(this.#readSeq, marks[this.seq] ?? 0, marks[0] ?? 0)
      // A reply counts as reading until a node has told whether it did. Nodes leave out deleted replies.
      const readSeq = Math.max(this.#readSeq, untold.filter(({ mine, deleted }) => mine && !deleted).at(-1)?.seq ?? 0)
      const following = this.#following ?? this.#told?.following ?? false
      const unread = following && !left && readSeq < (replies?.lastSeq ?? 0) ? this.#told?.unread ?? 0 : 0
      return { ...list, root, replies, following, unread, readSeq }
    }

    get root() { return this.getSnapshot().root }
    get replies() { return this.getSnapshot().replies }
    get following() { return this.getSnapshot().following }
    get unread() { return this.getSnapshot().unread }
    get readSeq() { return this.getSnapshot().readSeq }

    /** @override @returns {[number, number]} */
    unreadSeqs() {
      return this.unread ? [this.readSeq, this.replies?.lastSeq ?? 0] : [Infinity, 0]
    }

    /** @param {Message} [message] */
    markRead(message) {
      const { messages, readSeq, replies } = this.getSnapshot()
      const wanted = message?.seq ?? Math.max(replies?.lastSeq ?? 0, between(messages, readSeq).at(-1)?.seq ?? 0)
      // Nodes push no answer that the mark has passed.
      const answer = between(messages, readSeq, wanted).find(({ streaming }) => streaming)?.seq ?? Infinity
      const seq = Math.min(wanted, answer - 1)
      if (seq > Math.max(readSeq, this.seq)) markThread(this.#core, this.id, this.seq, seq)
    }

    async follow(following = true) {
      this.#following = following
      this.changed()
      try {
        await this.#call(() => this.#core.http.put(`/conversations/${this.id}/threads/${this.seq}/me`, { following }))
      } finally {
        if (this.#following === following) this.#following = undefined
        this.changed()
      }
    }

    /** @override */
    end() {
      if (!this.#isOpen) return
      this.#isOpen = false
      super.end()
      this.#core.listeners.delete(this.#hear)
      this.#core.state.timelines.get(this.id)?.closeThread(this.seq)
      this.#closed()
    }

    /** @param {() => Promise<ThreadRecord>} request */
    async #call(request) {
      const [call, asked] = [++this.#calls, this.#core.state.recent.heard]
      const told = await request()
      if (call !== this.#calls) this.#refresh()
      else if (this.#isOpen) this.#learn(told, asked)
    }

    /** @param {ThreadRecord} told @param {number} asked */
    #learn(told, asked) {
      const [core, { id, seq }] = [this.#core, this]
      const given = /** @type {import('./base/wire').MessageRecord} */ (told.root)
      // A root that the user cannot read is no other message either.
      if (this.hasLostRoot && !told.root.unavailable && given.id !== this.#rootId) return this.end()
      this.#rootId = given.id
      this.hasLostRoot = false
      // The text of the root is kept in the timeline alone, where deletions reach it.
      this.#told = { ...told, root: { seq, replies: told.root.replies, unavailable: told.root.unavailable } }
      this.#readSeq = Math.max(this.#readSeq, told.read_seq)
      const [root = null] = told.root.unavailable ? [] : core.state.upToDate([given], asked)
      const timeline = core.state.timeline(id).thread(seq)
      if (!root || !timeline.quoted.get(seq)) timeline.quote(seq, root)
      if (root) core.learn([{ op: 'loaded', conversation_id: id, messages: [root] }])
      forgetMarks(core, id, { [seq]: told.read_seq })
      this.changed()
    }

    /** @param {import('./base/wire').Frame} frame */
    #hear = frame => {
      const { op, operation, answer } = frame
      const { stale, timelines } = this.#core.state
      // If the same user signs in again, as they have to after a restore, the thread stays open with its chat.
      if (op === 'cleared' && !timelines.has(this.id)) return this.end()
      if (op === 'cleared' || op === 'restored') stale.add(this.id)
      if (op === 'restored') [this.#told, this.#readSeq, this.hasLostRoot] = [undefined, 0, true]
      const { conversation_id: id, thread } = answer ? operation : frame
      // No `updated` frame tells the `replies` of a root that the user cannot read.
      const isUntracked = id === this.id && thread === this.seq && !this.root
      if (isUntracked || mayChangeThreads(frame, this.id)) this.#refresh()
    }
  }
  return Thread
}
