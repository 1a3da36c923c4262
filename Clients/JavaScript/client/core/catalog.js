import { isTemporary, unlessRetryable } from '../base/errors.js'
import { sayRead, seeing } from '../state/reading.js'
import { isEvent } from '../state/timeline.js'

/**
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 * @typedef {import('../base/wire').Frame} Frame
 */

/** The pause between two fetches of a conversation doubles up to the maximum for as long as it is asked for. */
const MIN_PAUSE = 250
const MAX_PAUSE = 4_000
/** Nodes give no more messages at once. */
const MAX_SEQS = 50
const RETRY_AFTER = 500

/** Asks nodes about conversations and their messages, and takes the answers in. */
export class Catalog {
  #core
  /** @type {Map<string, boolean>} the conversations that are being fetched, and whether another answer is needed */
  #due = new Map()
  /** In the tab that leads, this resolves once all answers so far are in the store. */
  stored = Promise.resolve()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Takes in conversations that a node has answered with.
   * @param {ConversationRecord[]} answers @param {Frame[]} more to be stored with them
   */
  learn(answers, more = []) {
    const frames = answers.map(conversation => ({ op: 'conversation', conversation, isAnswer: true }))
    const storing = this.#core.learn([...frames, ...more])
    this.stored = this.stored.then(() => storing)
  }

  /**
   * Changes a conversation, or with `/me` the user's settings of it.
   * @param {string} path below `/conversations` @param {Partial<ConversationRecord>} change
   */
  async change(path, change) {
    this.learn([await this.#core.http.put(`/conversations/${path}`, change)])
  }

  /**
   * Up to `seq`, or all.
   * @param {string} id @param {number} [seq] @param {number} [unread] how many come after it
   */
  markRead(id, seq, unread = 0) {
    const { state } = this.#core
    const { last_seq = 0, unread_from } = state.conversations.get(id) ?? {}
    const own_read = seeing(state, id, seq ??= last_seq, unread)
    // A mark that does not rise still ends the user's mark as unread.
    if (!own_read) return sayRead(this.#core, id, unread_from && unread_from <= seq ? unread_from : 0)
    this.#core.learn([{ op: 'settings', conversation_id: id, settings: { own_read } }])
    sayRead(this.#core, id, own_read.seq)
  }

  /**
   * A page of history, with what the session has brought of its messages meanwhile. None of them is left out.
   * @param {string} id @param {Record<string, number | string | null>} query
   * @returns {Promise<import('../base/wire').MessageRecord[]>}
   */
  async messages(id, query) {
    const { http, state: { recent } } = this.#core
    const asked = recent.heard
    /** @type {import('../base/wire').MessageRecord[]} */
    const page = await http.get(`/conversations/${id}/messages`, query)
    const messages = page.map(message => recent.apply(message, asked))
    this.#core.learn([{ op: 'loaded', conversation_id: id, messages: messages.filter(each => !isEvent(each)) }])
    return messages
  }

  /** @param {string} path of an invite or an open conversation @returns {Promise<string>} the conversation's id */
  async join(path) {
    const conversation = await this.#core.http.post(`${path}/join`, {})
    this.learn([conversation])
    return conversation.id
  }

  /** @param {string} id */
  async deleteGroup(id) {
    const { http } = this.#core
    await http.delete(`/conversations/${id}`).catch(async error => {
      // A request that was repeated at another node finds the group deleted.
      const own = await http.get(`/conversations/${id}/me`).catch(() => null)
      if (!own?.deleted) throw error
    })
    await this.#core.learn([{ op: 'conversation', conversation: { id, deleted: true }, left: true }])
  }

  /** @param {string} id */
  async fetch(id) {
    this.learn([await this.#core.http.get(`/conversations/${id}`).catch(async error => {
      const former = !error.retryable && (await this.#former(id).catch(unlessRetryable))
      if (!former) throw error
      return former
    })])
  }

  /**
   * A group that the user has left, perhaps before this device knew it. Nodes tell its messages, but not its name.
   * @param {string} id
   */
  async #former(id) {
    const settings = await this.#core.http.get(`/conversations/${id}/me`)
    if (this.#core.state.conversations.has(id)) return settings
    if (settings.deleted) return null
    const [last] = await this.messages(id, { size: 1 })
    if (this.#core.state.conversations.has(id)) return settings
    return last && {
      type: 'group', name: 'Former group', members: [], member_count: 0, last_seq: last.seq, last_message: last,
      created_at: new Date(last.sent_at * 1_000).toISOString(), ...settings,
    }
  }

  /**
   * Asks about a conversation that nobody has told of. If that fails, its frames go ahead and it is asked for again.
   * @param {string} id
   */
  async know(id) {
    if (this.#core.state.conversations.has(id)) return
    await this.fetch(id).catch(error => void (isTemporary(error) && this.refetch(id)))
  }

  /**
   * Fetches a conversation that the user has joined, if the only news of it is a copy without members.
   * @param {Frame} frame a `conversation`, which the state has not taken yet
   */
  complete({ conversation: { id, members, left: hasLeft }, left = hasLeft }) {
    const known = this.#core.state.conversations.get(id)
    if (!members && !left && (!known || known.left)) this.refetch(id)
  }

  /**
   * A plain message reads its conversation. If later ones have overtaken its acceptance, only a node knows the counts.
   * @param {Frame} frame
   */
  accepted({ operation: { op, conversation_id: id, thread }, answer }) {
    const { read_seq = Infinity } = this.#core.state.conversations.get(id) ?? {}
    if (op === 'send' && !thread && read_seq < answer.seq) this.refetch(id)
  }

  /**
   * Fetches until that succeeds, and once for many calls. After a lost connection the list has the conversation.
   * @param {string} id
   */
  async refetch(id) {
    const [core, isAsking] = [this.#core, this.#due.has(id)]
    this.#due.set(id, true)
    if (isAsking) return
    for (let pause = MIN_PAUSE; this.#due.get(id); pause = Math.min(2 * pause, MAX_PAUSE)) {
      await core.environment.pause(core.environment.random() * pause)
      this.#due.set(id, false)
      if (!core.isWanted || core.http.isOffline) break
      await this.fetch(id).catch(error => isTemporary(error) && this.#due.set(id, true))
    }
    this.#due.delete(id)
  }
}

/**
 * Returns each message as it is now. One that the node no longer has counts as deleted.
 * @param {import('./core.js').Core} core @param {string} id @param {number[]} seqs
 * @returns {Promise<(Partial<import('../base/wire').MessageRecord> & { conversation_id: string, seq: number })[]>}
 */
export async function lookUp(core, id, seqs) {
  const found = await fetchMessages(core, id, seqs)
  return seqs.map(seq => found.find(each => each.seq === seq) ?? { conversation_id: id, seq, deleted: true })
}

/**
 * Asks until a node answers or refuses for good.
 * @param {import('./core.js').Core} core @param {string} id @param {number[]} seqs
 * @returns {Promise<import('../base/wire').MessageRecord[]>}
 */
export async function fetchMessages(core, id, seqs) {
  const found = []
  for (let done = 0; done < seqs.length;) {
    try {
      const query = { seqs: seqs.slice(done, done + MAX_SEQS).join() }
      found.push(...await core.http.get(`/conversations/${id}/messages`, query))
      done += MAX_SEQS
    } catch (/** @type {any} */ error) {
      if (!error.retryable || !core.isWanted) throw error
      await core.environment.pause(error.retryAfter || RETRY_AFTER)
    }
  }
  return found
}
