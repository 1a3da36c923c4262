import { draftOf } from '../chat/drafts.js'
import { element, icon, parts, write } from '../dom.js'
import { t } from '../language.js'
import { copy } from '../markup.js'
import { writeName } from '../people.js'
import { lastWords, titleOf, typists, wordsReady } from '../text/summary.js'
import { brief } from '../text/time.js'
import { roost } from '../roost.js'
import { addressOf } from '../route.js'
import { drawThreadCount } from '../threads/count.js'

/** One conversation in the list: who, what was said last, and what is unread. */
export class ConversationRow extends HTMLElement {
  #parts
  #shown
  #hasPassedMention
  #draft = ''

  show(conversation, open, isMarked, hasPassedMention) {
    this.#parts ??= this.#build()
    this.link.ariaCurrent = open ? 'page' : null
    const { type, unread, threadUnread, totalUnread = unread } = conversation
    this.#parts.marked.hidden = !isMarked || totalUnread > 0
    this.toggleAttribute('unread', isMarked || totalUnread > 0)
    const { text, files } = draftOf(conversation.id)
    const draft = open ? '' : text.trim().slice(0, 200) || files.map(({ name }) => `📎 ${name}`).join(' ')
    if (conversation === this.#shown && hasPassedMention === this.#hasPassedMention && draft === this.#draft) return
    this.#draft = draft
    this.toggleAttribute('draft', draft !== '')
    this.#shown = conversation
    this.#hasPassedMention = hasPassedMention

    const { avatar, title, time, last, timer, muted, pinned } = this.#parts
    this.link.href = addressOf(conversation.id)
    avatar.show(conversation)
    writeName(title, titleOf(conversation), conversation.peer)
    write(time, brief(conversation.activeAt, roost.now()))
    this.#writeLast()
    last.classList.toggle('typing', conversation.typing.length > 0)
    timer.toggleAttribute('hidden', !conversation.ttl)
    muted.toggleAttribute('hidden', !conversation.muted)
    pinned.toggleAttribute('hidden', !conversation.pinned)
    // Between two people, a reply is like any message.
    drawThreadCount(this.#parts.threads, type === 'direct' ? 0 : threadUnread)
    this.#drawCount(type === 'direct' ? totalUnread : unread, hasPassedMention || hasMention(conversation))
    this.toggleAttribute('muted', conversation.muted)
  }

  get conversation() { return this.#shown }

  get link() { return this.querySelector('a') }

  #drawCount(count, isMentioned) {
    const { unread } = this.#parts
    const text = !count && isMentioned ? '@' : `${isMentioned ? '@ ' : ''}${count > 999 ? '999+' : count}`
    unread.hidden = !count && !isMentioned
    write(unread, text)
    unread.classList.toggle('mention', isMentioned)
    if (!isMentioned) unread.ariaLabel = t('{count} unread', { count })
    else unread.ariaLabel = count ? t('{count} unread, you are mentioned', { count }) : t('You are mentioned')
  }

  #writeLast() {
    const shown = this.#shown
    const line = this.#draft ? { by: t('Draft'), words: [this.#draft] } : lastWords(shown)
    writeLine(this.#parts.last, shown.typing.length ? { words: [typists(shown)] } : line)
    wordsReady(shown.lastMessage)?.then(() => this.#writeLast())
  }

  #build() {
    this.role = 'listitem'
    this.append(copy('conversation'))
    return parts(this)
  }
}

export const hasMention = ({ mentions, threadMentions }) => mentions > 0 || threadMentions > 0

/**
 * The line below a row's title. Every second one of `words` is a match. The words decide the direction of the line, not
 * the name: otherwise their beginning is what gets cut off.
 */
export function writeLine(line, { by = '', words, isReply = false }) {
  const drawing = JSON.stringify([by, words, isReply])
  if (drawing === line.drawing) return
  line.drawing = drawing
  line.replaceChildren(isReply ? icon('thread', t('In a thread')) : '', element('bdi', {}, by), by && ': ',
    ...words.map((text, index) => index % 2 ? element('mark', {}, text) : text))
}

customElements.define('roost-conversation', ConversationRow)
