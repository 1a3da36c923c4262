import { RESTORED, withoutSeqs } from '../session/outbox.js'
import { sendable } from '../session/sendable.js'
import { settle, waitsForFiles, waitsForTarget, writable } from '../session/unsent.js'
import { Uploads } from './uploads.js'

/**
 * @typedef {import('../base/wire').Operation} Operation
 * @typedef {{ operation: Operation, error?: import('../base/wire').Refusal, isUnsent?: boolean }} StoredOperation
 *
 * @typedef {object} Entry
 * @property {StoredOperation} [stored] what was last put into the store
 * @property {boolean} isUnsent no node can have it. While it is submitted, only the session knows that
 * @property {boolean} [isSubmitted] the session has it
 */

/**
 * Stores what the user did, uploads its files and submits it to the session. Only the leading tab has one.
 *
 * A message is stored as `isUnsent` until there is a connection for it, and that mark is taken out of the store before
 * the message is written. So even after a restart, a message with the mark can be rewritten or dropped.
 */
export class Dispatcher {
  #core
  #connection
  #uploads
  /** @type {Map<string, Entry>} by id */
  #entries = new Map()
  /** @type {Promise<unknown>} */
  #loading = Promise.resolve()
  #isLoaded = false
  #isOnline = false
  /** Counts the calls of `stop`, so that work which was begun before one ends there. */
  #stops = 0

  /** @param {import('./core.js').Core} core @param {import('../session/connection.js').Connection} connection */
  constructor(core, connection) {
    this.#core = core
    this.#connection = connection
    this.#uploads = new Uploads(core)
  }

  /** Takes up what is left in the store, and what the tabs have asked of an earlier leader. */
  start() {
    return (this.#loading = this.#load())
  }

  async #load() {
    const [{ buffer, state: { pending } }, stops] = [this.#core, this.#stops]
    const left = await buffer.range('outbox', '', '~')
    if (stops !== this.#stops) return
    for (const [id, record] of left) {
      if (this.#entries.has(id)) continue
      const { operation, error } = sendable(record.operation)
      const stored = { ...record, ...(!error && { operation }) }
      this.#entries.set(id, { stored, isUnsent: Boolean(stored.isUnsent || stored.error) })
      if (!pending.has(id)) this.#core.tell([{ op: 'pending', operation: stored.operation, error: stored.error }])
    }
    for (const id of pending.keys()) if (!this.#entries.has(id)) this.#entries.set(id, { isUnsent: true })
    this.#isLoaded = true
    this.update()
  }

  stop() {
    this.#stops++
    this.#uploads.cancel()
    this.#entries.clear()
    this.#isLoaded = this.#isOnline = false
  }

  /** @param {boolean} isOnline */
  setOnline(isOnline) {
    this.#isOnline = isOnline
    this.update()
  }

  /** @param {Operation} operation @param {boolean} isNew false if an earlier leader may have sent it */
  async perform(operation, isNew) {
    const [{ id }, { state, operations }, stops] = [operation, this.#core, this.#stops]
    if (!isNew) {
      await this.#loading
      if (stops !== this.#stops || operations.seqOf(id)) return
      if (!state.pending.has(id)) this.#core.tell([{ op: 'pending', operation }])
    }
    if (!this.#entries.has(id)) this.#entries.set(id, { isUnsent: true })
    await this.update()
  }

  /** Known seqs may belong to other messages now. The session gives up the changes that it has already. */
  restored() {
    const lost = [...this.#core.state.pending.values()].filter(({ operation: { op, id, seq } }) =>
      op !== 'send' && seq && !this.#entries.get(id)?.isSubmitted)
    this.#core.learn(lost.map(({ operation }) => ({ op: 'answered', operation, error: RESTORED })))
    for (const [id, { operation: former, error }] of this.#core.state.pending) {
      if (former.op !== 'send') continue
      const [operation, entry] = [withoutSeqs(former), this.#entries.get(id)]
      this.#core.tell([{ op: 'pending', operation, error }])
      if (entry?.stored) this.#core.buffer.put('outbox', id, (entry.stored = { ...entry.stored, operation }))
    }
  }

  /** Brings the store, and then the uploads and the session, up to date with the pending operations of the state. */
  async update() {
    if (this.#isLoaded) this.#settle()
    this.#withdraw()
    const buffer = this.#core.buffer.forThisUser()
    const due = this.#store()
    await buffer.flush()
    if (!buffer.isCurrent()) return
    for (const { entry, stored } of due) {
      if (this.#entries.get(stored.operation.id) !== entry || entry.isSubmitted) continue
      // It has changed meanwhile. A later update submits it, and what follows it.
      if (entry.stored !== stored) break
      this.#submit(entry, stored.operation)
    }
  }

  /** Settles the operations that wait for a message. Each may decide the fate of others, so it begins anew. */
  #settle() {
    const { buffer, state: { pending } } = this.#core
    for (let frames; (frames = this.#nextSettlement());) {
      this.#core.tell(frames)
      for (const { operation: { id } } of frames.filter(({ operation }) => !pending.has(operation.id))) {
        this.#uploads.cancel([id])
        this.#connection.feed({ type: 'forget', id })
        buffer.put('outbox', id, null)
      }
    }
  }

  #nextSettlement() {
    const { operations, state: { pending } } = this.#core
    for (const waiting of pending.values()) {
      if (!waitsForTarget(waiting.operation)) continue
      const { target_id: id = '' } = waiting.operation
      const isUnsent = Boolean(pending.get(id)?.error) || this.#isUnsent(id)
      const frames = settle(waiting, { seq: operations.seqOf(id), pending: pending.get(id), isUnsent })
      if (frames.length > 0) return frames
    }
  }

  /**
   * Takes unsent messages back from the session when the connection is lost, or when one is edited. The later ones of
   * its conversation go with it, so that they keep their order.
   */
  #withdraw() {
    const conversations = new Set()
    for (const [id, { operation }] of this.#core.state.pending) {
      const entry = this.#entries.get(id)
      if (!entry?.isSubmitted || !this.#isUnsent(id)) continue
      if (!this.#isOnline || operation !== entry.stored?.operation) conversations.add(operation.conversation_id)
      if (!conversations.has(operation.conversation_id)) continue
      this.#connection.feed({ type: 'forget', id })
      Object.assign(entry, { isSubmitted: false, isUnsent: true })
    }
  }

  /** Puts what has changed into the store. Returns what may go on once that is written. */
  #store() {
    const { buffer, state: { pending } } = this.#core
    const ready = writable(this.#isOnline ? pending.values() : [])
    const due = []
    for (const id of this.#entries.keys()) if (!pending.has(id)) this.#entries.delete(id)
    for (const [id, { operation, error }] of pending) {
      if (error && this.#isLoaded) this.#entries.set(id, { stored: this.#entries.get(id)?.stored, isUnsent: true })
      const entry = this.#entries.get(id)
      if (!entry || entry.isSubmitted) continue
      const isUnsent = operation.op === 'send' && entry.isUnsent && !ready.has(id)
      let { stored } = entry
      if (stored?.operation !== operation || stored.error !== error || Boolean(stored.isUnsent) !== isUnsent) {
        stored = entry.stored = { operation, ...(error && { error }), ...(isUnsent && { isUnsent }) }
        buffer.put('outbox', id, stored)
      }
      if (ready.has(id) || (this.#isLoaded && !error && waitsForFiles(operation))) due.push({ entry, stored })
    }
    return due
  }

  /** @param {Entry} entry @param {Operation} operation */
  #submit(entry, operation) {
    if (waitsForFiles(operation)) return this.#uploads.add(operation, () => this.update())
    const { target_id: _id, place: _place, ...frame } = operation
    entry.isSubmitted = true
    this.#connection.feed({ type: 'perform', operation: frame, isUnsent: entry.isUnsent && frame.op === 'send' })
  }

  /** @param {string} id */
  #isUnsent(id) {
    const entry = this.#entries.get(id)
    return entry?.isSubmitted ? this.#connection.session.outbox.isUnsent(id) : entry?.isUnsent ?? false
  }
}
