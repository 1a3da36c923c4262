import { without } from '../state/copies.js'
import { MAX_FRAME, sendable, tooLarge } from './sendable.js'
import { Suspects } from './suspects.js'

/**
 * @typedef {import('../base/wire').Operation} Operation
 * @typedef {import('../base/wire').Frame} Frame
 */

/** What a node means by these close codes, if it was an operation that it could not take. */
const CLOSED_FOR = new Map([
  [1007, { code: 'invalid_json', detail: 'the message is not valid UTF-8' }],
  [1009, tooLarge],
])

export const RESTORED = { code: 'unknown_message', detail: 'the cluster was restored' }

/**
 * Removes the seqs from a `send`, because after a restore they may belong to other messages. A reply becomes a plain
 * message, unless it waits for one that is unsent too.
 * @param {Operation} send @returns {Operation}
 */
export const withoutSeqs = send =>
  ({ ...without(send, ['reply_to', 'thread', 'also_in_main', ...(send.reply_to ? ['target_id'] : [])]), read_seq: 0 })

/**
 * @typedef {object} Entry
 * @property {Operation} operation
 * @property {number} size
 * @property {number | null} writtenAt
 * @property {boolean} isUnsent no node can have it
 * @property {boolean} [wasUnsent] no node could have it before it was last written to this connection
 */

/**
 * What the user did and the cluster has not answered yet, in order. It is written again, with the same ids, after a
 * lost connection or a refusal that will pass: the same id is the same message, however often it comes.
 *
 * What is done in one conversation keeps its order. So after a refusal that will pass nothing more is written there
 * until all that is under way is answered, and the node's delay is over; then everything that is left, from the oldest
 * on.
 *
 * Nothing stays here for ever: what a node can't read fails once, also if the node does not say which one it was.
 */
export class Outbox {
  /** @type {Map<string, Entry>} by id */
  #entries = new Map()
  /**
   * Conversations that wait after a refusal, and until when.
   * @type {Map<string, number>}
   */
  #holds = new Map()
  /** @type {Map<string, number>} until when slow mode takes no messages in a conversation; changes go on */
  #slowed = new Map()
  #underWay = 0
  #suspects = new Suspects()
  /** @type {Set<string>} one of these has made a node close the socket, so they go one at a time */
  #doubtful = new Set()
  /** @type {Frame[]} errors for the operations that were given up here */
  #failed = []
  #maxFrame = MAX_FRAME
  /** When the last message arrived. On a slow line, answers wait behind those. */
  deliveredAt = 0

  constructor({ maxUnderWay = 64, answerWithin = 30_000, grace = 5_000 } = {}) {
    this.grace = grace
    this.maxUnderWay = maxUnderWay
    this.answerWithin = answerWithin
  }

  /** @param {Operation} given */
  add(given, isUnsent = false) {
    if (this.#entries.has(given.id)) return
    const { operation, size, error = size > this.#maxFrame ? tooLarge : null } = sendable(given)
    if (error) this.#fail(given.id, error)
    else this.#entries.set(given.id, { operation, size, writtenAt: null, isUnsent })
  }

  /** @param {string} id */
  isUnsent(id) {
    return this.#entries.get(id)?.isUnsent ?? false
  }

  /** @param {number} [maxFrame] of the node */
  connected(maxFrame = MAX_FRAME) {
    this.#maxFrame = maxFrame
    for (const [id, { size }] of this.#entries) if (size > maxFrame) this.#fail(id, tooLarge)
  }

  /**
   * Whether this was one of ours.
   * @param {string} id
   */
  remove(id) {
    const entry = this.#entries.get(id)
    if (entry && entry.writtenAt !== null) this.#underWay--
    this.#suspects.answered(id)
    this.#doubtful.delete(id)
    return this.#entries.delete(id)
  }

  /**
   * The cluster was restored. Gives up the changes, returns an error for each, and takes the seqs out of messages.
   * @returns {import('../base/wire').Frame[]}
   */
  dropSeqs() {
    const ids = [...this.#entries].filter(([, { operation }]) => operation.op !== 'send').map(([id]) => id)
    for (const id of ids) this.remove(id)
    for (const entry of this.#entries.values()) entry.operation = withoutSeqs(entry.operation)
    return ids.map(id => ({ op: 'error', id, ...RESTORED }))
  }

  /**
   * An error without an `id`. Whether it may be for one of ours.
   * @param {Frame} error @param {number} now
   */
  suspect(error, now) {
    if (this.#underWay === 0) return false
    this.#suspects.add(error, this.#written, error.code === 'invalid_json' ? now : now + this.grace)
    return true
  }

  /**
   * The node has closed the socket. Whether one of ours may have caused that.
   * @param {number | undefined} code
   */
  suspectOfClosing(code) {
    const [error, ids] = [CLOSED_FOR.get(code ?? 0), this.#written]
    if (!error || ids.length === 0) return false
    if (ids.length === 1) this.#fail(ids[0], error)
    else this.#doubtful = new Set(ids)
    return true
  }

  /**
   * An error for each operation that was given up since the last call.
   * @param {number} now
   */
  takeFailed(now) {
    for (const error of this.#suspects.errors(now)) this.#fail(error.id, error)
    return this.#failed.splice(0)
  }

  /** @param {string} id @param {object} error */
  #fail(id, error) {
    this.remove(id)
    this.#failed.push({ ...error, op: 'error', id })
  }

  get #written() {
    return [...this.#entries].filter(([, { writtenAt }]) => writtenAt !== null).map(([id]) => id)
  }

  disconnected() {
    this.#suspects = new Suspects()
    for (const entry of this.#entries.values()) Object.assign(entry, { writtenAt: null, wasUnsent: false })
    this.#underWay = 0
    this.#holds.clear()
    this.#slowed.clear()
  }

  /**
   * The node can't take it now. Whether it was one of ours.
   * @param {string} id @param {number} until
   */
  postpone(id, until) {
    const entry = this.#entries.get(id)
    if (!entry) return false
    if (entry.writtenAt !== null) this.#underWay--
    entry.writtenAt = null
    this.#suspects.answered(id)
    const conversation = entry.operation.conversation_id
    this.#holds.set(conversation, Math.max(until, this.#holds.get(conversation) ?? 0))
    return true
  }

  /**
   * Whether it is slow mode that has refused one of ours.
   * @param {Frame} error @param {number} until
   */
  slowDown({ id, code, detail }, until) {
    const conversation = this.#entries.get(id)?.operation.conversation_id
    if (!conversation || code !== 'rate_limited' || !detail?.startsWith('slow mode')) return false
    this.#slowed.set(conversation, until)
    // Only a message that the cluster does not know is slowed, and it takes none that was written behind that one.
    const queue = [...this.#entries.values()].filter(({ operation }) => operation.conversation_id === conversation)
    const [refused, ...behind] = queue.slice(queue.findIndex(({ operation }) => operation.id === id))
    refused.isUnsent = true
    for (const entry of behind) entry.isUnsent ||= entry.wasUnsent ?? false
    return this.postpone(id, 0)
  }

  /** @param {Frame} frame of a conversation's log */
  follow(frame) {
    if (mayEndSlowMode(frame)) this.#slowed.delete(frame.conversation_id)
  }

  /**
   * What may be written now; it counts as written.
   * @param {number} now
   */
  take(now) {
    for (const [conversation, until] of this.#holds) {
      if (now >= until && !this.#isUnderWay(conversation)) this.#holds.delete(conversation)
    }
    for (const [conversation, until] of this.#slowed) if (now >= until) this.#slowed.delete(conversation)
    /** @type {Operation[]} */
    const taken = []
    if (this.#underWay === this.#entries.size) return taken
    for (const entry of this.#entries.values()) {
      if (this.#underWay >= (this.#doubtful.size > 0 ? 1 : this.maxUnderWay)) break
      const { op, conversation_id: id } = entry.operation
      if (entry.writtenAt !== null || this.#holds.has(id) || (op === 'send' && this.#slowed.has(id))) continue
      Object.assign(entry, { writtenAt: now, wasUnsent: entry.isUnsent, isUnsent: false })
      this.#underWay++
      taken.push(entry.operation)
    }
    return taken
  }

  /** When a conversation may go on that waits for nothing but the time, or an operation is given up. */
  get releaseAt() {
    const times = [...this.#holds].filter(([conversation]) => !this.#isUnderWay(conversation)).map(([, until]) => until)
    return Math.min(this.#suspects.dueAt, ...times, ...this.#slowed.values())
  }

  /** When the operations under way have reached the node, even at 64 kbit/s. */
  get waitingSince() {
    let [since, bytes, count] = [Infinity, 0, 0]
    for (const { writtenAt, size } of this.#entries.values()) {
      if (count === this.#underWay) break
      if (writtenAt !== null) [since, bytes, count] = [Math.min(since, writtenAt), bytes + size, count + 1]
    }
    return since + Math.floor(bytes / 8_192) * 1_000
  }

  /** When the connection counts as dead, because something was not answered. */
  get answerDueAt() {
    for (const { writtenAt } of this.#entries.values()) {
      if (writtenAt !== null) return Math.max(writtenAt, this.deliveredAt) + this.answerWithin
    }
    return Infinity
  }

  /** @param {string} conversation */
  #isUnderWay(conversation) {
    for (const { operation, writtenAt } of this.#entries.values()) {
      if (writtenAt !== null && operation.conversation_id === conversation) return true
    }
    return false
  }
}

/**
 * Whether a message that waits for slow mode is worth another try after this change: owner and admins are exempt.
 * @param {Record<string, any>} frame
 */
export const mayEndSlowMode = ({ changed, roles }) =>
  changed?.includes('slow_seconds') || Object.keys(roles ?? {}).length > 0
