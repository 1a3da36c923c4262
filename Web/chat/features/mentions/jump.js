import { Follower, element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { SEEN_PIXELS } from '../../conversation/list/read-mark.js'
import {
  followDismissal, followUnreadMarks, keepMentions, noteSeen, passedMentions, wasSeen,
} from '../../conversation/unread-marks.js'
import { UnseenMentions } from './unseen.js'

/**
 * @typedef {import('../../conversation/list/message-list.js').MessageList} MessageList
 * @typedef {import('../../conversation/list/read-mark.js').ReadMark} ReadMark
 */

export const styles = 'features/mentions/mentions.css'

const PAGE = 100
/** Nodes count no more. */
const MAX_MENTIONS = 1000

/** A button that counts the mentions in a chat or thread which the user has not seen, and jumps to the oldest. */
export class MentionJump extends Follower {
  #count = element('b', { className: 'count' })
  #button = element('button', { type: 'button', onclick: () => this.#jump() }, '@', this.#count)
  #list
  /** @type {import('/client.js').Chat & { rootSeq?: number }} */
  #chat
  #readMark
  #unseen
  /** The number that told of new mentions last. */
  #counted = 0
  #isLoading = false
  /** Something has changed while a node was being asked. */
  #isOutdated = false
  /** What this tab has last stored or found stored. */
  #stored

  /** @param {MessageList} list @param {ReadMark} readMark @param {number} readSeq when the first mention was noticed */
  constructor(list, readMark, readSeq) {
    super()
    this.#list = list
    this.#chat = list.chat
    this.#readMark = readMark
    this.#stored = passedMentions(this.#chat.id)
    this.#unseen = new UnseenMentions(Math.min(readSeq, this.#newest), this.#stored)
  }

  connectedCallback() {
    const { id } = this.#chat.conversation
    const reload = (/** @type {number} */ from, /** @type {number} */ to) =>
      this.#unseen.all.some(seq => from <= seq && seq <= to) && void this.#load()
    this.hidden = true
    this.append(this.#button)
    this.untilRemoved(
      this.#chat.on('change', () => this.#chatChanged()),
      roost.on('gone', ({ conversationId, from, to }) => conversationId === id && reload(from, to)),
      roost.on('edited', ({ conversationId, seq }) => conversationId === id && reload(seq, seq)),
      roost.on('status', status => status === 'online' && void this.#load()),
      followDismissal(id, () => {
        this.#unseen.dismiss(this.#newest)
        this.update()
      }),
      ...followUnreadMarks(() => this.#storeChanged()))
    this.#chatChanged()
    if (!this.#isLoading) this.#load()
  }

  /** Call it when the list has been drawn or scrolled. */
  update() {
    for (const seq of this.#unseen.all) if (wasSeen(this.#chat.conversation.id, seq)) this.#unseen.see(seq)
    if (this.isConnected) this.#seeWhatIsInView()
    this.#store()
    const count = this.#unseen.all.length
    this.hidden = !count
    write(this.#count, String(count))
    this.#button.ariaLabel = this.#button.title = t('Go to the next mention ({count} unread)', { count })
  }

  /** No message of the conversation has a higher seq. */
  get #newest() {
    const { conversation: { lastMessage }, messages } = this.#chat
    const { readSeq } = roost.conversations().get(this.#chat.conversation.id) ?? { readSeq: 0 }
    return Math.max(readSeq, lastMessage?.seq ?? 0, messages.findLast(({ seq }) => seq !== null)?.seq ?? 0)
  }

  #chatChanged() {
    const { conversation: { readSeq, mentions, unread }, messages, rootSeq } = this.#chat
    const { floor } = this.#unseen
    for (const { seq, mentionsMe, mine, deleted } of messages) {
      if (seq && seq > floor && seq !== rootSeq) this.#unseen.learn(seq, mentionsMe && !mine && !deleted)
    }
    // In a thread that the user does not follow, all is read.
    const isFollowed = readSeq < Infinity
    this.#unseen.markMoved(isFollowed ? readSeq : this.#newest, isFollowed && document.hasFocus() && !document.hidden)
    const counted = rootSeq ? unread : mentions
    if (counted > this.#counted) this.#load()
    this.#counted = counted
  }

  #storeChanged() {
    const stored = passedMentions(this.#chat.id)
    if (String(stored) === String(this.#stored)) return
    this.#unseen.adopt(this.#stored = stored)
    this.update()
  }

  #store() {
    const { passed } = this.#unseen
    if (String(passed) !== String(this.#stored)) keepMentions(this.#chat.id, this.#stored = passed)
  }

  /** Without an answer, the mentions among the loaded messages have to do. */
  async #load() {
    this.#isOutdated = this.#isLoading
    if (this.#isLoading) return
    this.#isLoading = true
    const { floor } = this.#unseen
    const seqs = await mentionsAfter(this.#chat, floor).catch(error => error.status === 403 ? [] : null)
    this.#isLoading = false
    if (seqs) this.#unseen.replace(floor, seqs)
    if (this.#isOutdated && this.isConnected) this.#load()
    // If the chat was closed meanwhile, this still stores what was passed.
    this.update()
  }

  #seeWhatIsInView() {
    const unseen = new Set(this.#unseen.all)
    if (!unseen.size || !this.#readMark.isReading) return
    const { top, bottom } = this.#list.getBoundingClientRect()
    for (const item of this.#list.querySelectorAll('roost-message')) {
      if (!unseen.has(item.message.seq)) continue
      const begins = (item.querySelector('.bubble') ?? item).getBoundingClientRect().top
      if (begins >= top && begins + SEEN_PIXELS <= Math.min(bottom, innerHeight)) this.#see(item.message.seq)
    }
  }

  /** @param {number} seq */
  #see(seq) {
    this.#unseen.see(seq)
    noteSeen(this.#chat.conversation.id, seq)
  }

  async #jump() {
    const [seq] = this.#unseen.all
    await attempt(this.#list.jumpTo(seq).then(() => this.#see(seq)))
    // At the end of the chat there is nothing left to scroll to, so nothing else would move the read mark.
    const { scrollHeight, scrollTop, clientHeight } = this.#list
    if (!this.#chat.hasNewer && scrollHeight - scrollTop - clientHeight < 1) this.#readMark.maySkip = true
    this.update()
  }
}

/** @param {import('/client.js').Chat} chat @param {number} after */
async function mentionsAfter(chat, after) {
  /** @type {number[]} */
  const seqs = []
  /** @type {number | null} */
  let cursor = null
  for (let asked = 0; asked < MAX_MENTIONS && (cursor || !asked); asked += PAGE) {
    /** @type {import('/client.js').MessagePage} */
    const page = await chat.mentions({ after, cursor, limit: PAGE })
    seqs.push(...page.messages.flatMap(({ seq }) => seq ?? []))
    cursor = page.cursor
  }
  return seqs
}

customElements.define('roost-mention-jump', MentionJump)
