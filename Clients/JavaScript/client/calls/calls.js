// Loaded on demand. It is given `RoostError`, since the build bundles that class into `client.js`.

import { newId } from '../base/ids.js'
import { CallMachine } from './call-machine.js'
import { Capture } from './capture.js'
import { Peer } from './peer.js'

/**
 * @typedef {import('../../client').Call} Call
 * @typedef {import('./types').CallEvent} CallEvent
 * @typedef {import('./types').IceAnswer} IceAnswer
 * @typedef {{ capture: Capture, ice: IceAnswer, renewAt: number, peer?: Peer, connectedAt?: number }} Media
 */

/** Milliseconds after which a request for new credentials for the relay is repeated if it has not succeeded. */
const RENEW_AGAIN_AFTER = 15_000

/** @param {IceAnswer} ice @returns {RTCConfiguration} */
const configurationOf = ice =>
  ({ iceServers: ice.ice_servers, iceTransportPolicy: ice.ice_transport_policy, bundlePolicy: 'max-bundle' })

/** Does what `CallMachine` decides, and shows its call to the application. Each tab has its own. */
export class Calls {
  #core
  #RoostError
  #machine = new CallMachine()
  /** @type {Media | null} From the user's start or answer to the end of the call. */
  #media = null
  /** @type {Call | null} */
  #view = null
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer
  /** Counts how often the client was closed or signed out, which ends what was being prepared. */
  #closings = 0

  /** @param {import('../core/core.js').Core} core @param {typeof import('../base/errors.js').RoostError} RoostError */
  constructor(core, RoostError) {
    this.#core = core
    this.#RoostError = RoostError
  }

  /** @param {string} peerId @param {boolean} video */
  async start(peerId, video) {
    const inCall = new this.#RoostError('in_call', 'this tab has a call already: hang up first')
    if (!this.#machine.mayStart(peerId)) throw inCall
    const media = await this.#prepare(video)
    if (!this.#machine.mayStart(peerId)) {
      media.capture.close()
      throw inCall
    }
    this.#begin(media, { type: 'start', id: newId(), peerId, video })
  }

  /** @param {import('../base/wire').Frame} frame anything that the tab hears */
  hear(frame) {
    switch (frame.op) {
      case 'call': return this.#feed({ type: 'told', frame: /** @type {any} */ (frame), me: this.#core.state.me ?? '' })
      case 'call.signal': return this.#feed({ type: 'signalled', id: frame.id, data: frame.data })
      case 'error': return this.#feed({ type: 'refused', error: /** @type {any} */ (frame) })
      case 'welcome': return this.#feed({ type: 'welcomed' })
      case 'blocked': return this.#feed({ type: 'blocked', userIds: frame.user_ids })
      case 'signingOut': return this.#media && this.#hangUp()
      case 'status': return frame.status === 'signedOut' && this.#close()
      case 'closed': case 'cleared': return this.#close()
    }
  }

  /** @returns {Call | null} the same object until something changes */
  view() {
    const { call } = this.#machine
    if (!call) return null
    const { id, conversationId, outgoing, video, phase, ending = null, error } = call
    const { capture, peer, connectedAt = null } = this.#media ?? {}
    const known = this.#view?.id === id ? this.#view : null
    /** @type {Call} */
    const view = {
      ...(known ?? this.#methodsFor(id)),
      id, conversationId, outgoing, video, ending, connectedAt,
      peer: this.#core.people.get(call.peerId),
      state: phase === 'starting' ? 'calling' : phase === 'answering' ? 'connecting' : phase,
      error: known?.error ?? (error ? this.#errorOf(error) : null),
      muted: capture?.isMuted ?? false,
      camera: Boolean(capture?.streams.camera),
      screen: Boolean(capture?.streams.screen),
      localAudio: capture?.streams.microphone ?? null,
      localVideo: capture?.video ?? null,
      remoteMuted: peer?.status.muted ?? false,
      remoteAudio: peer?.streams.audio ?? null,
      remoteVideo: peer?.status.video ? peer.streams.video : null,
    }
    const isSame = known && Object.entries(view).every(([key, value]) => Reflect.get(known, key) === value)
    return this.#view = isSame ? known : view
  }

  /**
   * The methods of a call do nothing once it is over, also if another has begun.
   * @param {string} id
   * @returns {Pick<Call, 'answer' | 'hangUp' | 'setMuted' | 'setCamera' | 'setScreen' | 'useDevice' | 'stats'>}
   */
  #methodsFor(id) {
    const isPresent = () => this.#machine.call?.id === id
    const media = () => isPresent() ? this.#media : null
    return {
      answer: options => this.#answer(id, options?.video),
      hangUp: () => { if (isPresent()) this.#feed({ type: 'hangUp' }) },
      setMuted: async isMuted => await media()?.capture.mute(isMuted),
      setCamera: async isOn => await media()?.capture.turn('camera', isOn),
      setScreen: async isOn => await media()?.capture.turn('screen', isOn),
      useDevice: async (kind, deviceId) => await media()?.capture.choose(kind, deviceId),
      stats: async () => await media()?.peer?.stats() ?? null,
    }
  }

  /** @param {import('./types').Refusal} refusal */
  #errorOf({ code, detail, retryable, retry_after_ms: retryAfter }) {
    return new this.#RoostError(code, detail, { retryable, retryAfter })
  }

  /** @param {string} id @param {boolean} [video] */
  async #answer(id, video = this.#machine.call?.video ?? false) {
    const rings = () => this.#machine.call?.id === id && this.#machine.call.phase === 'ringing'
    if (!rings()) return
    // The microphone comes first: without one, the user's other devices have to go on ringing.
    const media = await this.#prepare(video)
    if (rings()) this.#begin(media, { type: 'answer', id: newId() })
    else media.capture.close()
  }

  /** @param {boolean} withCamera @returns {Promise<Media>} */
  async #prepare(withCamera) {
    if (globalThis.isSecureContext === false) throw new this.#RoostError('insecure', 'calls need a page with HTTPS')
    if (!globalThis.RTCPeerConnection || !globalThis.navigator?.mediaDevices) {
      throw new this.#RoostError('no_webrtc', 'calls need a browser with WebRTC')
    }
    const closings = this.#closings
    const ice = await this.#core.http.get('/calls/ice')
    const renewAt = this.#halfLifeOf(ice)
    const capture = new Capture(() => this.#captureChanged())
    await capture.open(withCamera)
    if (closings === this.#closings) return { capture, ice, renewAt }
    capture.close()
    throw new this.#RoostError('closed', 'the client was closed')
  }

  /** @param {Media} media @param {CallEvent} event */
  #begin(media, event) {
    this.#media = media
    globalThis.addEventListener?.('online', this.#networkChanged)
    globalThis.addEventListener?.('pagehide', this.#hangUp)
    this.#feed(event)
    this.#checkConnection()
  }

  #networkChanged = () => this.#feed({ type: 'networkChanged' })
  #hangUp = () => this.#feed({ type: 'hangUp' })

  #captureChanged() {
    const { capture, peer } = this.#media ?? {}
    if (capture) peer?.send(capture.tracks, capture.isMuted)
    this.#core.owner.changed()
  }

  /** A call that only rings is left to the user's other devices. */
  #close() {
    if (this.#media) this.#hangUp()
    this.#closings++
    this.#machine = new CallMachine()
    this.#core.environment.clearTimer(this.#timer)
    this.#core.owner.changed()
  }

  /** @param {CallEvent} event */
  #feed(event) {
    const { environment, owner } = this.#core
    const before = this.#machine.call
    if (event.type === 'connected' && this.#media) this.#media.connectedAt ??= this.#core.now()
    for (const action of this.#machine.receive(event, environment.now())) this.#perform(action)
    if (event.type === 'wake' && this.#media) {
      this.#checkConnection()
      this.#renewCredentials(this.#media)
    }
    environment.clearTimer(this.#timer)
    const delay = this.#machine.wakeAt - environment.now()
    if (delay < Infinity) this.#timer = environment.setTimer(() => this.#feed({ type: 'wake' }), Math.max(0, delay))
    if (this.#machine.call !== before) owner.changed()
  }

  /** @param {import('./types').CallAction} action */
  #perform(action) {
    switch (action.do) {
      case 'send': return this.#core.tabs.ask('say', action.frame)
      case 'apply': return this.#media?.peer?.apply(action.signal)
      case 'connect': return this.#media && this.#connect(this.#media)
      case 'restart': return this.#media && this.#restart(this.#media)
      case 'release': return this.#release()
    }
  }

  /** @param {Media} media */
  #connect(media) {
    const isCaller = Boolean(this.#machine.call?.outgoing)
    try {
      media.peer = new Peer(configurationOf(media.ice), isCaller, event => this.#feed(event), this.#core.owner.changed)
      media.peer.send(media.capture.tracks, media.capture.isMuted)
    } catch (error) {
      console.warn('Roost: the browser refuses the settings for calls:', error)
      this.#feed({ type: 'failed' })
    }
  }

  /** @param {Media} media */
  #restart(media) {
    // The connection to the node has probably gone with the same network, and the signals need it.
    this.#checkConnection()
    media.peer?.restart()
  }

  /**
   * Pings the node, or connects again without the usual pause. By itself a session takes longer to notice a node that
   * has fallen silent than the other nodes wait for a side of a call.
   */
  #checkConnection() { this.#core.tabs.ask('hurry') }

  /**
   * A restart of ICE needs valid credentials for the relay on both sides. They are fetched ahead of time, because
   * either side may begin a restart, and usually does so when no node can be reached.
   * @param {Media} media
   */
  async #renewCredentials(media) {
    if (this.#core.now() < media.renewAt) return
    media.renewAt = this.#core.now() + RENEW_AGAIN_AFTER
    const ice = await this.#core.http.get('/calls/ice').catch(() => null)
    if (!ice) return
    Object.assign(media, { ice, renewAt: this.#halfLifeOf(ice) })
    media.peer?.reconfigure(configurationOf(ice))
  }

  /** @param {IceAnswer} ice just fetched @returns {number} when half of its time is over, by the cluster's clock */
  #halfLifeOf(ice) { return (this.#core.now() + (ice.expires_at ?? Infinity) * 1_000) / 2 }

  #release() {
    const media = this.#media
    this.#media = null
    media?.peer?.close()
    media?.capture.close()
    globalThis.removeEventListener?.('online', this.#networkChanged)
    globalThis.removeEventListener?.('pagehide', this.#hangUp)
  }
}
