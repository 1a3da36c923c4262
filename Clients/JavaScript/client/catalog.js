import { expired, isCutOff, overtaken } from './conversation-changes.js'
import { unlessRetryable } from './errors.js'
import { isEvent } from './timeline.js'
import { isOlder, needsRecount, seeing } from './unread.js'

/**
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {(answers: ConversationRecord[], more?: import('./wire').Frame[]) => void} Learn
 *
 * @typedef {object} Call
 * @property {Set<string>} late the conversations whose news have overtaken it
 * @property {number} asked what `recent.heard` was when it was made
 */

/** All members hear of a deletion at once, so each asks at a random moment within this time. */
const RECOUNT_WITHIN = 500
/** That time doubles up to this one for as long as answers fail or come too late. */
const RECOUNT_WITHIN_AT_MOST = 4_000

/** Keeps the user's conversations in step with the cluster, in all that a session does not tell. */
export class Catalog {
  #core
  /** @type {Map<string, boolean>} the conversations that are being asked about, and whether another answer is needed */
  #toRecount = new Map()
  /** @type {Set<Set<string>>} for each call that is under way, the conversations of which something has overtaken it */
  #calls = new Set()
  /** In the tab that leads, this resolves once all answers so far are in the store. */
  stored = Promise.resolve()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Makes a call that answers with a conversation, and takes that in.
   * @param {() => Promise<any>} request @returns {Promise<ConversationRecord | undefined>}
   */
  ask(request) {
    return this.watching(async learn => {
      const conversation = await request()
      if (conversation) learn([conversation])
      return conversation
    })
  }

  /**
   * Changes a conversation. If news of an earlier change has overtaken the answer, it asks again before it resolves.
   * @param {string} id @param {Partial<ConversationRecord>} change
   */
  async change(id, change) {
    const { http, state } = this.#core
    const told = await this.ask(() => http.put(`/conversations/${id}`, change))
    const known = state.conversations.get(id)
    // The change is made, and a recount follows if this call fails.
    if (known && told && overtaken(known, told) !== told) await this.fetch(id).catch(() => {})
  }

  /**
   * Notes which frames overtake the calls that `work` makes. It gets a function that takes their answers in.
   * @template T @param {(learn: Learn) => Promise<T>} work
   */
  async watching(work) {
    /** @type {Set<string>} */
    const late = new Set()
    const asked = this.#core.state.recent.heard
    this.#calls.add(late)
    try {
      return await work((answers, more) => this.#learn(answers, { late, asked }, more))
    } finally {
      this.#calls.delete(late)
    }
  }

  /** @param {ConversationRecord[]} answers @param {Call} call @param {import('./wire').Frame[]} more */
  #learn(answers, { late, asked }, more = []) {
    const { conversations, recent } = this.#core.state
    this.#tellReadMarks(answers)
    const frames = answers.map(answer => {
      const told = recent.withLastMessage(answer, asked)
      const known = conversations.get(told.id)
      const conversation = known && late.has(told.id) ? overtaken(known, told) : told
      // What was said about an unknown conversation is lost.
      const isLost = !known && late.has(told.id)
      if (conversation !== told || isLost || recent.doubtsCounts(told, asked)) this.recount(told.id)
      return { op: 'conversation', conversation, isAnswer: true }
    })
    const storing = this.#core.learn([...frames, ...more])
    this.stored = this.stored.then(() => storing)
  }

  /**
   * Up to `seq`, or all.
   * @param {string} id @param {number} [seq] @param {number} [unread] how many come after it
   */
  markRead(id, seq, unread = 0) {
    const { state, tabs } = this.#core
    const read = seeing(state, id, seq ?? state.conversations.get(id)?.last_seq ?? 0, unread, isCutOff(state, id))
    if (read) this.#core.learn([read])
    if (read?.seq) tabs.ask('say', { op: 'read', conversation_id: id, seq: read.seq })
  }

  /**
   * What was read without a connection, other devices have to hear of now.
   * @param {ConversationRecord[]} told
   */
  #tellReadMarks(told) {
    const { state, tabs } = this.#core
    for (const { id, read_seq: theirs } of told) {
      const ours = state.conversations.get(id)?.read_seq ?? 0
      if (theirs !== undefined && ours > theirs) tabs.ask('say', { op: 'read', conversation_id: id, seq: ours })
    }
  }

  /**
   * A page of history, with what the session has brought of its messages meanwhile. None of them is left out.
   * @param {string} id @param {Record<string, number | string | null>} query
   * @returns {Promise<import('./wire').MessageRecord[]>}
   */
  async messages(id, query) {
    const { http, state: { recent } } = this.#core
    const asked = recent.heard
    /** @type {import('./wire').MessageRecord[]} */
    const page = await http.get(`/conversations/${id}/messages`, query)
    const messages = page.map(message => recent.apply(message, asked))
    this.#core.learn([{ op: 'loaded', conversation_id: id, messages: messages.filter(each => !isEvent(each)) }])
    return messages
  }

  /** @param {string} path of an invite or an open conversation @returns {Promise<string>} the conversation's id */
  async join(path) {
    return /** @type {ConversationRecord} */ (await this.ask(() => this.#core.http.post(`${path}/join`, {}))).id
  }

  /** @param {string} id */
  async fetch(id) {
    await this.ask(() => this.#core.http.get(`/conversations/${id}`).catch(async error => {
      const former = !error.retryable && (await this.#former(id).catch(unlessRetryable))
      if (!former) throw error
      return former
    }))
  }

  /**
   * A group that the user has left, perhaps before this device knew it. Nodes tell its messages, but not its name.
   * @param {string} id
   */
  async #former(id) {
    const settings = await this.#core.http.get(`/conversations/${id}/me`)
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
    await this.fetch(id).catch(error => void (error.retryable && this.recount(id)))
  }

  /**
   * Lets the state take a frame, and asks for what that implies and no frame tells.
   * @param {import('./wire').Frame} frame @param {() => string | undefined} take
   */
  follow(frame, take) {
    const { state, tabs } = this.#core
    const { op, kind, isAnswer } = frame
    const id = frame.conversation_id ?? frame.conversation?.id ?? frame.operation?.conversation_id
    const [before, changed, after] = [state.conversations.get(id), take(), state.conversations.get(id)]
    const isOvertaking = before ? op === 'conversation' || op === 'settings' || kind === 'members' : op !== 'loaded'
    if (id && isOvertaking && !isAnswer) for (const late of this.#calls) late.add(id)
    if (after) this.#judge(frame, before ?? after, after)
    if (before && after && needsRecount(before, after, frame, state.now)) {
      state.unsure.add(id)
      if (tabs.isLeader) this.recount(id)
    }
    return changed
  }

  /**
   * A list of changes corrects nothing that has changed only here, so such a conversation is unsure until a node has
   * described it. News of a session count too, because they may be older than the list, and the next may be lost.
   * @param {import('./wire').Frame} frame @param {ConversationRecord} before @param {ConversationRecord} after
   */
  #judge({ op, conversation: told, settings, isAnswer, isStored }, before, after) {
    const { unsure, now } = this.#core.state
    if (isAnswer && (told.left || told.type)) {
      const isCurrent = told.left || (told.unread !== undefined && !isOlder(before, told))
      if (isCurrent && !this.#toRecount.get(after.id)) return void unsure.delete(after.id)
    }
    const isOwn = op === 'read' || (op === 'settings' && !settings.whole_to) || (op === 'expired' && after !== before)
    if (isStored ? told.unsure || expired(told, now) !== told : told || isOwn) unsure.add(after.id)
  }

  /**
   * Asks soon, once for many changes. Without a connection, it is asked about after the next welcome.
   * @param {string} id
   */
  async recount(id) {
    const [core, isAsking] = [this.#core, this.#toRecount.has(id)]
    this.#toRecount.set(id, true)
    if (core.state.conversations.has(id)) core.state.unsure.add(id)
    if (isAsking) return
    for (let within = RECOUNT_WITHIN; this.#toRecount.get(id); within = Math.min(2 * within, RECOUNT_WITHIN_AT_MOST)) {
      await core.environment.pause(core.environment.random() * within)
      this.#toRecount.set(id, false)
      if (!core.isWanted || core.http.isOffline) break
      await this.fetch(id).catch(error => error.retryable && this.#toRecount.set(id, true))
    }
    this.#toRecount.delete(id)
  }
}
