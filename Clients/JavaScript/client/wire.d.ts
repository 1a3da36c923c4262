// What travels between a client and a node (docs/client-protocol.md), and what is kept of it on this device: the same
// objects, with a few fields of our own. Times are UNIX seconds, as the nodes give them.

import type { Json } from '../client'

export interface MessageRecord {
  id: string
  conversation_id: string
  seq: number
  number?: number
  sender_id: string
  type: string
  content: Json
  sent_at: number
  reply_to?: number
  thread?: number
  also_in_main?: boolean
  replies?: RepliesRecord
  poll?: { options: string[]; multiple?: boolean; closed?: boolean; counts?: number[] }
  my_votes?: number[]
  /** Ours: which of one's own votes are in the poll's `counts`. */
  counted_votes?: number[]
  call?: import('../client').CallSummary
  preview?: PreviewRecord
  mentions?: string[]
  attachments?: AttachmentRecord[]
  edited_at?: number
  expires_at?: number
  deleted?: boolean
  /** Ours: the user has deleted it for themselves, so not even a placeholder is shown. */
  hidden?: boolean
  /** Ours: it is `hidden` only because it has expired. */
  expired?: boolean
  pinned?: boolean
  forwarded?: boolean
  silent?: boolean
  streaming?: boolean
  done?: boolean
  interrupted?: boolean
  reactions?: Record<string, number>
  my_reactions?: string[]
  /** Ours: which of one's own are in `reactions`. */
  counted?: string[]
  meta?: Record<string, Json>
  /** Ours: of each kind of change the `seq` of the newest that is in here. */
  changes?: Record<string, number>
  /** Makes this one of the conversation's events, with the fields of its `changed` frame, and not a message. */
  kind?: 'members' | 'conversation'
}

export interface RepliesRecord {
  count: number
  last_seq: number
  last_at: number
  user_ids: string[]
  /** Ours: the replies that are not in these numbers, oldest first. */
  added?: AddedReply[]
  /** Ours: a reply has gone, so a node has to be asked. */
  unsure?: boolean
}

export type AddedReply = Pick<MessageRecord, 'seq' | 'sender_id' | 'sent_at'>

export interface ThreadRecord {
  conversation_id: string
  root: Partial<MessageRecord> & { seq: number; unavailable?: boolean }
  following: boolean
  read_seq: number
  unread: number
  mentions: number
}

export interface PreviewRecord {
  url: string
  site: string
  title?: string | null
  description?: string | null
  file_id?: string | null
}

export interface AttachmentRecord {
  /** Missing until it is uploaded. */
  file_id?: string
  name: string
  type: string
  size: number
  width?: number
  height?: number
  preview?: string
  duration?: number
  waveform?: number[]
  /** Ours: the bytes, until they are uploaded. */
  blob?: Blob
}

export interface UploadTarget {
  method: string
  url: string
  headers: Record<string, string>
}

export interface UploadBody {
  body: Blob
  signal: AbortSignal
  onProgress(sentBytes: number): void
}

export interface UserRecord {
  user_id: string
  username?: string
  name?: string | null
  avatar?: string | null
  meta?: Json
  role?: string
  max_file_bytes?: number
  /** Ours: whom the token names that this was found out with. */
  sub?: string
}

export interface MemberRecord extends UserRecord {
  role: 'owner' | 'admin' | 'member'
  delivered_seq?: number
  read_seq?: number
  missed?: Missed[]
}

/** Seqs that were not sent to a member, both included. */
export interface Missed {
  from: number
  to: number
}

export interface ConversationRecord {
  id: string
  type: 'direct' | 'group' | 'channel' | 'self'
  name?: string | null
  avatar?: string | null
  description?: string | null
  ttl?: number | null
  visibility?: 'private' | 'open'
  history?: 'joined' | 'all'
  slow_seconds?: number
  silenced_until?: number | null
  /** Ours: until when slow mode takes no message of the user, in milliseconds. */
  slowed_until?: number
  created_at: string
  last_seq: number
  member_count: number
  members: MemberRecord[]
  read_seq?: number
  cleared_to?: number
  unread?: number
  mentions?: number
  thread_unread?: number
  /** Ours: the read marks of threads that no node may have yet, by root. */
  thread_marks?: Record<string, number>
  last_message?: MessageRecord | null
  /** Its place in the list. */
  active_at?: number
  /** Ours: the newest message that is known to be there still when the last one has expired. */
  outlasting?: MessageRecord | null
  /** Ours: when a node last said that something is unread. */
  counted_at?: number
  muted_until?: number | null
  archived?: boolean
  pinned?: boolean
  /** One is not a member any more. */
  left?: boolean
  /** Ours: the newest of the unread messages that this device has seen, oldest first. */
  counted?: Counted[]
  /** Ours: how far each of the others has received and read. */
  marks?: Record<string, Mark>
  /** Ours: no change up to this `seq` is missing from the messages on this device. */
  whole_to?: number
  /** Ours: name, rules and members are as they were at this `seq`. */
  described_to?: number
  /** How far the user has read, where the read mark had to stay behind. */
  seen_to?: number
  /** The answer that holds it back, until that ends. */
  held_by?: number
  /** Ours, in the store: a node has to be asked about it, even if it lists no change. */
  unsure?: boolean
  /** Ours: all from this `seq` on is stored on this device. */
  stored_from?: number
}

export interface Counted {
  seq: number
  mention?: boolean
  /** Who has mentioned the user, blocked or not. */
  by?: string
  expires_at?: number
  /** Deleted or expired, and taken out of the numbers. */
  gone?: boolean
}

export interface Refusal {
  code: string
  detail: string
}

export interface Mark {
  delivered: number
  read: number
  missed?: Missed[]
}

/** A change of a message, as `changed` tells it; one's own has no `seq` before it is accepted. */
export interface Change {
  kind: string
  conversation_id: string
  target: number
  seq?: number
  sent_at?: number
  [field: string]: any
}

/** Something that the user did, on its way to the cluster: the frame that is written, `target_id` and `place`. */
export interface Operation {
  op: 'send' | 'edit' | 'delete' | 'react' | 'pin' | 'vote' | 'close_poll'
  id: string
  conversation_id: string
  attachments?: AttachmentRecord[]
  /** The id of the message that it changes or answers, if that had no `seq` yet. */
  target_id?: string
  /** Where the reply stands that it deletes, as the `changed` frame of another device would tell it. */
  place?: Pick<MessageRecord, 'thread' | 'also_in_main'>
  [field: string]: any
}

/** Any frame of a node. Unknown ones, and unknown fields, are passed over. */
export interface Frame {
  op: string
  [field: string]: any
}
