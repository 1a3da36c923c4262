import { lookUp } from './catalog.js'
import { keep, keyOf } from '../state/recent.js'

/** @typedef {import('../base/wire').MessageRecord} MessageRecord */

/**
 * Remembers the messages that requests such as a search have given to the application, and tells it of changes for
 * which no `changed` frame comes. A session that catches up brings a message as it is by then, and a `reload` takes
 * the place of all that has happened in a conversation.
 */
export class HandedOut {
  #core
  /** @type {Map<string, { id: string, seq: number, editedAt: number, isGone?: boolean }>} oldest first */
  #copies = new Map()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** @param {MessageRecord} record @returns {import('../../client').Message} */
  add(record) {
    const { conversation_id: id, seq, edited_at: editedAt = 0 } = record
    const key = keyOf(record)
    // The application may still hold an earlier copy, so that one counts.
    const earliest = Math.min(editedAt, this.#copies.get(key)?.editedAt ?? editedAt)
    keep(this.#copies, key, { id, seq, editedAt: earliest })
    return this.#core.views.message(record)
  }

  /** @param {import('../base/wire').Frame} frame which the state has already */
  hear(frame) {
    if (frame.op === 'cleared' || frame.op === 'restored') this.#copies.clear()
    if (frame.op === 'message') this.#compare(/** @type {any} */ (frame))
    if (frame.op === 'reload') this.#lookUp(frame.conversation_id).catch(() => {})
  }

  /** @param {import('../base/wire').Change} edit */
  edited(edit) {
    const copy = this.#copies.get(keyOf({ conversation_id: edit.conversation_id, seq: edit.target }))
    if (copy) copy.editedAt = Math.max(copy.editedAt, edit.sent_at ?? 0)
    this.#core.owner.outdated('edited', this.#core.views.edit(edit))
  }

  /** @param {import('../../client').Gone} gone */
  gone(gone) {
    const { conversationId: id, from, to } = gone
    if (from === to && this.#copies.get(keyOf({ conversation_id: id, seq: from }))?.isGone) return
    for (const copy of this.#of(id)) if (from <= copy.seq && copy.seq <= to) copy.isGone = true
    this.#core.files.forget()
    this.#core.owner.outdated('gone', gone)
  }

  /** @param {string} id of a conversation */
  #of(id) {
    return [...this.#copies.values()].filter(copy => copy.id === id && !copy.isGone)
  }

  /** @param {string} id of a conversation */
  async #lookUp(id) {
    for (const present of await lookUp(this.#core, id, this.#of(id).map(({ seq }) => seq))) this.#compare(present)
  }

  /** @param {Partial<MessageRecord> & { conversation_id: string, seq: number }} present */
  #compare({ conversation_id, seq, deleted, expires_at, type, content, edited_at = 0, done }) {
    const copy = this.#copies.get(keyOf({ conversation_id, seq }))
    if (!copy || copy.isGone) return
    // Expiry needs no event, because each message tells when it ends.
    if (deleted && expires_at) return
    if (deleted) return this.gone({ conversationId: conversation_id, from: seq, to: seq })
    if (edited_at <= copy.editedAt) return
    this.edited({ kind: 'edit', conversation_id, target: seq, type, content, sent_at: edited_at, done })
  }
}
