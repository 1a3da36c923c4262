import { Archive } from './archive.js'
import { expired, opensPast, readsAll } from './conversation-changes.js'
import { Hearing } from './hearing.js'
import { asChange, asMessage } from './message-changes.js'
import { rootChange } from './replies.js'
import { isEvent } from './timeline.js'

/** @typedef {import('./wire').Frame} Frame */

/** Writes down what happened, for the next time and for tabs that open later. */
export class Records {
  /** @type {Map<string, number>} up to where the stored messages of each conversation were cleared */
  #clearedTo = new Map()
  /** @type {Map<string, boolean>} whether the stored messages of each may be from before the user joined */
  #readsAll = new Map()

  /** @param {import('./core.js').Core} core whose state has it already */
  constructor(core) {
    const { buffer, state, expiry, people } = core
    this.people = people
    this.buffer = buffer.forThisUser()
    this.state = state
    this.hearing = new Hearing(core, this.buffer)
    this.archive = new Archive(this.buffer, { onExpiring: (id, seconds) => expiry.note(id, seconds) })
  }

  /** Erases what has expired since the last time, and finds what is going to. */
  async sweep() {
    await this.archive.expire(this.state.now)
    for (const [id, stored] of await this.buffer.range('conversations', '', '~')) {
      const conversation = expired(stored, this.state.now)
      if (conversation !== stored) this.buffer.put('conversations', id, { ...conversation, unsure: true })
    }
    await this.buffer.flush()
  }

  /**
   * Resolves when all of it is safe.
   * @param {Frame[]} frames @param {number} [since] up to when this device has everything with them
   */
  async keep(frames, since) {
    for (const frame of frames) {
      await this.#keepMessages(frame)
      const id = frame.conversation_id ?? frame.conversation?.id ?? frame.operation?.conversation_id
      await this.#keepConversation(id)
    }
    if (since !== undefined) this.buffer.put('account', 'since', since)
    await this.buffer.flush()
  }

  /**
   * Notes how far the stored list is right. The count betrays a store that has lost conversations, as it does when a
   * browser empties it under an open page.
   * @param {string | null | undefined} cursor
   */
  keepList(cursor) {
    const { since, conversations } = this.state
    this.buffer.put('account', 'list', since ? { since, cursor, count: conversations.size } : null)
  }

  /** @param {Frame[]} frames @returns {import('./wire').MessageRecord[]} events too */
  messagesIn(frames) {
    if (!this.buffer.isCurrent()) return []
    return frames.flatMap(frame => {
      const { op, operation, answer } = frame
      if (op === 'message' || (op === 'changed' && isEvent(frame))) return messageIn(frame)
      return answer && operation.op === 'send' ? asMessage(operation, this.state.me, answer) : []
    })
  }

  /** @param {string} id */
  async #keepConversation(id) {
    const { cleared_to = 0 } = this.state.conversations.get(id) ?? {}
    if (cleared_to > (this.#clearedTo.get(id) ?? 0)) {
      await this.archive.remove(id, 0, cleared_to)
      this.#clearedTo.set(id, cleared_to)
    }
    await this.#followHistory(id)
    const conversation = this.state.conversations.get(id)
    if (conversation) this.buffer.put('conversations', id, { ...conversation, unsure: this.state.unsure.has(id) })
  }

  /**
   * Once the user may read more or less, the stored messages may have holes, or be some that nobody updates any more.
   * @param {string} id
   */
  async #followHistory(id) {
    const conversation = this.state.conversations.get(id)
    if (!conversation) return
    const before = this.#readsAll.get(id) ?? readsAll((await this.buffer.get('conversations', id)) ?? conversation)
    this.#readsAll.set(id, readsAll(conversation))
    if (before !== readsAll(conversation)) await this.archive.forget(id)
  }

  /** @param {Frame} frame */
  async #change(frame) {
    const { archive, state: { hasEvents, me } } = this
    if (!isEvent(frame)) return this.#changeMessage(/** @type {any} */ (frame))
    if (opensPast(frame, me)) await archive.forget(frame.conversation_id)
    if (!hasEvents) return
    // No stored conversation has their names any more.
    for (const user of frame.removed ?? []) this.people.keep(user)
    await this.#add(messageIn(frame))
  }

  /** @param {import('./wire').MessageRecord} told @param {boolean} [isSentHere] */
  async #add(told, isSentHere) {
    const [message] = this.state.upToDate([told])
    if (!message) return
    await this.archive.add(message, isSentHere)
    await this.#changeRoot(message)
  }

  /** @param {import('./wire').Change} change */
  async #changeMessage(change) {
    await this.archive.change(change, this.state.me)
    await this.#changeRoot(change)
  }

  /** @param {Record<string, any>} cause a message, a change or `skipped`, which may be about a reply */
  async #changeRoot(cause) {
    const change = rootChange(cause)
    if (change) await this.archive.change(change, this.state.me)
  }

  /** @param {Frame} frame */
  async #addPage({ conversation_id: id, before, page, readsAll: didReadAll, isMainLine }) {
    const conversation = this.state.conversations.get(id)
    if (!conversation || readsAll(conversation) !== didReadAll) return
    // The tab that has loaded the page may not have been told of the latest frames yet.
    await this.archive.addPage(id, before, this.state.upToDate(page, this.state.recent.sessionStart), isMainLine)
  }

  /** @param {Frame} frame */
  #keepMessages(frame) {
    const { archive, state: { me } } = this
    const { operation, answer } = frame
    switch (frame.op) {
      case 'message': return this.#add(messageIn(frame))
      case 'changed': return this.#change(frame)
      case 'skipped': return archive.remove(frame.conversation_id, frame.from, frame.to)
        .then(() => this.#changeRoot(frame))
      case 'page': return this.#addPage(frame)
      case 'loaded': return archive.correct(frame.conversation_id, this.state.upToDate(frame.messages))
      case 'listed': return this.keepList(frame.cursor)
      case 'clock': return this.buffer.put('account', 'clock', this.state.clockOffset)
      case 'expired': return archive.expire(this.state.now, frame.conversation_id)
      case 'answered':
        // A message that was refused stays, and the dispatcher has stored it with its error.
        if (!this.state.pending.has(operation.id)) this.buffer.put('outbox', operation.id, null)
        if (!answer) return
        if (operation.op === 'send') return this.#add(asMessage(operation, me, answer), true)
        return this.#changeMessage(asChange(operation, answer))
    }
  }
}

/**
 * Shows what is stored on this device.
 * @param {import('./core.js').Core} core
 */
export async function restore(core) {
  const { buffer, people, state } = core
  // The list's state is read first, because another tab may be writing, and it must not be newer than the list.
  const [list, offset = 0, users, records] = await Promise.all([
    buffer.get('account', 'list'),
    buffer.get('account', 'clock'),
    buffer.range('people', '', '~'),
    buffer.range('conversations', '', '~'),
  ])
  // The names in stored conversations may be older than those that are stored by themselves.
  people.restore([...records.flatMap(([, { members }]) => members), ...users.map(([, user]) => user)])
  const conversations = records.map(([, conversation]) => ({ op: 'conversation', conversation, isStored: true }))
  core.apply([{ op: 'clock', offset }, ...conversations])
  if (!list?.count || records.length < list.count) return
  state.since = list.since
  core.apply([{ op: 'listed', cursor: list.cursor }])
}

/** @param {Frame} frame @returns {import('./wire').MessageRecord} */
const messageIn = ({ op, n, ...message }) => /** @type {any} */ (message)
