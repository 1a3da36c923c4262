import { withFewerMentions } from './badge.js'
import { erased, newer, without } from './copies.js'
import { uncounted } from './expiring.js'

/**
 * Copies of conversations, as nodes give them. See section 6 of docs/internals/sdk-behaviour.md.
 *
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 */

const FORMER_FIELDS =
  ['unsure', 'counted', 'counted_at', 'outlasting', 'whole_to', 'described_to', 'held_by', 'seen_to']
/** Nodes leave these out of a copy with counts while there is nothing to count. */
const SPARSE_FIELDS = ['priority_unread', 'scheduled']
/** A lean row's ticks fall back when a member is enabled. A full copy has the members' marks in their place. */
const ROW_TICKS = ['read_by_all', 'delivered_to_all']

/**
 * Returns a conversation after another copy of it has come. A copy may lack the members, and that of a conversation
 * which the user has left has only their settings.
 * @param {ConversationRecord | undefined} known @param {ConversationRecord} told @returns {ConversationRecord}
 */
export function merged(known, told) {
  const { revision = known?.revision ?? 0, members_revision: membersRevision = revision } = told
  const both = revision >= (known?.revision ?? 0) ? overlaid(known, told) : overlaid(told, known)
  // A deleted group stays in memory, so that a late answer cannot bring it back.
  if (both.deleted) return { ...both, left: true, members: [], member_count: 0, cleared_to: Number.MAX_SAFE_INTEGER }
  const hasNewerMembers = !known || (told.members && membersRevision >= (known.members_revision ?? 0))
  const { members, members_revision } = !hasNewerMembers ? known
    : isLeanRow(told) ? withMember(known, told.members[0]) : { ...told, members_revision: membersRevision }
  return { ...both, members, members_revision, cleared_to: Math.max(known?.cleared_to ?? 0, told.cleared_to ?? 0) }
}

/** @param {ConversationRecord | undefined} older @param {ConversationRecord | undefined} later */
function overlaid(older, later) {
  const replaced = later?.unread === undefined ? [] : [...SPARSE_FIELDS, ...(later.members ? ROW_TICKS : [])]
  return /** @type {ConversationRecord} */ ({ ...(older && without(older, replaced)), ...later })
}

/**
 * Whether a copy has only the user's own membership.
 * @param {ConversationRecord} told
 */
const isLeanRow = ({ name, members, member_count }) => Boolean(name) && members?.length === 1 && member_count > 1

/**
 * The other members stay until their chat is opened, so that it has names and ticks without a connection too.
 * @param {ConversationRecord | undefined} known @param {import('../base/wire').MemberRecord} own
 */
function withMember(known, own) {
  const members = (known?.members ?? []).map(each => (each.user_id === own.user_id ? own : each))
  return { members: members.includes(own) ? members : [own], members_revision: known?.members_revision ?? 0 }
}

/**
 * Returns a conversation after a new message. Only a plain one is counted here, because a node tells the rest.
 * @param {ConversationRecord} conversation @param {MessageRecord} message @param {string} me
 * @returns {ConversationRecord}
 */
export function withMessage(conversation, message, me) {
  const { seq, sent_at, sender_id, thread, call, agent, scheduled, deleted } = message
  const { last_seq, read_seq = 0, active_at = 0, unread = 0, total_unread: total, own_read: own } = conversation
  if (seq <= last_seq) return withCopy(conversation, message)
  if (thread || call || agent || scheduled || deleted) return { ...conversation, last_seq: seq }
  const more = sender_id === me ? -unread : 1
  return {
    ...conversation, last_seq: seq, last_message: message, active_at: Math.max(active_at, sent_at),
    unread: unread + more,
    ...(total !== undefined && { total_unread: total + more }),
    ...(sender_id === me && { read_seq: seq, ...withFewerMentions(conversation, 0) }),
    ...(sender_id === me && Math.max(read_seq, own?.seq ?? 0) < seq - 1 && { presumed_read: seq }),
    ...(own?.unread !== undefined && { own_read: { ...own, unread: own.unread + 1 } }),
  }
}

/**
 * Changes the last message. It returns the same object if that changes nothing.
 * @param {ConversationRecord} conversation @param {(last: MessageRecord) => MessageRecord | null} change
 * @returns {ConversationRecord}
 */
export function withLast(conversation, change) {
  const held = conversation.last_message
  const last_message = held && change(held)
  return last_message === held ? conversation : { ...conversation, last_message }
}

/**
 * Returns a conversation after a copy of one of its messages has come.
 * @param {ConversationRecord} conversation @param {MessageRecord} copy @returns {ConversationRecord}
 */
export function withCopy(conversation, copy) {
  const { own_read: own } = conversation
  const hasEnded = own?.held_by === copy.seq && !copy.streaming
  const next = hasEnded ? { ...conversation, own_read: { ...own, held_by: undefined } } : conversation
  return withLast(next, last => (last.seq === copy.seq ? newer(last, copy) : last))
}

/**
 * Returns a conversation without what has expired by `now`, or the same object if nothing has.
 * @param {ConversationRecord} conversation @param {number} now @returns {ConversationRecord}
 */
export function expired(conversation, now) {
  const ended = /** @type {const} */ (['silenced_until', 'muted_until'])
    .filter(key => (conversation[key] ?? Infinity) <= now)
  const current = ended.reduce((next, key) => ({ ...next, [key]: null }), uncounted(conversation, now))
  return withLast(current, last => erased(last, now))
}

/**
 * Returns what is left of a conversation after the cluster has gone back in time.
 * @param {ConversationRecord} known @returns {ConversationRecord}
 */
export function withoutSeqs(known) {
  const conversation = without(known, [
    'last_message', 'active_at', 'own_read', 'total_unread', 'expiring', 'deleted', 'presumed_read', ...SPARSE_FIELDS,
    ...ROW_TICKS,
  ])
  const members = (conversation.members ?? []).map(each => ({ ...each, delivered_seq: 0, read_seq: 0, missed: [] }))
  const seqs = { revision: 0, members_revision: 0, last_seq: 0, read_seq: 0, cleared_to: 0 }
  return { ...conversation, ...seqs, members, unread: 0, mentions: 0, marks: {}, thread_marks: {} }
}

/**
 * Returns a stored conversation in today's form. If an SDK before 1.3 has stored it, `read_seq` may be the user's own
 * mark. Such an SDK keeps the `revision` that a newer node gives, but has no `members_revision`.
 * @param {ConversationRecord} stored @returns {ConversationRecord}
 */
export function migrated(stored) {
  const kept = without(stored, FORMER_FIELDS)
  const { members_revision, own_read, read_seq: seq } = kept
  return members_revision === undefined && !own_read && seq ? { ...kept, own_read: { seq, seen: seq } } : kept
}

/**
 * Whether no changes reach the user, because they have left the conversation or blocked its other member.
 * @param {import('./state.js').State} state @param {string} id
 */
export function isCutOff({ conversations, blocked }, id) {
  const { left, type, members } = conversations.get(id) ?? {}
  return Boolean(left || (type === 'direct' && members?.some(({ user_id }) => blocked.has(user_id))))
}
