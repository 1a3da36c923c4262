import { roost } from '../base/roost.js'
import { keep, onDevice, own } from '../base/storage.js'
import { isInMain } from './gone.js'

const OFF = own('roost.sound.off')
/** Messages that follow each other more closely make one sound. */
const QUIET_MS = 2000
/** So long another tab or device has to report that the user is reading the message there. */
const READ_ELSEWHERE_MS = 300
/** A browser that forbids the sound never says so. In a page that was touched, it is only slow to start. */
const PATIENCE_MS = { untouched: 1000, touched: 10_000 }
/** Two rising notes: their pitch in hertz, and their start in seconds. */
const NOTES = [[784, 0], [1175, 0.09]]
const NOTE_SECONDS = 0.35
const VOLUME = 0.15

/** @type {AudioContext | undefined} */
let context
/** @type {Set<object>} The tones of calls that are playing. */
const holders = new Set()
let playedAt = -Infinity

/** @param {number} delay */
const pause = delay => new Promise(resolve => setTimeout(resolve, delay))

export const isSoundOn = () => !onDevice.getItem(OFF)

/**
 * Turning it on plays it, so that the user knows what to listen for.
 * @param {boolean} isOn
 */
export function switchSound(isOn) {
  if (!isOn) return keep(OFF, 'true')
  onDevice.removeItem(OFF)
  play()
}

/**
 * Makes the sound for a message. Only one tab hears of each message, but a browser may keep that one silent because
 * the user has never touched it. Then the other tabs are asked.
 * @param {import('/client.js').Message} message @param {BroadcastChannel} otherTabs
 */
export async function soundFor(message, otherTabs) {
  if (!isSoundOn()) return
  await pause(READ_ELSEWHERE_MS)
  const readSeq = roost.conversations().get(message.conversationId)?.readSeq ?? 0
  if ((isInMain(message) && Number(message.seq) <= readSeq) || performance.now() < playedAt + QUIET_MS) return
  playedAt = performance.now()
  if (!await play()) otherTabs.postMessage('sound')
}

/** Of the tabs that are asked, the first one that the browser allows to make a sound does it. */
export async function soundForOtherTab() {
  if (!await start()) return
  const playAlone = async (/** @type {unknown} */ lock) => lock ? Promise.all([play(), pause(QUIET_MS)]) : rest()
  // Pages without TLS have no locks.
  await (navigator.locks?.request(own('roost.sound'), { ifAvailable: true }, playAlone) ?? play())
}

/** Safari allows a sound later only if the audio was started during a click or a key press. */
export function prepareAtFirstTouch() {
  for (const touch of ['click', 'keydown']) addEventListener(touch, () => start().then(rest), { once: true })
}

/** Keeps the audio running for a longer sound. Safari would keep a new context silent. */
export function holdAudio() {
  start()
  const release = () => holders.delete(release) && rest()
  holders.add(release)
  return { context: /** @type {AudioContext} */ (context), release }
}

/** Resolves to whether the browser has allowed it. */
async function play() {
  const audio = await start()
  if (!audio) return false
  for (const [frequency, delay] of NOTES) {
    const [tone, volume, begin] = [audio.createOscillator(), audio.createGain(), audio.currentTime + delay]
    tone.connect(volume).connect(audio.destination)
    tone.frequency.value = frequency
    volume.gain.setValueAtTime(0, begin).linearRampToValueAtTime(VOLUME, begin + 0.01)
      .exponentialRampToValueAtTime(0.001, begin + NOTE_SECONDS)
    tone.start(begin)
    tone.stop(begin + NOTE_SECONDS)
  }
  setTimeout(rest, QUIET_MS / 2)
  return true
}

/** The audio, if the browser lets it run. */
async function start() {
  context ??= new AudioContext()
  const isTouched = Reflect.get(navigator, 'userActivation')?.hasBeenActive
  await Promise.race([context.resume().catch(() => {}), pause(PATIENCE_MS[isTouched ? 'touched' : 'untouched'])])
  return context.state === 'running' ? context : null
}

/** Audio that runs keeps the device awake, even while it is silent. */
const rest = () => holders.size ? undefined : context?.suspend().catch(() => {})
