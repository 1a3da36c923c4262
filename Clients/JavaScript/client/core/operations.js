import { RoostError } from '../base/errors.js'
import { newId } from '../base/ids.js'
import { asMessage } from '../state/own-changes.js'
import { sendable } from '../session/sendable.js'

/**
 * @typedef {import('../base/wire').Operation} Operation
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {Pick<import('../../client').Message, 'id' | 'seq'>} Target
 */

/** So much may wait for an answer. Beyond it something is wrong, and the user had better hear of it. */
const MAX_PENDING = 1_024
const FULL = { code: 'full', detail: 'too much waits to be sent' }
/** These operations are sent with their age, so that one made offline cannot undo a later one from another device. */
const CHOICES = ['edit', 'react', 'vote', 'pin']

/** What the user does: shown at once, kept until it is answered. */
export class Operations {
  #core
  /**
   * Who waits for the answer to what.
   * @type {Map<string, { resolve: (message: MessageRecord | null) => void, reject: (error: Error) => void }>}
   */
  #waiting = new Map()
  /** @type {Map<string, number>} the seqs of the last messages that were accepted, by their ids */
  #seqs = new Map()
  /** @type {Set<string>} the application may still hold these messages with seqs from before a restore */
  #heldAtRestore = new Set()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Resolves with the answer: of a `send` that is the message that it has made.
   * @param {string} op @param {string} conversation @param {Record<string, any>} fields
   */
  perform(op, conversation, fields) {
    const read = op === 'send' && { read_seq: this.#core.state.conversations.get(conversation)?.last_seq ?? 0 }
    const chosen = CHOICES.includes(op) && { chosen_at: this.#core.now() }
    const operation = { op, id: newId(), conversation_id: conversation, ...read, ...fields, ...chosen }
    return this.submit(/** @type {Operation} */ (operation))
  }

  /**
   * Changes a message, which need not be accepted yet.
   * @param {string} op @param {string} conversation @param {Target} message @param {Record<string, any>} [fields]
   */
  change(op, conversation, message, fields) {
    return this.perform(op, conversation, { ...this.target(conversation, message), ...fields })
  }

  /**
   * The fields that name a message. The application may hold a copy from before it was accepted.
   * @param {string} conversation @param {Target} message @returns {{ seq?: number, target_id?: string }}
   */
  target(conversation, { id, seq: given }) {
    const { me, pending } = this.#core.state
    if (!given && pending.has(id)) return { target_id: id }
    if (given && !this.#heldAtRestore.has(id)) return { seq: given }
    const seq = this.seqOf(id) || this.#core.state.held(conversation)
      .find(each => each.id === id && (given ? each.seq === given : each.sender_id === me))?.seq
    return seq ? { seq } : { target_id: id }
  }

  /** Call it before the state forgets its messages. */
  restored() {
    const { state } = this.#core
    this.#heldAtRestore = new Set([...state.conversations.keys()].flatMap(id => state.held(id)).map(({ id }) => id))
    this.#seqs.clear()
  }

  /** @param {string} id of a message that this device has sent lately */
  seqOf(id) {
    return this.#seqs.get(id)
  }

  /** @param {Operation} given @returns {Promise<MessageRecord | null>} */
  submit(given) {
    const { pending } = this.#core.state
    // Taking messages back is how the user makes room.
    const limit = given.op === 'delete' && given.target_id ? 2 * MAX_PENDING : MAX_PENDING
    const { operation, error = pending.size >= limit ? FULL : null } = sendable(given)
    const isNew = !pending.has(operation.id) || Boolean(pending.get(operation.id)?.error)
    return new Promise((resolve, reject) => {
      this.#waiting.set(operation.id, { resolve, reject })
      this.#core.tell([{ op: 'pending', operation }])
      if (error) this.#core.learn([{ op: 'answered', operation, error }])
      else this.#core.tabs.ask('perform', operation, isNew)
    })
  }

  /** The user has signed out: no answer will come. */
  forgetAll() {
    for (const { reject } of this.#waiting.values()) reject(new RoostError('unauthorized', 'the user has signed out'))
    this.#waiting.clear()
    this.#seqs.clear()
  }

  /** What the former leader of the tabs was asked for may not have reached it, and twice does no harm. */
  askAgain() {
    for (const { operation, error } of this.#core.state.pending.values()) {
      if (!error) this.#core.tabs.ask('perform', operation)
    }
  }

  /** @param {Frame} frame */
  answered({ operation, answer, error }) {
    const waiting = this.#waiting.get(operation.id)
    this.#waiting.delete(operation.id)
    const failed = operation.op === 'send' && { messageId: operation.id }
    if (error) waiting?.reject(Object.assign(new RoostError(error.code, error.detail), failed))
    else if (operation.op !== 'send') waiting?.resolve(null)
    else if (!answer) waiting?.reject(new RoostError('discarded', 'the message was deleted before it was sent'))
    else {
      this.#seqs.set(operation.id, answer.seq)
      const [oldest] = this.#seqs.keys()
      if (this.#seqs.size > MAX_PENDING) this.#seqs.delete(oldest)
      waiting?.resolve(asMessage(operation, this.#core.state.me, answer))
    }
  }
}
