import { Follower, arrange, element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { onNewDay } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'
import { arrowKeys } from '../../base/ui/arrow-keys.js'
import { Hits } from '../../conversation/search/hits.js'
import { showInstead } from '../../conversation/search/other-list.js'
import { emptyRow, fill, messageRow } from '../../conversation/search/result-rows.js'
import { INDEXED_AFTER_MS } from '../../conversation/search/search-delay.js'
import { followUnreadMarks, passedMentions, wasSeen } from '../../conversation/unread-marks.js'
import { unreadReplies } from './in-threads.js'

/** @typedef {import('/client.js').Message} Message */

/** @param {HTMLElement} chats */
export const show = chats => showInstead(chats, 'mentions', new Mentions())

/** The messages of all chats that mention the user, the newest first. */
class Mentions extends Follower {
  #rows = element('ul')
  #remark = element('p', { className: 'empty', role: 'status' })
  #more = element('button', { type: 'button', className: 'link more', hidden: true })
  /** @type {Hits | undefined} */
  #hits
  /** @type {Set<string>} Stands for the mentions that the chats showed when they last changed. */
  #known = signsOfMentions()
  #timer = 0
  /** @type {import('/client.js').Threads | undefined} The threads with unread replies. */
  #threads
  #isLoadingThreads = false

  connectedCallback() {
    this.append(this.#rows, this.#remark, this.#more)
    this.#more.onclick = () => this.#hits?.loadMore()
    this.addEventListener('keydown', event => arrowKeys(event, [...this.#rows.querySelectorAll('button')]))
    this.untilRemoved(roost.conversations().on('change', () => this.#changed()), onNewDay(() => this.#draw()),
      () => clearTimeout(this.#timer), () => this.#hits?.close(), () => this.#threads?.close())
    this.untilRemoved(...followUnreadMarks(() => this.#draw()))
    this.#load()
  }

  #load() {
    this.#timer = 0
    this.#hits?.close()
    this.#hits = new Hits(page => roost.searchPage('', { ...page, mentions: true, partial: true }), () => this.#draw())
  }

  /** Loads unread threads until they account for all mentions in threads. After a failure, the next drawing does. */
  async #loadThreads() {
    const expected = roost.conversations().items.reduce((sum, { threadMentions }) => sum + threadMentions, 0)
    const found = this.#threads?.items.reduce((sum, { mentions }) => sum + mentions, 0) ?? 0
    if (found >= expected || this.#isLoadingThreads || this.#threads?.hasMore === false) return
    this.#isLoadingThreads = true
    const isLoaded = await (this.#threads?.loadMore() ?? this.#openThreads()).then(() => true, () => false)
    this.#isLoadingThreads = false
    if (!this.isConnected) this.#threads?.close()
    else if (isLoaded) this.#draw()
  }

  async #openThreads() {
    this.#threads = await roost.threads({ unread: true })
    this.#threads.on('change', () => this.#draw())
  }

  #changed() {
    const signs = signsOfMentions()
    const isNew = [...signs].some(sign => !this.#known.has(sign))
    if (isNew) this.#timer ||= setTimeout(() => this.#load(), INDEXED_AFTER_MS)
    this.#known = signs
    this.#draw()
  }

  #draw() {
    if (!this.#hits?.isAnswered) return
    const { messages, problem, hasMore, isIncomplete } = this.#hits
    const replies = unreadReplies(messages, this.#threads?.items ?? [])
    this.#loadThreads()
    arrange(this.#rows, messages, emptyRow, (/** @type {HTMLElement} */ row, /** @type {Message} */ message) => {
      fill(row, messageRow(message))
      const { readSeq = Infinity } = roost.conversations().get(message.conversationId) ?? {}
      const { conversationId: id, seq, thread } = message
      const isPassed = passedMentions(thread ? `${id}/${thread}` : id).includes(Number(seq))
      const isAhead = thread ? replies.has(message) : Number(seq) > readSeq
      row.toggleAttribute('unread', isPassed || (isAhead && !wasSeen(id, Number(seq))))
    })
    this.#more.hidden = !hasMore && !problem
    write(this.#more, problem ? t('Try again') : t('Show more'))
    const none = messages.length ? '' : t('Messages that mention you appear here.')
    const lacking = isIncomplete && t('Some chats cannot be searched right now.')
    write(this.#remark, problem ? explain(problem) : lacking || none)
  }
}

const signsOfMentions = () => new Set(roost.conversations().items.flatMap(chat => [
  ...Array.from({ length: chat.mentions + chat.threadMentions }, (_, number) => `${chat.id} ${number}`),
  ...chat.lastMessage?.mentionsMe ? [chat.lastMessage.id] : [],
]))

customElements.define('roost-mentions', Mentions)
