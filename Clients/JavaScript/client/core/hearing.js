import { pressOf } from '../state/buttons.js'
import { fetchMessages } from './catalog.js'

/**
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 */

/** In each conversation. */
const MAX_AWAITED = 256

/**
 * Hands each message to those who listen for messages once, and a streamed one at its end. Before a lost connection, a
 * restart or in another tab they may have had it already.
 */
export class Hearing {
  #core
  #buffer
  #onComplete
  /**
   * Of each conversation: from which `seq` on this store has seen it (0 if an earlier run has begun it), up to where
   * listeners have had its messages, and which of these are still being streamed.
   * @type {Map<string, { first?: number, heard: number, awaited: number[] }>}
   */
  #known = new Map()

  /**
   * @param {import('./core.js').Core} core @param {import('../store/write-buffer.js').UsersBuffer} buffer
   * @param {(record: MessageRecord) => void} [onComplete] gets each finished message, including the user's own
   */
  constructor(core, buffer, onComplete) {
    this.#onComplete = onComplete
    this.#core = core
    this.#buffer = buffer
  }

  /**
   * Resolves when the listeners are done with it.
   * @param {Frame} frame
   */
  async pass({ op, n: _n, ...frame }) {
    const isPress = frame.kind === 'pressed'
    if (!['message', 'updated', 'reload'].includes(op) && !isPress && !(frame.kind === 'edit' && frame.done)) return
    const { conversation_id: id, seq = 0, target } = frame
    const known = this.#known.get(id) ?? await this.#read(id)
    this.#known.set(id, known)
    const [isNew, before] = [seq > known.heard, known.awaited]
    if (seq) known.first ??= seq
    if (isNew && isPress) await this.#core.owner.pressed(() => pressOf(this.#core, frame))
    // An answer that began before this store did is awaited from its end on.
    const isAwaited = isNew && !isPress && (op === 'message' || target < (known.first ?? 0))
    if (isAwaited) known.awaited = [...new Set([...before, target ?? seq])]
    for (const copy of await this.#copies(op, frame, known.awaited)) {
      if (!known.awaited.includes(copy.seq)) continue
      if (await this.#hand(copy, op === 'message')) known.awaited = known.awaited.filter(each => each !== copy.seq)
    }
    const awaited = (known.awaited = known.awaited.slice(-MAX_AWAITED))
    if (awaited[0] || before[0]) this.#buffer.put('heard', `${id}/awaited`, awaited[0] ? awaited : null)
    if (isNew) this.#buffer.put('heard', id, (known.heard = seq))
  }

  /**
   * @param {string} op @param {Record<string, any>} frame @param {number[]} awaited
   * @returns {Promise<MessageRecord[]>} the copies that the frame brings, or has outdated
   */
  async #copies(op, frame, awaited) {
    if (op !== 'reload') return op === 'changed' ? [] : [op === 'message' ? frame : frame.message]
    const found = await fetchMessages(this.#core, frame.conversation_id, awaited).catch(() => [])
    // An answer without its end is withheld from the user.
    return found.filter(({ edited_at, deleted }) => edited_at || deleted)
  }

  /**
   * Returns whether the message has ended.
   * @param {MessageRecord} copy @param {boolean} isDelivered it came as a message, which listeners get even if deleted
   */
  async #hand(copy, isDelivered) {
    const { state, views, owner } = this.#core
    const [record] = state.upToDate([copy])
    const conversation = views.conversation(copy.conversation_id)
    if (record?.streaming) return false
    const isDue = record && views.isThere(record) && (isDelivered || !record.deleted) && record.sender_id !== state.me
    if (record) this.#onComplete?.(record)
    if (isDue && conversation) await owner.arrived(views.message(record), conversation)
    return true
  }

  /** @param {string} id */
  async #read(id) {
    const heard = await this.#buffer.get('heard', id) ?? 0
    /** @type {(number | MessageRecord)[]} earlier versions stored whole messages */
    const stored = await this.#buffer.get('heard', `${id}/awaited`) ?? []
    const awaited = stored.map(each => (typeof each === 'number' ? each : each.seq))
    return { first: heard ? 0 : undefined, heard, awaited }
  }
}
