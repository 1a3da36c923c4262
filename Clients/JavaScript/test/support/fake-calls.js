import { FakeCluster } from './fake-cluster.js'

/** A cluster in memory that also knows the calls of docs/reference/live-updates.md, without their deadlines. */
export class CallingCluster extends FakeCluster {
  calls = new Map()
  blocked = []
  #skipped = 0
  #timers = new Map()

  world() {
    const now = () => performance.now() + this.#skipped
    const clearTimer = timer => {
      clearTimeout(timer)
      this.#timers.delete(timer)
    }
    const setTimer = (work, delay) => {
      const run = () => {
        clearTimer(timer)
        work()
      }
      const timer = setTimeout(run, delay)
      this.#timers.set(timer, { run, at: now() + delay })
      return timer
    }
    return super.world({ now, date: () => Date.now() + this.#skipped, setTimer, clearTimer })
  }

  /** Moves the clients' clocks forward, and runs the timers that are due then. */
  skip(milliseconds) {
    this.#skipped += milliseconds
    for (const [timer, { run, at }] of [...this.#timers]) {
      if (at <= performance.now() + this.#skipped && this.#timers.has(timer)) run()
    }
  }

  sessionOf({ me }) { return [...this.sessions].find(({ user }) => user === me.id) }

  answer(me, method, resource, ...rest) {
    if (resource === 'blocks') return this.blocked
    if (resource !== 'calls') return super.answer(me, method, resource, ...rest)
    const expires_at = (Date.now() + this.#skipped) / 1_000 + 3_600
    return { ice_servers: [{ username: `${expires_at}` }], ice_transport_policy: 'relay', expires_at }
  }

  hearCall(session, frame) {
    const error = this.refuse(frame)
    if (error) return session.tell({ op: 'error', id: frame.id, ...error })
    const call = this.calls.get(frame.id) ?? this.#start(session, frame)
    if (frame.op === 'call.signal') return this.#tell(call, frame, session.user)
    const isRinging = call.state === 'ringing'
    if (isRinging && call.callee_id === session.user && ['call.start', 'call.answer'].includes(frame.op)) {
      Object.assign(call, { state: 'active', answer_id: frame.answer_id ?? frame.id })
    } else if (isRinging && frame.op === 'call.decline') {
      Object.assign(call, { state: 'ended', outcome: frame.busy ? 'busy' : 'declined' })
    } else if (call.state !== 'ended' && frame.op === 'call.end') {
      Object.assign(call, { state: 'ended', outcome: isRinging ? 'missed' : 'answered' })
    }
    this.#tell(call, call)
  }

  #start({ user }, { id, to_user, video }) {
    const crossing = [...this.calls.values()].find(call => call.state !== 'ended' && call.caller_id === to_user)
    if (crossing) return crossing
    const people = { caller_id: user, callee_id: to_user }
    const call = { op: 'call', id, conversation_id: 'direct', state: 'ringing', video, started_at: 1, ...people }
    this.calls.set(id, call)
    return call
  }

  #tell({ caller_id, callee_id }, frame, except) {
    for (const session of this.sessions) {
      if ([caller_id, callee_id].includes(session.user) && session.user !== except) session.tell(frame)
    }
  }
}

class Track extends EventTarget {
  enabled = true
  isStopped = false

  constructor(kind) {
    super()
    this.kind = kind
  }

  stop() { this.isStopped = true }
}

class Stream {
  constructor(tracks) { this.getTracks = () => tracks }
  getAudioTracks() { return this.getTracks().filter(({ kind }) => kind === 'audio') }
  getVideoTracks() { return this.getTracks().filter(({ kind }) => kind === 'video') }
}

/** Keeps the order of offers and answers as a browser does, and is connected after each exchange of them. */
class PeerConnection {
  signalingState = 'stable'
  negotiations = 0
  #needsOffer = false

  constructor(configuration) { this.configuration = configuration }
  setConfiguration(configuration) { this.configuration = configuration }
  createDataChannel() { return this.channel = { readyState: 'connecting' } }
  getTransceivers() { return [] }
  addTransceiver() { this.restartIce() }
  close() { this.signalingState = 'closed' }

  restartIce() {
    this.#needsOffer = true
    queueMicrotask(() => this.#needsOffer && this.signalingState === 'stable' && this.onnegotiationneeded())
  }

  setLocalDescription() {
    const type = this.signalingState === 'have-remote-offer' ? 'answer' : 'offer'
    this.localDescription = { toJSON: () => ({ type, sdp: '' }) }
    this.#needsOffer = false
    if (type === 'offer') this.signalingState = 'have-local-offer'
    else this.#agree()
  }

  setRemoteDescription(description) {
    this.remoteDescription = description
    if (description.type === 'offer') this.signalingState = 'have-remote-offer'
    else if (this.signalingState === 'have-local-offer') this.#agree()
    else throw new Error('an answer without an offer')
  }

  become(state) {
    this.connectionState = state
    this.onconnectionstatechange()
  }

  #agree() {
    this.signalingState = 'stable'
    this.negotiations++
    queueMicrotask(() => this.become('connected'))
  }
}

/** Gives Node what a call needs of a browser. Returns what is made from now on, and `missing` to take devices away. */
export function installWebRTC() {
  const browser = { connections: [], tracks: [], missing: [] }
  const getUserMedia = wanted => {
    const kinds = ['audio', 'video'].filter(kind => wanted[kind])
    if (kinds.some(kind => browser.missing.includes(kind))) return Promise.reject(new DOMException('', 'NotFoundError'))
    const tracks = kinds.map(kind => new Track(kind))
    browser.tracks.push(...tracks)
    return Promise.resolve(new Stream(tracks))
  }
  Object.defineProperty(globalThis, 'navigator', { value: { mediaDevices: { getUserMedia } }, configurable: true })
  globalThis.MediaStream = Stream
  globalThis.RTCPeerConnection = class extends PeerConnection {
    constructor(configuration) {
      super(configuration)
      browser.connections.push(this)
    }
  }
  return browser
}
