import { element, icon, write } from '../dom.js'
import { explain } from '../errors.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { minutes } from '../text/time.js'
import { download } from './download.js'
import { waveform } from './waveform.js'

/** @type {HTMLAudioElement | undefined} Only one plays at a time. */
let latest

/** Plays a voice note. It is downloaded whole: browsers record without the index that seeking in a stream needs. */
export class VoiceNote extends HTMLElement {
  #file
  #audio = new Audio()
  #isLoading = false
  #button = element('button', { type: 'button', className: 'icon', onclick: () => this.#toggle() })
  #slider = element('input', { type: 'range', step: 'any', ariaLabel: t('Position'), oninput: () => this.#seek() })
  #time = element('small')

  /** @param {import('/client.js').Attachment} file @param {number} tabIndex */
  constructor(file, tabIndex) {
    super()
    this.#file = file
    this.#button.tabIndex = tabIndex
    Object.assign(this.#slider, { max: file.duration, value: 0, tabIndex })
    const levels = file.waveform ?? []
    this.append(this.#button, element('div', {}, waveform(levels), waveform(levels), this.#slider), this.#time)
    this.#audio.onplay = this.#audio.onpause = () => this.#drawButton()
    this.#audio.ontimeupdate = this.#audio.onended = () => {
      if (!this.#audio.src) return
      this.#slider.value = this.#audio.ended ? 0 : this.#audio.currentTime
      this.#drawPosition()
    }
    this.#drawButton()
    this.#drawPosition()
  }

  disconnectedCallback() {
    // It may only be moving.
    queueMicrotask(() => {
      if (this.isConnected) return
      URL.revokeObjectURL(this.#audio.src)
      this.#audio.removeAttribute('src')
      this.#audio.load()
    })
  }

  async #toggle() {
    const audio = this.#audio
    if (this.#isLoading) return
    if (!audio.paused) return audio.pause()
    latest?.pause()
    latest = audio
    try {
      if (!audio.src) await this.#load()
      if (latest === audio && audio.src) await audio.play()
    } catch (/** @type {any} */ error) {
      const cannot = t('This browser cannot play the recording. Download it from the menu of the message.')
      if (error.name !== 'AbortError') note(error.name === 'NotSupportedError' ? cannot : explain(error))
      audio.pause()
    }
  }

  async #load() {
    // Safari lets an element play later only if it is used during the click.
    this.#audio.load()
    this.#button.ariaBusy = this.#isLoading = true
    const blob = await download(this.#file).finally(() => { this.#button.ariaBusy = this.#isLoading = false })
    if (!this.isConnected) return
    this.#audio.src = URL.createObjectURL(blob)
    this.#seek()
  }

  #seek() {
    if (this.#audio.src) this.#audio.currentTime = this.#slider.valueAsNumber
    this.#drawPosition()
  }

  #drawButton() {
    this.#button.replaceChildren(this.#audio.paused ? icon('play', t('Play')) : icon('pause', t('Pause')))
  }

  #drawPosition() {
    const [position, length] = [this.#slider.valueAsNumber, this.#file.duration || 1]
    this.style.setProperty('--played', `${100 * position / length}%`)
    this.#slider.ariaValueText = minutes(position)
    write(this.#time, minutes(position || Math.max(1, Math.round(length))))
  }
}

customElements.define('roost-voice', VoiceNote)
