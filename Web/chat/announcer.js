import { isInMain } from './chat/gone.js'
import { load } from './dialogs/show.js'
import { Follower } from './dom.js'
import { t } from './language.js'
import { roost } from './roost.js'
import { routeOf } from './route.js'
import { origin, summary, wordsReady } from './text/summary.js'

/** Long enough for a screen reader to have taken it. */
const ANNOUNCED_MS = 3000

/** @param {import('/client.js').Message} reply @returns {Promise<boolean>} */
const isUnreadReply = async reply => (await load('../threads/unread-replies')).isUnread(reply)

/** Tells screen readers of new messages, and of the replies in threads that are open or that the user follows. */
export class Announcer extends Follower {
  #timer = 0

  connectedCallback() {
    const route = routeOf(this)
    this.untilRemoved(roost.on('message', (message, conversation) => {
      if (conversation.muted && !message.mentionsMe) return
      const isInSight = !route.isFixed && document.hasFocus() && !document.hidden
      if (!isInSight && conversation.id !== route.open) return
      const announce = () => this.#announce(message, conversation)
      if (isInMain(message) || (conversation.id === route.open && message.thread === route.thread)) return announce()
      // The client would wait for a promise that is returned here.
      isUnreadReply(message).then(isUnread => isUnread ? announce() : undefined, () => {})
    }))
  }

  /** @param {import('/client.js').Message} message @param {import('/client.js').Conversation} conversation */
  async #announce(message, conversation) {
    await wordsReady(message)
    const where = message.thread ? `${t('In a thread')}: ` : ''
    this.textContent = `${origin(message, conversation)}: ${where}${summary(message)}`
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.replaceChildren(), ANNOUNCED_MS)
  }
}

customElements.define('roost-announcer', Announcer)
