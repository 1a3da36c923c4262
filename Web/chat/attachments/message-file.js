import { element, icon } from '../dom.js'
import { roost } from '../roost.js'
import { fileSize, isPicture } from '../text/summary.js'

/** Larger pictures are loaded only when somebody opens them. */
const MAX_SHOWN_BYTES = 16e6
const RETRY_MS = 2000

export const fileLabel = ({ name, size }) => [icon('file'), element('span', {},
  element('strong', { className: 'clip', dir: 'auto' }, name), element('small', {}, fileSize(size)))]

/** A file of a message. A picture has its final size from the start, and loads when it comes into view. */
export class MessageFile extends HTMLElement {
  #file
  #image
  #retry
  #inView = new IntersectionObserver(entries => entries.at(-1).isIntersecting && this.#load())

  get file() { return this.#file }

  show(file) {
    this.#file = file
    if (this.firstChild) return
    const button = element('button', { type: 'button', tabIndex: -1 })
    this.append(button)
    button.className = isPicture(file) && file.size <= MAX_SHOWN_BYTES ? 'picture' : 'file'
    if (button.className === 'file') return button.append(...fileLabel(file))
    this.#image = button.appendChild(element('img', { alt: file.name }))
    if (file.width && file.height) button.style.setProperty('--ratio', file.width / file.height)
    if (file.preview) button.style.setProperty('--preview', `url("${file.preview}")`)
    this.connectedCallback()
  }

  connectedCallback() {
    if (this.#image && !this.matches('.loaded')) this.#inView.observe(this)
  }

  disconnectedCallback() {
    this.#inView.disconnect()
    clearTimeout(this.#retry)
  }

  async #load(failures = 0) {
    this.#inView.disconnect()
    try {
      this.#image.src = await roost.fileURL(this.#file, { fresh: failures > 0 })
      await this.#image.decode()
      this.className = 'loaded'
    } catch (error) {
      // Without a connection it is worth waiting. Otherwise the file is gone, or is no picture.
      const count = error.retryable ? failures : failures + 1
      if (count === 3) this.className = 'broken'
      else if (this.isConnected) this.#retry = setTimeout(() => this.#load(count), RETRY_MS)
    }
  }
}

/**
 * The bytes of a file of a message.
 * @param {import('/client.js').Attachment} file
 */
export async function download(file) {
  if (file.blob) return file.blob
  const response = await fetch(await roost.fileURL(file, { fresh: true }), { cache: 'no-store' })
  if (!response.ok) throw new Error('The download failed. Try again in a moment.')
  return response.blob()
}

customElements.define('roost-file', MessageFile)
