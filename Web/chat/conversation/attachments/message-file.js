import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { load, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { fileSize, kindOf } from '../../base/text/summary.js'

/** Larger pictures are loaded only when somebody opens them. */
export const MAX_SHOWN_BYTES = 16e6
const RETRY_MS = 2000
/** Below this ratio of width to height a picture gets a narrower bubble, so that it fits on the screen uncropped. */
const TALL = 0.7

/** Loads the code that keeps pictures on the device. Without a connection that fails, and is worth another try. */
export const loadPictures = () => load('conversation/attachments/pictures.js').catch(error => {
  throw Object.assign(error, { retryable: true })
})

/** The player's class, once it is loaded. */
let VoiceNote

/** The player of a voice note is loaded on demand, like a dialog. Until it is there, `standIn` takes its place. */
export function playerOf(file, tabIndex, standIn) {
  if (VoiceNote) return new VoiceNote(file, tabIndex)
  load('conversation/attachments/voice-note.js').then(loaded => {
    VoiceNote = loaded.VoiceNote
    standIn.replaceWith(new VoiceNote(file, tabIndex))
  }, () => {})
  return standIn
}

/** Shows the photo of a message, if it has one, in an element that quotes it. The code is loaded on demand. */
export function drawThumbnail(quote, message) {
  const hadFiles = quote.quoted?.attachments.length
  quote.quoted = message
  if (hadFiles || message?.attachments.length) {
    withModule('conversation/attachments/thumbnail.js', ({ draw }) => draw(quote))
  }
}

/** An icon for its kind, the name, and below that the ending and the size. */
export function fileLabel(file) {
  const ending = /.\.(\w{1,5})$/.exec(file.name)?.[1].toUpperCase()
  return [icon({ picture: 'camera', voice: 'audio' }[kindOf(file)] ?? kindOf(file)), element('span', {},
    element('strong', { className: 'clip', dir: 'auto' }, file.name),
    element('small', {}, ending ? `${ending} · ` : '', element('bdi', {}, fileSize(file.size))))]
}

/** A file of a message. A picture or a video's poster has its final size from the start, and loads when in view. */
export class MessageFile extends HTMLElement {
  #file
  #message
  /** The bytes of the user's own photo, until its message is sent and the device can keep them. */
  #uploaded
  #image
  #retry
  #inView = new IntersectionObserver(entries => entries.at(-1).isIntersecting && this.#load())

  get file() { return this.#file }

  show(file, message, tabIndex = -1) {
    this.#file = file
    this.#message = message
    this.#keepOnceSent(file, message)
    if (this.firstChild) return
    const button = element('button', { type: 'button', tabIndex })
    this.append(kindOf(file) === 'voice' ? playerOf(file, tabIndex, button) : button)
    const isVideo = kindOf(file) === 'video'
    button.className = isVideo || (kindOf(file) === 'picture' && file.size <= MAX_SHOWN_BYTES) ? 'picture' : 'file'
    if (button.className === 'file') return button.append(...fileLabel(file))
    // Of a video, the browser fetches only what its first frame needs.
    this.#image = isVideo ? element('video', { preload: 'metadata', muted: true, playsInline: true, ariaHidden: true })
      : element('img', { alt: file.name })
    button.append(this.#image, ...(isVideo ? [icon('play', file.name)] : []))
    button.dataset.broken = isVideo ? file.name : t('This picture cannot be shown')
    this.#shape(file.width / file.height)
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

  #keepOnceSent(file, message) {
    if (kindOf(file) !== 'picture') return
    const blob = this.#uploaded ?? file.blob
    const isSent = file.id && message?.seq
    this.#uploaded = isSent ? undefined : blob
    if (blob && isSent) loadPictures().then(({ pictureURL }) => pictureURL({ ...file, blob }, message)).catch(() => {})
  }

  async #address(fresh) {
    if (kindOf(this.#file) === 'video' || !this.#file.id) return roost.fileURL(this.#file, { fresh })
    return (await loadPictures()).pictureURL(this.#file, this.#message, fresh)
  }

  #shape(ratio) {
    if (!(ratio > 0 && ratio < Infinity)) return
    const button = this.querySelector('button')
    button.style.setProperty('--ratio', ratio)
    button.classList.toggle('tall', ratio < TALL)
  }

  async #load(failures = 0) {
    this.#inView.disconnect()
    try {
      await draw(this.#image, await this.#address(failures > 0))
      const { videoWidth, videoHeight, naturalWidth, naturalHeight } = this.#image
      // Not every sender tells the size.
      this.#shape(videoWidth / videoHeight || naturalWidth / naturalHeight)
      this.className = 'loaded'
    } catch (error) {
      // Without a connection it is worth waiting. Otherwise the file is gone, or is no picture.
      const count = error.retryable ? failures : failures + 1
      if (count === 3) this.className = 'broken'
      else if (this.isConnected) this.#retry = setTimeout(() => this.#load(count), RETRY_MS)
    }
  }
}

function draw(image, address) {
  if (image.decode) return Object.assign(image, { src: address }).decode()
  // Safari draws no frame unless the address names a time.
  image.src = `${address}#t=0.001`
  return new Promise((onloadedmetadata, onerror) => Object.assign(image, { onloadedmetadata, onerror }))
}

customElements.define('roost-file', MessageFile)
