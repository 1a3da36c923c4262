// What travels between a client and a node (docs/reference/client-protocol.md), and what is kept of it on this device:
// the same objects, with a few fields of our own. Times are UNIX seconds, as the nodes give them.

import type { Json, NotifyLevel } from '../../client'

export interface MessageRecord {
  id: string
  conversation_id: string
  seq: number
  revision?: number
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
  call?: import('../../client').CallSummary
  preview?: PreviewRecord
  buttons?: import('../../client').NewButtons & { pressed?: { button: string; user_id: string } }
  agent?: string
  mentions?: string[]
  attachments?: AttachmentRecord[]
  edited_at?: number
  expires_at?: number
  deleted?: boolean
  /** The user has deleted it for themselves, so not even a placeholder is shown. */
  hidden?: boolean
  /** The `seq` of an accepted change of the user's, which this copy shows although its `revision` is lower. */
  accepted_seq?: number
  pinned?: boolean
  forwarded?: boolean
  silent?: boolean
  scheduled?: boolean
  streaming?: boolean
  done?: boolean
  interrupted?: boolean
  reactions?: Record<string, number>
  my_reactions?: string[]
  meta?: Record<string, Json>
  /** Makes this one of the conversation's events, with the fields of its `changed` frame, and not a message. */
  kind?: 'members' | 'conversation'
}

export interface ScheduledRecord {
  id: string
  conversation_id: string
  at: number
  state: 'waiting' | 'failed'
  error?: Refusal | null
  /** The fields of a send. */
  message: Record<string, any>
}

export interface RepliesRecord {
  count: number
  last_seq: number
  last_at: number
  user_ids: string[]
}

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
  /** Ours: it is uploaded with its location. */
  original?: boolean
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
  revision?: number
  role?: string
  max_file_bytes?: number
  group_call_url?: string | null
  notify?: NotifyLevel
  has_password?: boolean
  totp?: boolean
  recovery_codes_left?: number
  reset_link?: ResetLinkRecord | null
  reset_links?: ResetLinkRecord[] | null
  /** Ours: whom the token names that this was found out with. */
  sub?: string
}

export interface ResetLinkRecord {
  created_at: number
  creator_id: string | null
  used: boolean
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
  revision?: number
  /** Ours: the revision of the last copy that had `members`. */
  members_revision?: number
  /** In a lean row: the seq of the user's last message, if all other members have read it, or have received it. */
  read_by_all?: number
  delivered_to_all?: number
  /** Ours: it changes with each `reload`. */
  epoch?: string
  type: 'direct' | 'group' | 'channel' | 'self'
  name?: string | null
  avatar?: string | null
  description?: string | null
  ttl?: number | null
  visibility?: 'private' | 'open'
  history?: 'joined' | 'all'
  slow_seconds?: number
  members_add?: boolean
  closed?: boolean
  group_chat?: boolean
  silenced_until?: number | null
  /** Ours: until when slow mode takes no message of the user, in milliseconds. */
  slowed_until?: number
  created_at: string
  last_seq: number
  member_count: number
  members: MemberRecord[]
  read_seq?: number
  cleared_to?: number
  unread_from?: number | null
  /** Ours: the latest reaction of somebody else to a message of the user's, with the `seq` of that change. */
  reaction?: { seq: number; target: number; user_id: string; emoji: string }
  unread?: number
  mentions?: number
  thread_unread?: number
  thread_mentions?: number
  total_unread?: number
  priority_unread?: number
  notify?: NotifyLevel | null
  scheduled?: { waiting: number; failed: number; changed_at: number }
  own_read?: OwnRead
  /** Ours: the `read_seq` that the user's own message has set while earlier ones were unread. A node may not agree. */
  presumed_read?: number
  /** Ours: the read marks of threads that no node may have yet, by root. */
  thread_marks?: Record<string, number>
  last_message?: MessageRecord | null
  /** Its place in the list. */
  active_at?: number
  /** The device adds this: the unread messages that it knows to expire. */
  expiring?: { seq: number; at: number; mentions_me: boolean }[]
  muted_until?: number | null
  archived?: boolean
  pinned?: boolean
  /** One is not a member any more. */
  left?: boolean
  /** The group was deleted. Such a record is never stored. */
  deleted?: boolean
  /** Ours: how far each of the others has received and read. */
  marks?: Record<string, Mark>
}

/** What the user has read on this device. */
export interface OwnRead {
  /** The mark that nodes are told. */
  seq: number
  /** How far the user has really read. */
  seen: number
  /** How many messages come after that, if it is known. */
  unread?: number
  /** The answer that holds the mark back, until it ends. */
  held_by?: number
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

/** A change of a message, as `changed` tells it. */
export interface Change {
  kind: string
  conversation_id: string
  target: number
  seq?: number
  sent_at?: number
  [field: string]: any
}

/** Something that the user did, on its way to the cluster: the frame that is written, and `target_id`. */
export interface Operation {
  op: 'send' | 'edit' | 'delete' | 'react' | 'pin' | 'vote' | 'close_poll' | 'press'
  id: string
  conversation_id: string
  attachments?: AttachmentRecord[]
  /** The id of the message that it changes or answers, if that had no `seq` yet. */
  target_id?: string
  [field: string]: any
}

/** Any frame of a node. Unknown ones, and unknown fields, are passed over. */
export interface Frame {
  op: string
  [field: string]: any
}
