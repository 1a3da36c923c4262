import { drawThumbnail } from '../attachments/message-file.js'
import { Follower, element, write } from '../dom.js'
import { direction, t } from '../language.js'
import { roost } from '../roost.js'
import { placeOfMessage, routeOf } from '../route.js'
import { richText } from '../text/rich-text.js'
import { nameOf, origin, summary, wordsReady } from '../text/summary.js'
import { commentIn, savedIn } from './note.js'
import { fetchOriginal } from './originals.js'

/** @typedef {import('/client.js').Message} Message */

export const styles = 'saved'

/** A longer delay would overflow the timer, which would then fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1

/**
 * Shows the saved message in place of a note's link.
 * @param {HTMLElement} root @param {Message} note
 */
export function draw(root, note) {
  const place = savedIn(note)
  if (place) root.replaceChildren(new SavedCard(place), richText(commentIn(note.text)))
}

/** Quotes a saved message as it is now, and leads to it. */
class SavedCard extends Follower {
  #place
  #title = element('strong', { dir: direction() })
  #words = element('span', { dir: 'auto' })
  #button = element('button', { type: 'button', className: 'quote', tabIndex: -1 }, this.#title, this.#words)
  /** @type {Message | null | undefined} It is null if it is gone, and undefined until a node has answered. */
  #original
  /** Counts the changes, so that a late response does not bring back what was deleted or edited. */
  #version = 0
  #expiry = 0

  /** @param {import('./note.js').Place} place */
  constructor(place) {
    super()
    this.#place = place
    this.#button.addEventListener('click', (/** @type {Event} */ event) => {
      // The list would take this for the quote of a reply.
      event.stopPropagation()
      routeOf(this).go(placeOfMessage(this.#original ?? place))
    })
  }

  connectedCallback() {
    const { conversationId: id, seq } = this.#place
    this.append(this.#button)
    this.untilRemoved(
      roost.on('gone', gone => gone.conversationId === id && gone.from <= seq && seq <= gone.to && this.#show(null)),
      roost.on('edited', edit => edit.conversationId === id && edit.seq === seq && this.#load()),
      roost.on('status', status => status === 'online' && this.#load()),
      () => this.#show(undefined))
    this.#load()
  }

  async #load() {
    this.#show(this.#original)
    const version = this.#version
    const original = await fetchOriginal(this.#place).catch(() => undefined)
    await wordsReady(original)
    if (version === this.#version) this.#show(original)
  }

  /** @param {Message | null | undefined} original */
  #show(original) {
    this.#version++
    this.#original = original
    clearTimeout(this.#expiry)
    const remainingMs = (original?.expiresAt ?? Infinity) - roost.now()
    if (remainingMs < MAX_DELAY_MS) this.#expiry = window.setTimeout(() => this.#show(null), remainingMs)
    const chat = roost.conversations().get(this.#place.conversationId)
    const absence = original === null ? t('That message is not there any more.') : t('Show it')
    write(this.#title, !original ? t('Saved message') : chat ? origin(original, chat) : nameOf(original.sender))
    write(this.#words, original ? summary(original) : absence)
    this.#button.disabled = original === null
    drawThumbnail(this.#button, original)
  }
}

customElements.define('roost-saved', SavedCard)
