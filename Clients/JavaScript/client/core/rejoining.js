import { lookUp } from './catalog.js'

/** The most conversations whose dropped messages are remembered. When there are more, the oldest is forgotten. */
const MAX_CONVERSATIONS = 100

/**
 * Tells the application what was deleted while the user was not a member. If they are added again before the device
 * connects, nodes send only `reload`, so the messages that it has held are looked up.
 */
export class Rejoining {
  #core
  /** @type {Map<string, Set<number>>} the seqs that a `reload` has dropped, by conversation */
  #dropped = new Map()

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** @param {string} id @param {import('../base/wire').MessageRecord[]} messages which are dropped now */
  drop(id, messages) {
    const seqs = messages.filter(each => !each.deleted && !('kind' in each)).map(({ seq }) => seq)
    this.#dropped.set(id, new Set([...this.#dropped.get(id) ?? [], ...seqs].slice(-1_000)))
    const [oldest] = this.#dropped.keys()
    if (this.#dropped.size > MAX_CONVERSATIONS) this.#dropped.delete(oldest)
  }

  /** @param {import('../base/wire').Frame} frame */
  hear({ op, conversation_id: id, message, added }) {
    const seqs = this.#dropped.get(id)
    if (op === 'updated' && (message.deleted || message.hidden)) seqs?.delete(message.seq)
    if (op === 'changed' && seqs && added?.includes(this.#core.state.me)) this.#lookUp(id, seqs).catch(() => {})
  }

  /** @param {string} id @param {Set<number>} seqs */
  async #lookUp(id, seqs) {
    const present = await lookUp(this.#core, id, [...seqs])
    // Expiry needs no event, because each message tells when it ends.
    const gone = present.filter(each => each.deleted && !each.expires_at).map(({ seq }) => seq)
    for (const seq of gone) this.#dropped.get(id)?.delete(seq)
    this.#core.tell(gone.map(target => ({ op: 'gone', conversation_id: id, target })))
  }
}
