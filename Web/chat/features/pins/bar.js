import { Follower, element, icon, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { placeOfMessage, routeOf } from '../../base/route.js'
import { summary, wordsReady } from '../../base/text/summary.js'
import { isInMain } from '../../conversation/gone.js'
import { Hits } from '../../conversation/search/hits.js'
import { PinLines } from './lines.js'

/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {import('../../conversation/list/message-list.js').MessageList} MessageList
 */

export const styles = 'features/pins/pins.css'

/** The bar goes through so many of the newest. The list behind it has more. */
const MAX_PINS = 100

/** Shows one pinned message above the chat. A click jumps to it, and brings up the next older one. */
export class PinBar extends Follower {
  #title = element('strong')
  #words = element('span', { className: 'clip', dir: 'auto' })
  #jump = element('button', { type: 'button', className: 'plain', onclick: () => this.#jumpToShown() },
    icon('pin'), element('span', {}, this.#title, this.#words))
  #all = element('button', { type: 'button', className: 'link', ariaHasPopup: 'dialog' }, t('Show all'))
  #chat
  #list
  /** @type {PinLines} */
  #lines
  /** @type {Hits | undefined} */
  #hits
  /** @type {Hits | undefined} What replaces them once it is answered. */
  #asked
  /** The seq of the message to show. If that is not pinned, the newest is shown. */
  #wanted = 0
  /** Something has changed while a node was being asked. */
  #isOutdated = false

  /** @param {Chat} chat @param {MessageList} list */
  constructor(chat, list) {
    super()
    this.#chat = chat
    this.#list = list
    this.#lines = new PinLines(chat, () => chat === list.chat && list.addLines(this.#lines.addTo))
  }

  connectedCallback() {
    const chat = this.#chat
    Object.assign(this, { role: 'group', ariaLabel: t('Pinned messages'), part: 'pins', hidden: true })
    this.append(this.#jump, this.#all)
    this.#all.addEventListener('click', () => show('conversation/dialogs/selection.js', chat, 'pinned'))
    this.untilRemoved(
      roost.on('pinned', ({ conversationId, seq, pinned }) => {
        if (conversationId !== chat.id) return
        if (pinned) this.#wanted = seq
        this.#load()
      }),
      roost.on('gone', ({ conversationId, from, to }) => conversationId === chat.id && this.#lines.remove(from, to)),
      roost.on('status', status => status === 'online' && this.#load()),
      chat.on('change', () => this.#lines.extend()),
      () => [this.#hits, this.#asked].forEach(hits => hits?.close()))
    if (roost.status !== 'connecting') this.#load()
  }

  #load() {
    this.#isOutdated = this.#asked !== undefined
    if (this.#asked) return
    this.#lines.load()
    this.#asked = new Hits(() => this.#chat.pinned({ limit: MAX_PINS }).then(page => ({ ...page, cursor: null })),
      () => this.#changed())
  }

  #changed() {
    const asked = this.#asked
    if (asked?.isAnswered) {
      const replaced = asked.problem ? asked : this.#hits
      replaced?.close()
      if (!asked.problem) this.#hits = asked
      this.#asked = undefined
      if (this.#isOutdated) this.#load()
    }
    this.#draw()
  }

  get #pinned() { return this.#hits?.messages ?? [] }

  get #index() { return Math.max(0, this.#pinned.findIndex(({ seq }) => seq === this.#wanted)) }

  #draw() {
    const count = this.#pinned.length
    const message = this.#pinned[this.#index]
    this.hidden = !message
    this.#all.hidden = count < 2
    write(this.#words, message ? summary(message) : '')
    write(this.#title, count < 2 ? t('Pinned message')
      : t('Pinned message {number} of {total}', { number: this.#index + 1, total: count }))
    wordsReady(message)?.then(() => this.#draw())
  }

  #jumpToShown() {
    const message = this.#pinned[this.#index]
    this.#wanted = this.#pinned[this.#index + 1]?.seq ?? 0
    this.#draw()
    if (isInMain(message)) attempt(this.#list.jumpTo(message.seq))
    else routeOf(this).go(placeOfMessage(message))
  }
}

customElements.define('roost-pins', PinBar)
