import { element, icon, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { minutes } from '../../base/text/time.js'
import { note } from '../../base/ui/notes.js'
import { hasLapsed } from '../gone.js'
import { download } from './download.js'
import { closeBar, openBar } from './playing-on.js'
import { waveform } from './waveform.js'

export const styles = 'conversation/styles/voice.css'

const SPEEDS = [1, 1.5, 2]
const SPEED = own('roost.voice.speed')

/** @type {VoiceNote | undefined} Only one plays at a time. */
let latest

/** All voice notes have the speed that the user chose last. */
const speed = () => SPEEDS.find(each => each === Number(onDevice.getItem(SPEED))) ?? 1

/** Plays a voice note. It is downloaded whole: browsers record without the index that seeking in a stream needs. */
export class VoiceNote extends HTMLElement {
  #file
  #audio = new Audio()
  #isLoading = false
  #button = element('button', { type: 'button', className: 'icon', onclick: () => this.#toggle() })
  #slider = element('input', { type: 'range', step: 'any', ariaLabel: t('Position'), oninput: () => this.#seek() })
  #time = element('small')
  #speed = element('button', { type: 'button', className: 'speed', onclick: () => this.#changeSpeed() })
  /**
   * Where it was started. Only the voice note of a message that is sent, and not gone, plays on elsewhere.
   * @type {{ message: import('/client.js').Message, frame: HTMLElement, stopWatching: () => void } | undefined}
   */
  #origin
  /** @type {HTMLElement | undefined} Holds it while its message is not shown. */
  #bar

  static {
    addEventListener('roost-update', event => latest && !latest.#audio.paused && event.preventDefault())
  }

  /** @param {import('/client.js').Attachment} file @param {number} tabIndex */
  constructor(file, tabIndex) {
    super()
    this.#file = file
    this.#setTabIndex(tabIndex)
    Object.assign(this.#slider, { max: file.duration, value: 0 })
    const levels = file.waveform ?? []
    const track = element('div', {}, waveform(levels), waveform(levels), this.#slider)
    this.append(this.#button, track, this.#time, this.#speed)
    this.#audio.onplay = this.#audio.onpause = () => this.#drawButton()
    this.#audio.ontimeupdate = this.#audio.onended = () => {
      if (!this.#audio.src) return
      this.#slider.value = this.#audio.ended ? 0 : this.#audio.currentTime
      this.#drawPosition()
      if (this.#audio.ended || this.#hasLapsed) this.#stop()
    }
    this.#drawSpeed()
    this.#drawButton()
    this.#drawPosition()
  }

  /** When the message of the one in the bar is shown again, that takes the place of this one. */
  connectedCallback() {
    queueMicrotask(() => {
      if (!latest || !latest.#bar || latest === this || !this.isConnected) return
      const { message } = this.closest('roost-message') ?? {}
      if (message?.id !== latest.#origin?.message.id || this.#file.id !== latest.#file.id) return
      this.replaceWith(latest)
      latest.#setTabIndex(this.#button.tabIndex)
      latest.#leaveBar()
    })
  }

  disconnectedCallback() {
    // It may only be moving.
    queueMicrotask(() => {
      if (this.isConnected || this.#playOn()) return
      this.#stop()
      URL.revokeObjectURL(this.#audio.src)
      this.#audio.removeAttribute('src')
      this.#audio.load()
    })
  }

  /** Moves into the bar if it is playing, and has not just been removed with that. */
  #playOn() {
    const isPlaying = latest === this && (this.#isLoading || !this.#audio.paused)
    if (!isPlaying || this.#bar || !this.#origin?.frame.isConnected || this.#hasLapsed) return false
    this.#setTabIndex(0)
    this.#bar = openBar(this.#origin.frame, this, this.#origin.message)
    return true
  }

  #leaveBar() {
    closeBar(this.#bar)
    this.#bar = undefined
  }

  #stop() {
    this.#audio.pause()
    this.#origin?.stopWatching()
    this.#origin = undefined
    this.#leaveBar()
  }

  #noteOrigin() {
    const { message } = this.closest('roost-message') ?? {}
    if (this.#origin || !message?.seq) return
    const stopWatching = roost.on('gone', ({ conversationId, from, to }) => {
      if (conversationId === message.conversationId && from <= message.seq && message.seq <= to) this.#stop()
    })
    this.#origin = { message, frame: /** @type {HTMLElement} */ (this.closest('#frame')), stopWatching }
  }

  get #hasLapsed() {
    const message = this.#origin?.message
    return message && hasLapsed(message, roost.conversations().get(message.conversationId), roost.now())
  }

  /** @param {number} tabIndex */
  #setTabIndex(tabIndex) {
    for (const control of [this.#button, this.#slider, this.#speed]) control.tabIndex = tabIndex
  }

  #changeSpeed() {
    keep(SPEED, String(SPEEDS[(SPEEDS.indexOf(speed()) + 1) % SPEEDS.length]))
    for (const each of /** @type {ShadowRoot} */ (this.getRootNode()).querySelectorAll('roost-voice')) each.#drawSpeed()
  }

  #drawSpeed() {
    const text = `${speed().toLocaleString(locale)}×`
    // Loading a recording sets its speed to the default.
    this.#audio.playbackRate = this.#audio.defaultPlaybackRate = speed()
    this.#speed.ariaLabel = t('Speed: {speed}', { speed: text })
    write(this.#speed, text)
  }

  async #toggle() {
    const audio = this.#audio
    if (this.#isLoading) return
    if (!audio.paused) return audio.pause()
    if (latest && latest !== this) latest.#stop()
    latest = this
    this.#noteOrigin()
    try {
      if (!audio.src) await this.#load()
      if (latest === this && audio.src) await audio.play()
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
