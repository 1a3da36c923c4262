import { Follower } from './dom.js'
import { roost } from './roost.js'
import { routeOf } from './route.js'
import { origin, summary, wordsReady } from './text/summary.js'

/** Long enough for a screen reader to have taken it. */
const ANNOUNCED_MS = 3000

/** Tells screen readers of new messages. */
export class Announcer extends Follower {
  #timer = 0

  connectedCallback() {
    const route = routeOf(this)
    this.untilRemoved(roost.on('message', async (message, conversation) => {
      if (conversation.muted && !message.mentionsMe) return
      const isInSight = !route.isFixed && document.hasFocus() && !document.hidden
      if (!isInSight && conversation.id !== route.open) return
      await wordsReady(message)
      this.textContent = `${origin(message, conversation)}: ${summary(message)}`
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => this.replaceChildren(), ANNOUNCED_MS)
    }))
  }
}

customElements.define('roost-announcer', Announcer)
