import { isInMain } from './chat/gone.js'
import { Follower } from './dom.js'
import { t } from './language.js'
import { roost } from './roost.js'
import { routeOf } from './route.js'
import { isMentionsOnly } from './sidebar/conversation-row.js'
import { origin, summary, wordsReady } from './text/summary.js'

/** Long enough for a screen reader to have taken it. */
const ANNOUNCED_MS = 3000

/** Tells screen readers of new messages, and of the replies in threads that are open or that the user follows. */
export class Announcer extends Follower {
  #timer = 0

  connectedCallback() {
    const route = routeOf(this)
    // A client that the surrounding page has made may have no notices, so they bring only what needs a node to decide.
    for (const event of ['message', 'notice']) {
      this.untilRemoved(roost.on(/** @type {'message'} */ (event), (message, conversation) => {
        const isOpen = conversation.id === route.open
        if (!isOpen && (route.isFixed || !document.hasFocus() || document.hidden)) return
        const isWanted = isInMain(message) ? isOpen || !isMentionsOnly(conversation)
          : isOpen && message.thread === route.thread
        const isKnownHere = !message.mine && (message.mentionsMe || (isWanted && !conversation.muted))
        if (isKnownHere === (event === 'message')) return this.#announce(message, conversation)
      }))
    }
  }

  /** @param {import('/client.js').Message} message @param {import('/client.js').Conversation} conversation */
  async #announce(message, conversation) {
    await wordsReady(message)
    const where = message.thread ? `${t('In a thread')}: ` : ''
    this.textContent = `${message.mine ? t('Reminder') : origin(message, conversation)}: ${where}${summary(message)}`
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.replaceChildren(), ANNOUNCED_MS)
  }
}

customElements.define('roost-announcer', Announcer)
