import { element, icon } from '../dom.js'
import { roost } from '../roost.js'
import { webAddress } from './link.js'

/** @typedef {import('/client.js').LinkPreview} LinkPreview */

export const styles = 'previews'

const RETRY_MS = 2000
const MAX_FAILURES = 3

/** @type {WeakMap<HTMLElement, string>} What each place shows. */
const drawn = new WeakMap()

/**
 * Draws the preview of a message, or removes it if the message has none any more.
 * @param {HTMLElement} place @param {unknown} _chat @param {import('/client.js').Message} message
 */
export function draw(place, _chat, { preview }) {
  const wanted = JSON.stringify(preview && [preview.url, preview.title, preview.description, preview.fileId])
  if (drawn.get(place) === wanted) return
  drawn.set(place, wanted)
  if (place.matches(':focus-within')) place.closest('roost-message')?.focus({ preventScroll: true })
  place.replaceChildren(preview ? cardOf(preview) : '')
}

/**
 * A link with what the sender says of it. The host is the one that the browser would open, in its ASCII form, so that
 * letters of another script cannot pass for those of a known site.
 * @param {LinkPreview} preview
 */
export function cardOf(preview) {
  const url = webAddress(preview.url)
  if (!url) return ''
  const words = element('span', { dir: 'auto' },
    element('strong', {}, preview.title ?? ''), ' ',
    element('span', { dir: 'auto' }, preview.description ?? ''), ' ',
    element('small', { dir: 'ltr' }, url.host))
  return element('a', { className: 'card', href: url.href, target: '_blank', rel: 'noopener noreferrer' },
    preview.fileId ? new PreviewPicture(preview) : '', words)
}

/** The node's copy of a site's picture, loaded when it is in view. Its box has the same size before, and without it. */
class PreviewPicture extends HTMLElement {
  #preview
  #retry = 0
  #inView = new IntersectionObserver(entries => entries.at(-1)?.isIntersecting && this.#load(0))

  /** @param {LinkPreview} preview */
  constructor(preview) {
    super()
    this.#preview = preview
    this.append(icon('globe'))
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
      const image = element('img', { alt: '', src: await roost.fileURL(this.#preview, { fresh: failures > 0 }) })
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
