import { Follower, element, icon, listen, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { whyNoMicrophone } from '../../base/microphone.js'
import { minutes } from '../../base/text/time.js'
import { note } from '../../base/ui/notes.js'
import { BARS, peaks, waveform } from '../../conversation/attachments/waveform.js'

/** @typedef {(recording: import('/client.js').Attachment, isToBeSent: boolean) => void} Keep */

export const styles = 'features/voice-notes/recorder.css'

const MAX_SECONDS = 30 * 60
const LISTEN_EVERY_MS = 50
const KEPT_LEVELS = 64
const LOUDEST = 1024
/** What most browsers can play. Safari before 18.4 records only AAC in MP4. */
const OPUS = 'audio/webm;codecs=opus'

/**
 * Records a voice note, in place of the composer's field.
 * @param {HTMLElement} composer @param {Keep} keep
 */
export function show(composer, keep) {
  if (!isSecureContext) return note(t('The microphone needs an address that begins with https://.'))
  if (!composer.querySelector('roost-recorder')) composer.append(new Recorder(keep))
}

/** However it ends, `keep` gets the recording, unless the user discards it. */
class Recorder extends Follower {
  #keep
  /** @type {'keep' | 'send' | 'discard'} */
  #fate = 'keep'
  /** @type {number[]} */
  #levels = []
  #time = element('span', { role: 'timer' }, minutes(0))
  #wave = element('div')
  #stop = this.#button('stop', t('Stop and listen'), 'keep')
  #send = this.#button('send', t('Send'), 'send')

  /** @param {Keep} keep */
  constructor(keep) {
    super()
    this.#keep = keep
  }

  async connectedCallback() {
    this.classList.add('replaces-form')
    const discard = this.#button('delete', t('Discard'), 'discard')
    this.#stop.disabled = this.#send.disabled = true
    this.append(discard, this.#time, this.#wave, this.#stop, this.#send)
    discard.focus()
    /** @type {MediaStream | undefined} */
    let stream
    const release = () => stream?.getTracks().forEach(track => track.stop())
    try {
      stream = await navigator.mediaDevices.getUserMedia({ audio: true })
      if (!this.isConnected) return release()
      this.#record(stream)
      this.untilRemoved(release)
    } catch (/** @type {any} */ error) {
      release()
      note(whyNoMicrophone(error))
      this.#end()
    }
  }

  /** @param {MediaStream} stream */
  #record(stream) {
    const mimeType = MediaRecorder.isTypeSupported(OPUS) ? OPUS : undefined
    const recorder = new MediaRecorder(stream, { mimeType, audioBitsPerSecond: 32_000 })
    const started = performance.now()
    let seconds = 0
    const measure = () => seconds = (performance.now() - started) / 1000
    recorder.ondataavailable = ({ data }) => {
      // Also when the microphone is unplugged.
      this.#end()
      this.#handOver(data, seconds)
    }
    recorder.start()
    const sound = new AudioContext()
    this.untilRemoved(measure, () => recorder.state === 'inactive' || recorder.stop(), () => sound.close())
    const level = meter(sound, stream)
    const timer = setInterval(() => {
      this.#levels.push(level())
      write(this.#time, minutes(measure()))
      this.#wave.replaceChildren(waveform([...Array(BARS).fill(0), ...this.#levels.slice(-BARS)].slice(-BARS), 100))
      if (seconds >= MAX_SECONDS) this.#end()
    }, LISTEN_EVERY_MS)
    this.untilRemoved(
      () => clearInterval(timer),
      listen(window, 'beforeunload', (/** @type {Event} */ event) => event.preventDefault()))
    this.#stop.disabled = this.#send.disabled = false
    if (this.matches(':focus-within')) this.#send.focus()
  }

  /** @param {Blob} data @param {number} duration */
  #handOver(data, duration) {
    if (this.#fate === 'discard') return
    if (!data.size) return note(t('Nothing was recorded. Try again.'))
    const [type] = data.type.split(';')
    const blob = new File([data], `${t('Voice message')}.${type.replace('audio/', '').replace('mp4', 'm4a')}`, { type })
    const recording = { name: blob.name, type, size: blob.size, blob, duration }
    this.#keep({ ...recording, waveform: peaks(this.#levels, KEPT_LEVELS) }, this.#fate === 'send')
  }

  #end() {
    const composer = this.matches(':focus-within') ? this.parentElement : null
    this.remove()
    composer?.focus()
  }

  /** @param {string} name @param {string} label @param {'keep' | 'send' | 'discard'} fate */
  #button(name, label, fate) {
    return element('button', { type: 'button', className: `icon ${name}`, title: label, onclick: () => {
      this.#fate = fate
      this.#end()
    } }, icon(name, label))
  }
}

/**
 * Gives a function that tells how loud it is right now.
 * @param {AudioContext} sound @param {MediaStream} stream
 */
function meter(sound, stream) {
  // Enough samples to reach back to the last look.
  const analyser = new AnalyserNode(sound, { fftSize: 4096 })
  const samples = new Float32Array(analyser.fftSize)
  sound.createMediaStreamSource(stream).connect(analyser)
  return () => {
    analyser.getFloatTimeDomainData(samples)
    return Math.min(LOUDEST, Math.round(LOUDEST * Math.hypot(...samples) / Math.sqrt(samples.length)))
  }
}

customElements.define('roost-recorder', Recorder)
