import { parts, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { copy } from '../../base/markup.js'
import { roost } from '../../base/roost.js'
import { addressOf } from '../../base/route.js'
import { lastWords, nameOf, titleOf, typists, wordsReady } from '../../base/text/summary.js'
import { brief } from '../../base/text/time.js'
import { draftOf } from '../../conversation/drafts.js'
import { writeName } from '../../conversation/people/people.js'
import {
  drawCount, drawThreadCount, hasFailure, hasMention, hasNews, isMentionsOnly, writeLine,
} from '../../conversation/rows.js'

/** One conversation in the list: who, what was said last, and what is unread. */
export class ConversationRow extends HTMLElement {
  #parts
  #shown
  #hasPassedMention
  #draft = ''
  #isDraftInThread = false
  #today
  /** The key of a thread of this chat that has a draft and is not open. */
  draftedThread

  show(conversation, { open, hasPassedMention, draftedThread, today }) {
    this.#parts ??= this.#build()
    this.link.ariaCurrent = open ? 'page' : null
    const { type, unread, threadUnread, totalUnread = unread } = conversation
    const isMarked = conversation.unreadFrom !== null
    this.#parts.marked.hidden = !isMarked || totalUnread > 0
    this.toggleAttribute('unread', isMarked || hasNews(conversation) || hasFailure(conversation))
    this.toggleAttribute('calm', isMentionsOnly(conversation))
    this.draftedThread = draftedThread
    const ownDraft = open ? '' : draftWords(conversation.id)
    const draft = ownDraft || (draftedThread ? draftWords(draftedThread) : '')
    const isSame = conversation === this.#shown && hasPassedMention === this.#hasPassedMention
    if (isSame && draft === this.#draft && today === this.#today) return
    this.#today = today
    this.#isDraftInThread = !ownDraft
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
    this.#parts.failed.toggleAttribute('hidden', !conversation.scheduled?.failed)
    // Between two people, a reply is like any message.
    drawThreadCount(this.#parts.threads, type === 'direct' ? 0 : threadUnread)
    drawCount(this.#parts.unread, type === 'direct' ? totalUnread : unread,
      hasPassedMention || hasMention(conversation))
    this.toggleAttribute('muted', conversation.muted)
  }

  get conversation() { return this.#shown }

  get link() { return this.querySelector('a') }

  #writeLast() {
    const shown = this.#shown
    const reaction = !this.#draft && reactionIn(shown)
    const line = this.#draft ? { by: t('Draft'), words: [this.#draft], isReply: this.#isDraftInThread }
      : reaction ? { words: [t('{name} reacted {emoji} to your message', reaction)] } : lastWords(shown)
    write(this.#parts.reacted, reaction ? reaction.emoji : '')
    this.#parts.reacted.ariaLabel = this.#parts.reacted.title = reaction ? line.words[0] : ''
    writeLine(this.#parts.last, shown.typing.length ? { words: [typists(shown)] } : line)
    wordsReady(shown.lastMessage)?.then(() => this.#writeLast())
  }

  #build() {
    this.role = 'listitem'
    this.append(copy('conversation'))
    return parts(this)
  }
}

/** A device that was not there for the reaction still finds it on the user's own last message. */
function reactionIn({ lastReaction, lastMessage, peer }) {
  if (lastReaction) return { name: nameOf(lastReaction.user) || t('Somebody'), emoji: lastReaction.emoji }
  const found = lastMessage?.mine && lastMessage.reactions.find(({ count, mine }) => count > Number(mine))
  return found && { name: peer ? nameOf(peer) : t('Somebody'), emoji: found.emoji }
}

function draftWords(key) {
  const { text, files } = draftOf(key)
  return text.trim().slice(0, 200) || files.map(({ name }) => `📎 ${name}`).join(' ')
}

customElements.define('roost-conversation', ConversationRow)
