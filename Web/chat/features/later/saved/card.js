import { Follower, element, write } from '../../../base/dom.js'
import { direction, t } from '../../../base/language.js'
import { roost } from '../../../base/roost.js'
import { placeOfMessage, routeOf } from '../../../base/route.js'
import { richText } from '../../../base/text/rich-text.js'
import { commentIn, savedIn } from '../../../base/text/saved-note.js'
import { nameOf, origin, summary } from '../../../base/text/summary.js'
import { drawThumbnail } from '../../../conversation/attachments/message-file.js'
import { followSaved } from '../follow-saved.js'

/** @typedef {import('/client.js').Message} Message */

export const styles = 'features/later/saved.css'

/**
 * Shows the saved message in place of a note's link.
 * @param {HTMLElement} root @param {Message} note @param {number} [tabIndex]
 */
export function draw(root, note, tabIndex) {
  const place = savedIn(note)
  if (place) root.replaceChildren(new SavedCard(place, tabIndex), richText(commentIn(note.text)))
}

/** Quotes a saved message as it is now, and leads to it. */
export class SavedCard extends Follower {
  #place
  #title = element('strong', { dir: direction() })
  #words = element('span', { dir: 'auto' })
  #button = element('button', { type: 'button', className: 'quote' }, this.#title, this.#words)
  /** @type {Message | null | undefined} It is null if it is gone, and undefined until a node has answered. */
  #original

  /**
   * @param {import('../../../base/text/saved-note.js').Place} place
   * @param {number} tabIndex The list of messages has its own keys.
   */
  constructor(place, tabIndex = -1) {
    super()
    this.#place = place
    this.#button.tabIndex = tabIndex
    this.#button.addEventListener('click', (/** @type {Event} */ event) => {
      // The list would take this for the quote of a reply.
      event.stopPropagation()
      routeOf(this).go(placeOfMessage(this.#original ?? place))
    })
  }

  connectedCallback() {
    this.append(this.#button)
    this.untilRemoved(followSaved(this.#place, original => this.#show(original)))
  }

  /** @param {Message | null | undefined} original */
  #show(original) {
    this.#original = original
    const chat = roost.conversations().get(this.#place.conversationId)
    const absence = original === null ? t('That message is not there any more.') : t('Show it')
    write(this.#title, !original ? t('Saved message') : chat ? origin(original, chat) : nameOf(original.sender))
    write(this.#words, original ? summary(original) : absence)
    this.#button.disabled = original === null
    drawThumbnail(this.#button, original)
  }
}

customElements.define('roost-saved', SavedCard)
