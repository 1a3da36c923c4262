import type { CallEnding } from '../../client'
import type { Frame } from '../base/wire'

/** `starting` and `answering` wait for a node. Applications see them as `calling` and `connecting`. */
export type Phase =
  'starting' | 'calling' | 'ringing' | 'answering' | 'connecting' | 'connected' | 'reconnecting' | 'ended'

export interface CallRecord {
  id: string
  conversationId: string | null
  peerId: string
  video: boolean
  outgoing: boolean
  phase: Phase
  /** Of a call that rings here, in seconds by the cluster's clock. */
  startedAt?: number
  /** Of this tab's answer. */
  answerId?: string
  ending?: CallEnding
  error?: Refusal
}

/** The `call` frame of docs/reference/live-updates.md. */
export interface CallFrame {
  id: string
  conversation_id: string
  state: 'ringing' | 'active' | 'ended'
  video: boolean
  caller_id: string
  callee_id: string
  answer_id: string | null
  started_at: number
  outcome?: 'answered' | 'missed' | 'declined' | 'busy' | null
  /** It was answered, but never connected. */
  failed?: true
}

export interface Refusal {
  id: string
  code: string
  detail: string
  retryable?: boolean
  retry_after_ms?: number
}

export interface Signal {
  description?: RTCSessionDescriptionInit
  candidate?: RTCIceCandidateInit
  /** The callee asks for a restart of ICE. */
  restart?: true
  /** How often the connection has been replaced. */
  round?: number
}

/** The `data` of a `call.signal`. Each side numbers its signals from 0. */
export interface Packet {
  /** The number of the first of `signals`. */
  first: number
  signals: Signal[]
  /** How many signals the sender has of the other side. */
  received: number
}

/** What each side tells the other on the data channel. */
export interface MediaStatus {
  muted: boolean
  video: boolean
}

/** The answer of `GET /api/calls/ice`. */
export interface IceAnswer {
  ice_servers: RTCIceServer[]
  ice_transport_policy: RTCIceTransportPolicy
  expires_at?: number | null
}

export type CallEvent =
  // From the user.
  | { type: 'start'; id: string; peerId: string; video: boolean }
  | { type: 'answer'; id: string }
  | { type: 'hangUp' }
  | { type: 'blocked'; userIds: string[] }
  // From a node.
  | { type: 'told'; frame: CallFrame; me: string }
  | { type: 'refused'; error: Refusal }
  | { type: 'signalled'; id: string; data: unknown }
  | { type: 'welcomed' }
  // From the browser.
  | { type: 'signal'; signal: Signal }
  | { type: 'connected' | 'interrupted' | 'peerLeft' | 'failed' | 'networkChanged' | 'wake' }

export type CallAction =
  | { do: 'send'; frame: Frame }
  | { do: 'apply'; signal: Signal }
  /** `restart` restarts ICE. `release` closes the peer connection, the microphone and the camera. */
  | { do: 'connect' | 'restart' | 'release' }
