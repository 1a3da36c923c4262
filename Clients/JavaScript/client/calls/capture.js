const CAMERA = { facingMode: 'user', width: { ideal: 1280 }, height: { ideal: 720 } }

/** @typedef {'microphone' | 'camera' | 'screen'} Source */

/** @type {Record<Source, (chosen?: MediaTrackConstraints) => Promise<MediaStream>>} */
const OPEN = {
  microphone: chosen => navigator.mediaDevices.getUserMedia({ audio: chosen ?? true }),
  camera: chosen => navigator.mediaDevices.getUserMedia({ video: { ...CAMERA, ...chosen } }),
  screen: () => navigator.mediaDevices.getDisplayMedia({ video: true }),
}

/** The microphone, the camera and the shared screen of one call. What is turned off is given back to the system. */
export class Capture {
  /** @type {Record<Source, MediaStream | null>} */
  streams = { microphone: null, camera: null, screen: null }
  isMuted = false
  /** Counts the changes of each source, so that one which the user allows late does not undo a later one. */
  #changes = { microphone: 0, camera: 0, screen: 0 }
  /** @type {Partial<Record<Source, MediaTrackConstraints>>} The devices that the user has chosen. */
  #chosen = {}
  #changed

  /** @param {() => void} changed */
  constructor(changed) { this.#changed = changed }

  /** A shared screen takes the camera's place. */
  get video() { return this.streams.screen ?? this.streams.camera }

  get tracks() {
    return { audio: this.streams.microphone?.getTracks()[0] ?? null, video: this.video?.getTracks()[0] ?? null }
  }

  /**
   * Asks for both in one prompt. A call can do without a camera, but not without a microphone.
   * @param {boolean} withCamera
   */
  async open(withCamera) {
    const both = withCamera && await navigator.mediaDevices.getUserMedia({ audio: true, video: CAMERA }).catch(() => {})
    if (!both) return this.turn('microphone', true)
    this.#use('microphone', new MediaStream(both.getAudioTracks()))
    this.#use('camera', new MediaStream(both.getVideoTracks()))
  }

  /** @param {Source} source @param {boolean} isOn */
  async turn(source, isOn) {
    const change = ++this.#changes[source]
    const stream = isOn ? this.streams[source] ?? await this.#open(source) : null
    if (change === this.#changes[source]) this.#use(source, stream)
    else stop(stream)
  }

  /** @param {'microphone' | 'camera'} source @param {string} id of a device, or the side that a camera faces */
  async choose(source, id) {
    const [before, wasOn] = [this.#chosen[source], Boolean(this.streams[source])]
    this.#chosen[source] = ['user', 'environment'].includes(id) ? { facingMode: id } : { deviceId: { exact: id } }
    // A phone opens only one camera at a time.
    stop(this.streams[source])
    this.streams[source] = null
    const change = this.#changes[source] + 1
    try {
      await this.turn(source, true)
    } catch (error) {
      this.#chosen[source] = before
      if (wasOn && change === this.#changes[source]) await this.turn(source, true).finally(() => this.#update())
      throw error
    }
  }

  /**
   * A chosen device that does not open is forgotten, so that the next try takes any.
   * @param {Source} source
   */
  async #open(source) {
    try {
      return await OPEN[source](this.#chosen[source])
    } catch (error) {
      delete this.#chosen[source]
      throw error
    }
  }

  /** @param {boolean} isMuted */
  async mute(isMuted) {
    this.isMuted = isMuted
    this.#update()
    if (!isMuted) await this.#findMicrophone()
  }

  close() {
    for (const source of /** @type {Source[]} */ (Object.keys(OPEN))) this.turn(source, false)
  }

  /** @param {Source} source @param {MediaStream | null} stream */
  #use(source, stream) {
    if (stream === this.streams[source]) return
    stop(this.streams[source])
    this.streams[source] = stream
    stream?.getTracks()[0].addEventListener('ended', () => {
      this.#use(source, null)
      delete this.#chosen[source]
      // When a headset is unplugged, the call goes on with another microphone if there is one.
      if (source === 'microphone') this.#findMicrophone().catch(() => {})
    })
    this.#update()
  }

  /** Without a microphone the call is muted, so that both sides see why it is silent. Unmuting looks for one again. */
  async #findMicrophone() {
    try {
      await this.turn('microphone', true)
    } catch (error) {
      if (!this.streams.microphone) this.mute(true)
      throw error
    }
  }

  #update() {
    const { audio } = this.tracks
    if (audio) audio.enabled = !this.isMuted
    this.#changed()
  }
}

/** @param {MediaStream | null} stream */
const stop = stream => stream?.getTracks().forEach(track => track.stop())
