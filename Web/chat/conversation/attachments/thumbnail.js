import { element } from '../../base/dom.js'
import { kindOf } from '../../base/text/summary.js'
import { MAX_SHOWN_BYTES } from './message-file.js'
import { pictureURL } from './pictures.js'

/** @typedef {import('/client.js').Attachment} Attachment */

export const styles = 'conversation/styles/thumbnail.css'

/**
 * Adds a small picture of a message's first photo to its quote, or takes it away. The words beside it say what it is.
 * @param {HTMLElement & { quoted?: import('/client.js').Message | null }} quote
 */
export function draw(quote) {
  const file = quote.quoted?.attachments.find(file => file.preview || isLoadable(file))
  /** @type {HTMLImageElement & { key?: unknown } | null} */
  const shown = quote.querySelector('.thumbnail')
  const key = file?.id ?? file?.blob
  if (shown?.key === key) return
  shown?.remove()
  if (!file) return
  const image = element('img', { className: 'thumbnail', alt: '', key })
  // The tiny version stays where the photo cannot be loaded.
  image.onerror = () => {
    image.hidden = !file.preview || image.src === file.preview
    if (!image.hidden) image.src = file.preview
  }
  if (file.preview) image.src = file.preview
  const inView = new IntersectionObserver(entries => {
    if (!entries.at(-1)?.isIntersecting) return
    inView.disconnect()
    pictureURL(file, quote.quoted).then(address => { image.src = address }, () => {})
  })
  if (isLoadable(file)) inView.observe(image)
  quote.prepend(image)
}

/** @param {Attachment} file */
const isLoadable = file => kindOf(file) === 'picture' && file.size <= MAX_SHOWN_BYTES
