import { element, icon } from '../../base/dom.js'
import { pictureURL } from '../../conversation/attachments/pictures.js'
import { webAddress } from './link.js'

/** @typedef {import('/client.js').LinkPreview} LinkPreview */
/** @typedef {import('/client.js').Message} Message */

export const styles = 'features/previews/previews.css'

const RETRY_MS = 2000
const MAX_FAILURES = 3

/** @type {WeakMap<HTMLElement, string>} What each place shows. */
const drawn = new WeakMap()

/**
 * Draws the preview of a message, or removes it if the message has none any more.
 * @param {HTMLElement} place @param {unknown} _chat @param {import('/client.js').Message} message
 */
export function draw(place, _chat, message) {
  const { preview, seq } = message
  // The device keeps a picture only once its message is sent.
  if (seq) /** @type {PreviewPicture | null} */ (place.querySelector('roost-site-picture'))?.belongTo(message)
  const wanted = JSON.stringify(preview && [preview.url, preview.title, preview.description, preview.fileId])
  if (drawn.get(place) === wanted) return
  drawn.set(place, wanted)
  if (place.matches(':focus-within')) place.closest('roost-message')?.focus({ preventScroll: true })
  place.replaceChildren(preview ? cardOf(preview, message) : '')
}

/**
 * A link with what the sender says of it. The host is the one that the browser would open, in its ASCII form, so that
 * letters of another script cannot pass for those of a known site.
 * @param {LinkPreview} preview @param {Message} [message] is missing for a draft
 */
export function cardOf(preview, message) {
  const url = webAddress(preview.url)
  if (!url) return ''
  const words = element('span', { dir: 'auto' },
    element('strong', {}, preview.title ?? ''), ' ',
    element('span', { dir: 'auto' }, preview.description ?? ''), ' ',
    element('small', { dir: 'ltr' }, url.host))
  return element('a', { className: 'card', href: url.href, target: '_blank', rel: 'noopener noreferrer' },
    preview.fileId ? new PreviewPicture(preview, message) : '', words)
}

/** The node's copy of a site's picture, loaded when it is in view. Its box has the same size before, and without it. */
class PreviewPicture extends HTMLElement {
  #preview
  #message
  #retry = 0
  #inView = new IntersectionObserver(entries => entries.at(-1)?.isIntersecting && this.#load(0))

  /** @param {LinkPreview} preview @param {Message} [message] */
  constructor(preview, message) {
    super()
    this.#preview = preview
    this.#message = message
    this.append(icon('globe'))
  }

  /** @param {Message} message has been sent */
  belongTo(message) {
    const wasUnsent = !this.#message?.seq
    this.#message = message
    if (wasUnsent && this.querySelector('img')) pictureURL(this.#preview, message).catch(() => {})
  }

  connectedCallback() {
    if (!this.querySelector('img')) this.#inView.observe(this)
  }

  disconnectedCallback() {
    this.#inView.disconnect()
    clearTimeout(this.#retry)
  }

  /** @param {number} failures */
  async #load(failures) {
    this.#inView.disconnect()
    try {
      const image = element('img', { alt: '', src: await pictureURL(this.#preview, this.#message, failures > 0) })
      await image.decode()
      this.replaceChildren(image)
    } catch (error) {
      // Without a connection it is worth waiting. Otherwise the file is gone, or is no picture.
      const count = /** @type {import('/client.js').RoostError} */ (error).retryable ? failures : failures + 1
      if (count < MAX_FAILURES && this.isConnected) this.#retry = setTimeout(() => this.#load(count), RETRY_MS)
    }
  }
}

// After a failure this module is loaded under another address, and so it may run twice.
if (!customElements.get('roost-site-picture')) customElements.define('roost-site-picture', PreviewPicture)
