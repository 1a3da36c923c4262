/**
 * @typedef {import('./types').Signal} Signal
 * @typedef {import('./types').MediaStatus} MediaStatus
 * @typedef {{ audio: MediaStreamTrack | null, video: MediaStreamTrack | null }} Tracks
 */

const MAX_REPLACED = 2
const KINDS = /** @type {const} */ (['audio', 'video'])

/**
 * The WebRTC connection of a call. It has a line for audio and one for video from the start, so that turning on a
 * camera needs no negotiation and no node. If two offers cross, the callee gives way, as in
 * https://www.w3.org/TR/webrtc/#perfect-negotiation-example.
 */
export class Peer {
  /** @type {{ audio: MediaStream | null, video: MediaStream | null }} */
  streams = { audio: null, video: null }
  /** @type {MediaStatus} Of the other side. */
  status = { muted: false, video: false }
  #connection
  #channel
  #isCaller
  #tell
  #changed
  #configuration
  /** How often the connection was replaced. Signals carry it, so that both sides replace theirs. */
  #round = 0
  /** @type {RTCPeerConnection[]} They stay open until the new one works, since closing looks like a hang-up. */
  #replaced = []
  /** @type {Tracks} */
  #tracks = { audio: null, video: null }
  #isMuted = false
  /** @type {RTCConfiguration | null} What the next negotiation uses in place of the present configuration. */
  #nextConfiguration = null
  /** @type {Promise<unknown>} Each step of a negotiation waits for the one before it. */
  #steps = Promise.resolve()

  /**
   * @param {RTCConfiguration} configuration @param {boolean} isCaller
   * @param {(event: import('./types').CallEvent) => void} tell @param {() => void} changed `streams` or `status`
   */
  constructor(configuration, isCaller, tell, changed) {
    this.#configuration = configuration
    this.#isCaller = isCaller
    this.#changed = changed
    this.#tell = (/** @type {import('./types').CallEvent} */ event) => {
      if (this.#connection.signalingState !== 'closed') tell(event)
    }
    this.#connection = new RTCPeerConnection(configuration)
    this.#channel = this.#prepare(this.#connection)
  }

  /** @param {RTCPeerConnection} connection @returns {RTCDataChannel} */
  #prepare(connection) {
    connection.onnegotiationneeded = () => this.#inTurn(() => this.#offer())
    connection.onicecandidate = ({ candidate }) => candidate && this.#signal({ candidate: candidate.toJSON() })
    connection.onconnectionstatechange = () => {
      const state = connection.connectionState
      if (state === 'connected') this.#closeReplaced()
      if (state === 'connected') this.#tell({ type: 'connected' })
      if (state === 'disconnected' || state === 'failed') this.#tell({ type: 'interrupted' })
    }
    connection.ontrack = ({ track }) => {
      this.streams = { ...this.streams, [track.kind]: new MediaStream([track]) }
      this.#changed()
    }
    if (this.#isCaller) for (const kind of KINDS) connection.addTransceiver(kind)

    // It closes when the other side hangs up, also while no node can be reached.
    const channel = connection.createDataChannel('status', { negotiated: true, id: 0 })
    channel.onopen = () => this.#sendStatus()
    channel.onclose = () => {
      // Firefox may still call ICE "connected" when an outage has made the transport fail.
      const isReachable = ['connected', 'completed'].includes(connection.iceConnectionState)
      if (isReachable && connection.sctp?.transport.state !== 'failed') this.#tell({ type: 'peerLeft' })
      else this.#inTurn(() => connection === this.#connection && this.#replace(this.#round + 1))
    }
    channel.onmessage = ({ data }) => this.#takeStatus(data)
    return channel
  }

  /** @param {Tracks} tracks what to send from now on @param {boolean} isMuted */
  send(tracks, isMuted) {
    this.#tracks = tracks
    this.#isMuted = isMuted
    this.#inTurn(() => this.#attachTracks())
    this.#sendStatus()
  }

  /** @param {Signal} signal of the other side */
  apply(signal) {
    this.#inTurn(async () => {
      const { round = 0 } = signal
      if (round < this.#round) return
      if (round > this.#round) await this.#replace(round)
      if (signal.description) return await this.#accept(signal.description)
      // An offer that is under way restarts both sides already.
      if (signal.restart) return this.#connection.signalingState === 'stable' && this.#connection.restartIce()
      // It may belong to an offer that was ignored, or to the time before a restart.
      if (signal.candidate) await this.#connection.addIceCandidate(signal.candidate).catch(() => {})
    })
  }

  /** @param {RTCConfiguration} configuration takes effect with the next restart of ICE, whichever side begins it */
  reconfigure(configuration) { this.#configuration = this.#nextConfiguration = configuration }

  /** Restarts ICE. Both sides usually want that at once, so the callee asks the caller, and no offers cross. */
  restart() {
    this.#inTurn(() => {
      if (this.#isCaller) this.#connection.restartIce()
      else this.#signal({ restart: true })
    })
  }

  stats() { return this.#connection.getStats() }

  close() {
    this.#closeReplaced()
    this.#connection.close()
  }

  async #offer() {
    const connection = this.#connection
    // The first offer is the caller's. If a negotiation is under way, the browser asks again after it.
    if (connection.signalingState !== 'stable' || !(this.#isCaller || connection.remoteDescription)) return
    this.#configure()
    await this.#describe()
  }

  /** @param {RTCSessionDescriptionInit} description */
  async #accept(description) {
    const isOffer = description.type === 'offer'
    if (isOffer && this.#isCaller && this.#connection.signalingState !== 'stable') return
    if (isOffer) this.#configure()
    await this.#connection.setRemoteDescription(description)
    if (!isOffer) return
    await this.#attachTracks()
    await this.#describe()
  }

  #configure() {
    if (this.#nextConfiguration) this.#connection.setConfiguration(this.#nextConfiguration)
    this.#nextConfiguration = null
  }

  async #describe() {
    await this.#connection.setLocalDescription()
    this.#signal({ description: this.#connection.localDescription?.toJSON() })
  }

  async #attachTracks() {
    for (const kind of KINDS) {
      const line = this.#connection.getTransceivers().find(({ receiver }) => receiver.track.kind === kind)
      if (!line) continue
      line.direction = 'sendrecv'
      await line.sender.replaceTrack(this.#tracks[kind])
    }
  }

  #sendStatus() {
    const status = JSON.stringify({ muted: this.#isMuted, video: this.#tracks.video !== null })
    if (this.#channel.readyState === 'open') this.#channel.send(status)
  }

  /** @param {string} text */
  #takeStatus(text) {
    this.status = statusIn(text) ?? this.status
    this.#changed()
  }

  /**
   * In an outage, Firefox may give up the encrypted transport. No restart of ICE brings that back.
   * @param {number} round
   */
  async #replace(round) {
    const old = this.#connection
    if (old.signalingState === 'closed') return
    old.onnegotiationneeded = old.onicecandidate = old.onconnectionstatechange = this.#channel.onclose = null
    if (this.#replaced.push(old) > MAX_REPLACED) this.#replaced.shift()?.close()
    this.#round = round
    this.#connection = new RTCPeerConnection(this.#configuration)
    this.#channel = this.#prepare(this.#connection)
    this.#signal({})
    this.#tell({ type: 'interrupted' })
    await this.#attachTracks()
  }

  #closeReplaced() { for (const old of this.#replaced.splice(0)) old.close() }

  /** @param {Signal} signal */
  #signal(signal) { this.#tell({ type: 'signal', signal: this.#round ? { ...signal, round: this.#round } : signal }) }

  /** @param {() => unknown} step */
  #inTurn(step) {
    this.#steps = this.#steps.then(step).catch(error => {
      if (this.#connection.signalingState !== 'closed') console.warn('Roost: the call has failed:', error)
      this.#tell({ type: 'failed' })
    })
  }
}

/** @param {string} text @returns {MediaStatus | null} */
function statusIn(text) {
  try {
    const { muted, video } = JSON.parse(text)
    return { muted: muted === true, video: video === true }
  } catch {
    return null
  }
}
