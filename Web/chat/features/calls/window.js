import { element, icon, layer, listen, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { callWords, nameOf } from '../../base/text/summary.js'
import { hidePopover } from '../../base/ui/popover.js'
import { answer, noteFailure, toggleCamera, toggleMute, toggleScreen } from './actions.js'
import { dress, iconButton, ignoreSecondClick, wideButton } from './buttons.js'
import { deviceMenu, facesAway } from './devices.js'
import { callLength } from './length.js'
import { playTone } from './tones.js'
import { keepAwake } from './wake-lock.js'

/** @typedef {import('/client.js').Call} Call */

export const styles = 'features/calls/calls.css'

/** How long the window stays to say how a call has ended. */
const LINGER_MS = 2000
/** Up to this many pixels, a call with a picture fills the chat until the user shrinks it. */
const PHONE_WIDTH = 704

/** @type {CallWindow | undefined} A page has one, however many elements it has. */
let open
/** The id of the last call whose end the user was told of. */
let endedId = ''

/**
 * Opens the window for the client's call, if this is the element that the user has touched last.
 * @param {HTMLElement} frame @param {AbortSignal} signal ends when the element leaves the page
 */
export function showCall(frame, signal) {
  const { call } = roost
  if (open || !call || call.id === endedId || signal.aborted) return
  if ((routeOf() ?? routeOf(frame)) === routeOf(frame)) open = new CallWindow(frame, signal, call)
}

/** The small window of a call. It stays while the user reads other chats. */
class CallWindow {
  #call
  #frame
  /** @type {(() => void)[]} */
  #stops = []
  #stopTone = () => {}
  #linger = 0
  #hasHadPicture = false
  /** @type {Call['state'] | undefined} */
  #drawnState
  /** @type {Element | null} */
  #focusedBefore = null

  #sound = element('audio', { autoplay: true })
  #remote = element('video', { className: 'remote', autoplay: true, muted: true, playsInline: true })
  #local = element('video', { className: 'local', autoplay: true, muted: true, playsInline: true })
  /** Takes the place of the other side's picture while there is none. */
  #portrait = element('roost-avatar')
  #stage = element('div', { className: 'stage', ariaHidden: true }, this.#portrait, this.#remote, this.#local)
  #avatar = element('roost-avatar')
  #name = element('strong', { className: 'clip', dir: 'auto' })
  #status = element('small')
  #time = element('small', { role: 'timer' })
  #remoteMuted = element('span', { className: 'off', role: 'img', ariaLabel: t('Muted') }, icon('microphone'))
  #buttons = {
    minimize: iconButton('down', t('Minimize'), () => this.#minimize()),
    enlarge: iconButton('enlarge', t('Enlarge'), () => this.#enlarge(!this.#isLarge)),
    mute: iconButton('microphone', t('Mute'), () => toggleMute(this.#call)),
    camera: iconButton('video', t('Camera'), () => toggleCamera(this.#call)),
    screen: iconButton('screen', t('Share screen'), () => toggleScreen(this.#call)),
    devices: iconButton('more', t('Camera and microphone'), () => this.#chooseDevice()),
    hangUp: iconButton('phone', t('Hang up'), () => this.#call.hangUp()),
    decline: wideButton(t('Decline'), () => this.#call.hangUp()),
    answer: wideButton(t('Answer'), () => answer(this.#call)),
    voiceOnly: wideButton(t('Answer without video'), () => answer(this.#call, false)),
  }
  #root = element('section', { className: 'call', tabIndex: -1 }, this.#sound, this.#stage,
    element('div', { className: 'who' }, this.#avatar,
      element('div', {}, element('div', { role: 'alert' }, this.#name, this.#status), this.#time), this.#remoteMuted),
    element('div', { className: 'controls' }, ...Object.values(this.#buttons)))

  /** @param {HTMLElement} frame @param {AbortSignal} signal @param {Call} call */
  constructor(frame, signal, call) {
    this.#frame = frame
    this.#call = call
    this.#buttons.answer.classList.add('primary')
    for (const button of [this.#buttons.hangUp, this.#buttons.decline]) button.classList.add('end')
    this.#buttons.minimize.classList.add('minimize')
    this.#buttons.minimize.ariaPressed = 'false'
    for (const button of [this.#buttons.answer, this.#buttons.voiceOnly, this.#buttons.decline]) {
      button.addEventListener('click', () => ignoreSecondClick(frame))
    }
    this.#root.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => this.#shrinkOnEscape(event))
    this.#root.addEventListener('focusin', (/** @type {FocusEvent} */ { relatedTarget }) => {
      if (!this.#root.contains(relatedTarget)) this.#focusedBefore = /** @type {Element | null} */ (relatedTarget)
    })
    this.#place()
    const clock = setInterval(() => {
      this.#drawTime()
      for (const player of [this.#sound, this.#remote, this.#local]) resume(player)
    }, 250)
    this.#stops.push(
      () => clearInterval(clock),
      keepAwake(),
      listen(routeOf(frame), 'change', () => this.#place()),
      listen(signal, 'abort', () => this.#leave()),
      listen(globalThis, 'beforeunload', (/** @type {Event} */ event) => this.#isOn && event.preventDefault()),
      roost.subscribe(state => this.#draw(state.call)))
  }

  /** The user takes part in the call. */
  get #isOn() { return !['ringing', 'ended'].includes(this.#call.state) }

  get #isLarge() { return this.#root.classList.contains('large') }

  /** A modal dialog makes everything outside of it inert, so the window moves into the one on top. */
  #place() {
    const parent = layer(this.#frame)
    if (this.#root.parentNode !== parent) parent.prepend(this.#root)
  }

  /** @param {Call | null} call */
  #draw(call) {
    if (!call) return this.#close()
    const isNewState = call.state !== this.#drawnState || call.id !== this.#call.id
    const hadFocus = this.#root.matches(':focus-within')
    this.#call = call
    this.#drawnState = call.state
    this.#avatar.show(call.peer)
    this.#portrait.show(call.peer)
    write(this.#name, this.#root.ariaLabel = nameOf(call.peer))
    write(this.#status, statusOf(call))
    this.#root.dataset.state = call.state
    this.#root.hidden = call.state === 'ended' && !statusOf(call)
    this.#remoteMuted.hidden = !call.remoteMuted
    this.#drawTime()
    this.#drawMedia(call)
    this.#drawButtons(call)
    if (!isNewState) return
    if (call.state === 'ringing') this.#rang(call)
    // A ring must not take the focus: the next key that the user types would answer it.
    if (call.state === 'calling' || (hadFocus && call.state === 'connecting')) this.#root.focus()
    this.#stopTone()
    this.#stopTone = playTone(call.state)
    clearTimeout(this.#linger)
    if (call.state === 'ended') this.#ended(call, hadFocus)
  }

  #drawTime() {
    const { state, connectedAt } = this.#call
    write(this.#time, state === 'connected' && connectedAt ? callLength((roost.now() - connectedAt) / 1000) : '')
  }

  /** @param {Call} call */
  #drawMedia({ remoteAudio, remoteVideo, localVideo, screen }) {
    play(this.#sound, remoteAudio)
    play(this.#remote, remoteVideo)
    play(this.#local, localVideo)
    this.#portrait.hidden = Boolean(remoteVideo)
    this.#local.classList.toggle('mirrored', !screen && !facesAway(localVideo))
    const isFirstPicture = !this.#hasHadPicture && Boolean(remoteVideo || localVideo)
    if (isFirstPicture && this.#frame.clientWidth <= PHONE_WIDTH) this.#enlarge(true)
    this.#hasHadPicture = Boolean(remoteVideo || localVideo) || (this.#hasHadPicture && this.#isOn)
    this.#stage.hidden = !remoteVideo && !localVideo
    if (this.#stage.hidden) this.#enlarge(false)
  }

  /** @param {Call} call */
  #drawButtons(call) {
    const { minimize, enlarge, mute, camera, screen, devices, hangUp, decline, answer, voiceOnly } = this.#buttons
    for (const button of [minimize, mute, camera, devices, hangUp]) button.hidden = !this.#isOn
    answer.hidden = decline.hidden = call.state !== 'ringing'
    voiceOnly.hidden = answer.hidden || !call.video
    screen.hidden = !this.#isOn || !navigator.mediaDevices.getDisplayMedia
    enlarge.hidden = this.#stage.hidden
    mute.ariaPressed = String(call.muted)
    camera.ariaPressed = String(call.camera)
    screen.ariaPressed = String(call.screen)
    mute.classList.toggle('on', !call.muted)
    mute.classList.toggle('off', call.muted)
    camera.classList.toggle('on', call.camera)
    camera.classList.toggle('off', !call.camera)
    screen.classList.toggle('on', call.screen)
  }

  #chooseDevice() { deviceMenu(this.#call, this.#buttons.devices.getBoundingClientRect()) }

  /** @param {boolean} isLarge */
  #enlarge(isLarge) {
    this.#root.classList.toggle('large', isLarge)
    dress(this.#buttons.enlarge, isLarge ? 'shrink' : 'enlarge', isLarge ? t('Shrink') : t('Enlarge'))
  }

  /** Turns the floating window into a bar above the chat, or back. */
  #minimize() { this.#buttons.minimize.ariaPressed = String(this.#root.classList.toggle('small')) }

  /** @param {KeyboardEvent} event */
  #shrinkOnEscape(event) {
    if (event.key !== 'Escape' || !this.#isLarge) return
    // The chat or the dialog behind the window stays open.
    event.preventDefault()
    event.stopPropagation()
    this.#enlarge(false)
  }

  /** @param {Call} call */
  #rang({ video }) {
    // An open menu would cover the ring, and take the first press on it.
    hidePopover()
    this.#buttons.answer.firstChild.replaceWith(icon(video ? 'video' : 'phone'))
  }

  /** @param {Call} call @param {boolean} hadFocus */
  #ended(call, hadFocus) {
    endedId = call.id
    if (hadFocus && this.#focusedBefore instanceof HTMLElement) this.#focusedBefore.focus()
    noteFailure(call)
    this.#linger = setTimeout(() => this.#close(), LINGER_MS)
  }

  /** Without the element, nobody could hang up. A call that only rings is left to the user's other devices. */
  #leave() {
    if (this.#isOn) this.#call.hangUp()
    this.#close()
  }

  #close() {
    clearTimeout(this.#linger)
    for (const stop of [this.#stopTone, ...this.#stops.splice(0)]) stop()
    this.#root.remove()
    open = undefined
  }
}

/**
 * Empty where the timer says it, and after an end that needs no words here.
 * @param {Call} call
 */
function statusOf({ state, ending, video, outgoing }) {
  if (state === 'ringing') return video ? t('Incoming video call') : t('Incoming voice call')
  if (state === 'calling') return t('Calling…')
  if (state === 'connecting' || state === 'reconnecting') return t('Connecting…')
  if (ending === 'hung_up') return t('Call ended')
  const isUnanswered = ending === 'missed' || ending === 'declined' || ending === 'busy'
  return outgoing && isUnanswered ? callWords({ outcome: ending, video }, true) : ''
}

/** @param {HTMLMediaElement} player @param {MediaStream | null} stream */
function play(player, stream) {
  if (player.srcObject !== stream) player.srcObject = stream
  player.hidden = !stream
}

/**
 * The system pauses a player like any other, for example when headphones are taken off, and the window has no button
 * to play it again.
 * @param {HTMLMediaElement} player
 */
function resume(player) {
  if (player.paused && player.srcObject) player.play().catch(() => {})
}
