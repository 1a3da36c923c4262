import { isInMain } from '../state/copies.js'

/** The most messages and notices that wait for each other. When there are more, the oldest is dropped. */
const MAX_WAITING = 2_048

/**
 * Tells the application which messages should chime or notify. That takes both the message and a node's notice, in
 * either order. A device hands each message over once, so a repeated notice finds no partner, even in another tab.
 */
export class Notices {
  #core
  /** @type {Map<string, 'message' | 'notice'>} which of the two has come, by conversation and seq */
  #waiting = new Map()

  /** @param {import('./core.js').Core} core @param {boolean} isWanted */
  constructor(core, isWanted) {
    this.#core = core
    this.isWanted = isWanted
  }

  forget() { this.#waiting.clear() }

  /** @param {import('../base/wire').Frame} frame of the session */
  hear({ op, conversation_id: id, seq }) {
    if (op === 'restored') this.forget()
    if (op === 'notice') this.#pair('notice', id, seq)
  }

  /** @param {import('../base/wire').MessageRecord} record a message that is complete, and new to this device */
  arrived(record) {
    if (this.isWanted) this.#pair('message', record.conversation_id, record.seq)
  }

  /** @param {'message' | 'notice'} part @param {string} id @param {number} seq */
  #pair(part, id, seq) {
    const key = `${id}/${seq}`
    if ((this.#waiting.get(key) ?? part) === part) {
      const [oldest] = this.#waiting.set(key, part).keys()
      if (this.#waiting.size > MAX_WAITING) this.#waiting.delete(oldest)
      return
    }
    this.#waiting.delete(key)
    const record = this.#core.state.copyOf(id, seq)
    if (record) this.#emit(record)
  }

  /** @param {import('../base/wire').MessageRecord} record which may have been read or deleted since a node judged it */
  #emit(record) {
    const { views, owner } = this.#core
    const conversation = views.conversation(record.conversation_id)
    if (!conversation || record.deleted || !views.isThere(record)) return
    if (!isInMain(record) || record.seq > conversation.readSeq) owner.noticed(views.message(record), conversation)
  }
}
