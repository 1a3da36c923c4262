import { erased, newer } from './copies.js'

/**
 * @typedef {import('../base/wire').Change} Change
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 */

const MAX_COPIES = 1_024

/** Remembers the last copies that the session has brought, because an older answer may arrive after them. */
export class Recent {
  /** Counts what has been remembered. Read it before a call, and pass it as `asked` with the answer. */
  heard = 0
  /** @type {Map<string, { heard: number, message: MessageRecord, isNew: boolean }>} oldest first */
  #messages = new Map()
  /** @type {Map<string, ConversationRecord>} parts of conversations that are not loaded yet */
  #parts = new Map()
  /** @type {Map<string, Change>} changes whose `updated` frames have yet to come, by their own seqs */
  #changes = new Map()

  clear() {
    for (const map of [this.#messages, this.#parts, this.#changes]) map.clear()
  }

  /** @param {MessageRecord} message @param {boolean} isNew it came as a message, and not as an update */
  add(message, isNew) {
    const key = keyOf(message)
    const known = this.#messages.get(key)
    const copy = known ? newer(known.message, message) : message
    keep(this.#messages, key, { heard: ++this.heard, message: copy, isNew: isNew || Boolean(known?.isNew) })
  }

  /** @param {string} id of a conversation @param {number} seq */
  get(id, seq) {
    return this.#messages.get(`${id}/${seq}`)?.message
  }

  /** @param {MessageRecord} message */
  isGone(message) {
    const known = this.#messages.get(keyOf(message))?.message
    return Boolean(known?.deleted || known?.hidden)
  }

  /** @param {string} id of a conversation @param {number} seq @param {(held: MessageRecord) => MessageRecord} change */
  update(id, seq, change) {
    const known = this.#messages.get(`${id}/${seq}`)
    if (known) known.message = change(known.message)
  }

  /** @param {string} id of a conversation @param {number} from @param {number} to both included */
  forget(id, from, to) {
    for (const [key, { message: { conversation_id, seq } }] of this.#messages) {
      if (conversation_id === id && from <= seq && seq <= to) this.#messages.delete(key)
    }
  }

  /** @param {number} now the cluster's time, in seconds */
  expire(now) {
    for (const entry of this.#messages.values()) entry.message = erased(entry.message, now)
  }

  /**
   * Returns a message as it is by now.
   * @param {MessageRecord} told @param {number} [asked] @returns {MessageRecord}
   */
  apply(told, asked = this.heard) {
    const { heard = 0, message } = this.#messages.get(keyOf(told)) ?? {}
    if (!message) return told
    return heard > asked || message.hidden ? newer(told, message) : newer(message, told)
  }

  /** @param {string} id @returns {MessageRecord[]} the remembered copies of a conversation's messages */
  of(id) {
    return [...this.#messages.values()].map(({ message }) => message).filter(each => each.conversation_id === id)
  }

  /**
   * Returns the messages that a copy of their conversation lacks, oldest first.
   * @param {ConversationRecord} conversation
   */
  after({ id, last_seq }) {
    return [...this.#messages.values()]
      .filter(({ message, isNew }) => isNew && message.conversation_id === id && message.seq > last_seq)
      .map(({ message }) => message).sort((a, b) => a.seq - b.seq)
  }

  /** @param {Change} change */
  addChange(change) {
    keep(this.#changes, `${change.conversation_id}/${change.seq}`, change)
  }

  /** @param {string} id of a conversation @param {number} [seq] of one of its messages, or else of all */
  takeChanges(id, seq) {
    const due = [...this.#changes].filter(([, { conversation_id, target }]) =>
      conversation_id === id && target === (seq ?? target))
    for (const [key] of due) this.#changes.delete(key)
    return due.map(([, change]) => change)
  }

  /** @param {ConversationRecord} part a copy without members */
  addPart(part) {
    if ((part.revision ?? 0) >= (this.#parts.get(part.id)?.revision ?? 0)) keep(this.#parts, part.id, part)
  }

  /** @param {string} id */
  takePart(id) {
    const part = this.#parts.get(id)
    this.#parts.delete(id)
    return part
  }
}

/**
 * Sets an entry as the newest. When the map has more than `MAX_COPIES`, the oldest is forgotten.
 * @template T @param {Map<string, T>} map @param {string} key @param {T} value
 */
export function keep(map, key, value) {
  map.delete(key)
  map.set(key, value)
  if (map.size > MAX_COPIES) map.delete(map.keys().next().value ?? '')
}

/** @param {{ conversation_id: string, seq: number }} message */
export const keyOf = ({ conversation_id, seq }) => `${conversation_id}/${seq}`
