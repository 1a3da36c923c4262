// What goes into a session, and what comes out: see session.js.

import type { Status } from '../../client'
import type { Frame, Operation } from '../base/wire'

export type SessionEvent =
  | { type: 'start' }
  | { type: 'stop'; status?: 'idle' | 'connecting' }
  /** The app has gone to the background, or has come back. */
  | { type: 'suspend'; isSuspended: boolean }
  /** `wakeAt` is reached. */
  | { type: 'wake' }
  /** The network has changed, or somebody looks at the page again. */
  | { type: 'hurry' }
  /** Somebody is looking at the page. It comes each second. */
  | { type: 'look' }
  /** The device has slept, or its clock was set: only a new welcome tells the time. */
  | { type: 'redial' }
  // The answers to `authorize`.
  | { type: 'authorized' }
  | { type: 'signedOut' }
  | { type: 'failed'; retryAfter?: number }
  // Of the socket that was dialled last.
  | { type: 'received'; frame: Frame }
  | { type: 'closed'; code?: number }
  /** A tab has loaded messages or a conversation by HTTP. */
  | { type: 'loaded'; frame: Frame }
  // The answers to `dialSpare`.
  | { type: 'spareWelcomed'; frame: Frame }
  | { type: 'spareFailed' }
  /** The answer to `renew`. Null: there is no other token yet. */
  | { type: 'renewed'; token: string | null }
  /** To be written, and kept until it is answered. `isUnsent`: it is a message that no node can have yet. */
  | { type: 'perform'; operation: Operation; isUnsent?: boolean }
  | { type: 'forget'; id: string }
  /** To be written now or never. */
  | { type: 'tell'; frame: Frame }
  /** To be written in each session. */
  | { type: 'state'; key: string; frame: Frame | null }
  /** Everything of a conversation up to `seq` is safe. */
  | { type: 'stored'; conversation: string; seq: number }
  /** This `updated` frame, as it was delivered, is safe. */
  | { type: 'storedUpdate'; frame: Frame }

export type SessionAction =
  /** Find a token; `fresh`: the last one was refused. */
  | { do: 'authorize'; fresh: boolean }
  /** Find another token while the session goes on. */
  | { do: 'renew' }
  | { do: 'dial'; node: string }
  | { do: 'hangUp' }
  /** Dial a second connection beside one that has fallen silent. */
  | { do: 'dialSpare'; node: string }
  | { do: 'dropSpare' }
  /** Close the connection, and put the spare in its place. */
  | { do: 'useSpare' }
  | { do: 'write'; frame: Frame }
  | { do: 'deliver'; frame: Frame }
  /** A message or change that came before; the message may be different now. */
  | { do: 'update'; frame: Frame }
  | { do: 'status'; status: Status; retryAt?: number; limited?: boolean }
