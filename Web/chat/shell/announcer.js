import { Follower } from '../base/dom.js'
import { t } from '../base/language.js'
import { load } from '../base/on-demand.js'
import { isForeignClient, roost } from '../base/roost.js'
import { routeOf } from '../base/route.js'
import { origin, summary, wordsReady } from '../base/text/summary.js'
import { isInMain } from '../conversation/gone.js'
import { isMentionsOnly } from '../conversation/rows.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('/client.js').Conversation} Conversation
 */

/** Long enough for a screen reader to have taken it. */
const ANNOUNCED_MS = 3000

/** Tells screen readers of new messages, and of the replies in threads that are open or that the user follows. */
export class Announcer extends Follower {
  #timer = 0

  connectedCallback() {
    this.untilRemoved(
      roost.on('message', (message, conversation) => {
        const cue = this.#cueFor(message, conversation)
        if (cue === 'message') return this.#announce(message, conversation)
        // The client would wait for a promise that is returned here.
        if (cue === 'unread') this.#announceIfUnread(message, conversation).catch(() => {})
      }),
      roost.on('notice', (message, conversation) =>
        this.#cueFor(message, conversation) === 'notice' && this.#announce(message, conversation)))
  }

  /**
   * Returns what a message waits for before it is announced. A client that the surrounding page has made may get no
   * notices, so its list of unread threads decides about replies.
   * @param {Message} message @param {Conversation} conversation @returns {'message' | 'notice' | 'unread' | null}
   */
  #cueFor(message, conversation) {
    const route = routeOf(this)
    const isOpen = conversation.id === route.open
    if (!isOpen && (route.isFixed || !document.hasFocus() || document.hidden)) return null
    const isWanted = isInMain(message) ? isOpen || !isMentionsOnly(conversation)
      : isOpen && message.thread === route.thread
    if (!message.mine && (message.mentionsMe || (isWanted && !conversation.muted))) return 'message'
    return isForeignClient() && !isInMain(message) && !conversation.muted ? 'unread' : 'notice'
  }

  /** @param {Message} reply @param {Conversation} conversation */
  async #announceIfUnread(reply, conversation) {
    const { isUnread } = await load('shell/notifications/unread-replies.js')
    if (await isUnread(reply)) await this.#announce(reply, conversation)
  }

  /** @param {Message} message @param {Conversation} conversation */
  async #announce(message, conversation) {
    await wordsReady(message)
    const where = message.thread ? `${t('In a thread')}: ` : ''
    this.textContent = `${message.mine ? t('Reminder') : origin(message, conversation)}: ${where}${summary(message)}`
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.replaceChildren(), ANNOUNCED_MS)
  }
}

customElements.define('roost-announcer', Announcer)
