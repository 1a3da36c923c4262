import { erased, isInMain, newer } from '../state/copies.js'

/** @typedef {import('../base/wire').MessageRecord} MessageRecord */

/**
 * The end of each conversation as it is stored on this device: without holes, since a session leaves out nothing, and
 * not longer than somebody wants to see without a connection. Its oldest part may be the main line alone.
 */
export class Archive {
  /**
   * From which `seq` on each conversation is stored.
   * @type {Map<string, number>}
   */
  #from = new Map()
  /**
   * At which `seq` to look again whether it has become too much.
   * @type {Map<string, number>}
   */
  #trimAt = new Map()
  /**
   * Conversations that begin with what was sent from here. The session may still bring the messages before that.
   * @type {Set<string>}
   */
  #overtaken = new Set()

  /**
   * @param {import('./write-buffer.js').UsersBuffer} buffer
   * @param {{ keep?: number, onExpiring?: (conversation: string, seconds: number) => void }} options
   */
  constructor(buffer, { keep = 100, onExpiring = () => {} } = {}) {
    this.onExpiring = onExpiring
    this.buffer = buffer
    this.keep = keep
    /** Before this time, in seconds, the device may have sent messages that neither the store nor a session has. */
    this.completeFrom = 0
  }

  /** @param {MessageRecord} message @param {boolean} isSentHere it comes from the answer to a `send` */
  async add(message, isSentHere = false) {
    const { conversation_id: conversation, seq } = message
    const from = await this.#start(conversation)
    if (seq < from && from !== Infinity && !this.#overtaken.has(conversation)) return
    // A session may repeat messages from before the store was emptied, but leaves out those that were sent from here.
    if (seq < from && seq <= await this.buffer.get('heard', `${conversation}/emptied`)) return
    if (seq < from && message.sent_at < this.completeFrom) return
    if (!isSentHere) this.#overtaken.delete(conversation)
    else if (from === Infinity) this.#overtaken.add(conversation)
    this.#from.set(conversation, Math.min(from, seq))
    await this.#putAgain(message)
    if (seq >= (this.#trimAt.get(conversation) ?? 0)) await this.#trim(conversation, seq)
  }

  /** @param {string} conversation @param {number} seq @param {(held: MessageRecord) => MessageRecord} change */
  async update(conversation, seq, change) {
    const held = await this.buffer.get('messages', keyOf(conversation, seq))
    const message = held && change(held)
    if (message !== held) this.#put(message)
  }

  /** @param {string} conversation @param {number} from @param {number} to both included */
  async remove(conversation, from, to) {
    for (const [key] of await this.buffer.range('messages', keyOf(conversation, from), keyOf(conversation, to))) {
      this.buffer.put('messages', key, null)
    }
  }

  /** @param {string} conversation begins anew with whatever comes next @returns whether it had any messages */
  async forget(conversation) {
    const hadMessages = (await this.#start(conversation)) !== Infinity
    await this.remove(conversation, 0, Number.MAX_SAFE_INTEGER)
    this.#from.set(conversation, Infinity)
    return hadMessages
  }

  /**
   * A page of history, oldest first: what comes before `before`, or the newest. It is kept where it meets what is
   * stored.
   * @param {string} conversation @param {number | null} before @param {MessageRecord[]} page
   * @param {boolean} isMainLine it lacks the replies of threads
   */
  async addPage(conversation, before, page, isMainLine = false) {
    if (page.length === 0) return
    // The conversation's messages may have made room in a full store, also in another tab.
    this.buffer.evictedTo.delete(conversation)
    this.#from.delete(conversation)
    const start = await this.#start(conversation)
    // The store may begin with replies, which a main line does not show.
    const meets = isMainLine ? start <= (before ?? 0) && page[0].seq < start : before === start
    if (before !== null && !meets) return
    const end = before ?? page[page.length - 1].seq + 1
    if (isMainLine && page[0].seq < start) await this.#lackRepliesBefore(conversation, Math.min(start, end))
    if (before === null) await this.remove(conversation, 0, page[0].seq - 1)
    this.#overtaken.delete(conversation)
    this.#from.set(conversation, page[0].seq)
    for (const message of page) await this.#putAgain(message)
  }

  /**
   * Erases what has expired, in one conversation or in all.
   * @param {number} now @param {string} [conversation]
   */
  async expire(now, conversation = '') {
    for (const [, held] of await this.buffer.range('messages', conversation, `${conversation}~`)) {
      const message = erased(held, now)
      if (message === held) this.watch(held)
      else this.#put(message)
    }
  }

  /** @param {MessageRecord} message that is stored */
  watch({ conversation_id, expires_at, deleted }) {
    if (expires_at && !deleted) this.onExpiring(conversation_id, expires_at)
  }

  /** @param {MessageRecord} message */
  #put(message) {
    this.watch(message)
    this.buffer.put('messages', keyOf(message.conversation_id, message.seq), message)
  }

  /** @param {MessageRecord} told may be stored already */
  async #putAgain(told) {
    const held = await this.buffer.get('messages', keyOf(told.conversation_id, told.seq))
    this.#put(held ? newer(held, told) : told)
  }

  /** @param {string} conversation @param {number} newest */
  async #trim(conversation, newest) {
    this.#trimAt.set(conversation, newest + this.keep / 2)
    const stored = await storedMessages(this.buffer, conversation)
    const cut = stored.at(-this.keep)?.seq
    if (!cut) return
    const [{ seq: first = cut } = {}] = stored.filter(isInMain).slice(-this.keep).filter(({ seq }) => seq < cut)
    const old = stored.filter(each => each.seq < first || (each.seq < cut && !isInMain(each)))
    if (old.some(({ seq }) => seq > first)) await this.#lackRepliesBefore(conversation, cut)
    this.#from.set(conversation, first)
    for (const { seq } of old) this.buffer.put('messages', keyOf(conversation, seq), null)
  }

  /** @param {string} conversation @param {number} seq */
  async #lackRepliesBefore(conversation, seq) {
    if (seq > (await repliesFrom(this.buffer, conversation))) this.buffer.put('heard', `${conversation}/replies`, seq)
  }

  /**
   * Infinity where nothing is stored.
   * @param {string} conversation
   */
  async #start(conversation) {
    const known = this.#from.get(conversation)
    if (known !== undefined) return known
    const [first] = await storedMessages(this.buffer, conversation)
    this.#from.set(conversation, first?.seq ?? Infinity)
    return first?.seq ?? Infinity
  }
}

/**
 * Oldest first.
 * @param {Pick<import('./write-buffer.js').WriteBuffer, 'range'>} buffer @param {string} conversation
 * @returns {Promise<MessageRecord[]>}
 */
export async function storedMessages(buffer, conversation) {
  const records = await buffer.range('messages', keyOf(conversation, 0), keyOf(conversation, Number.MAX_SAFE_INTEGER))
  return records.map(([, message]) => message)
}

/**
 * Before this `seq`, the store may lack the replies of threads.
 * @param {Pick<import('./write-buffer.js').WriteBuffer, 'get'>} buffer @param {string} conversation
 * @returns {Promise<number>}
 */
export const repliesFrom = async (buffer, conversation) => (await buffer.get('heard', `${conversation}/replies`)) ?? 0

/**
 * Keys sort as numbers do.
 * @param {string} conversation @param {number} seq
 */
const keyOf = (conversation, seq) => `${conversation}/${String(seq).padStart(16, '0')}`
