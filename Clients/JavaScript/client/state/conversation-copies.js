import { withFewerMentions } from './badge.js'
import { erased, newer, without } from './copies.js'
import { uncounted } from './expiring.js'

/**
 * Copies of conversations, as nodes give them. See section 6 of docs/internals/sdk-behaviour.md.
 *
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 */

/** Earlier SDKs have stored these fields, which are no longer used. */
const FORMER_FIELDS =
  ['unsure', 'counted', 'counted_at', 'outlasting', 'whole_to', 'described_to', 'held_by', 'seen_to']
/** Nodes leave these out of a copy with counts while there is nothing to count. */
const SPARSE_FIELDS = ['priority_unread', 'scheduled']
/** Nodes leave these out of a copy with rules unless they are true. */
const SPARSE_RULES = ['closed', 'group_chat']
/** Nodes leave these out of a copy with the user's settings unless they are set. */
const SPARSE_SETTINGS = ['unread_from']
/** A lean row's ticks fall back when a member is enabled. A full copy has the members' marks in their place. */
const ROW_TICKS = ['read_by_all', 'delivered_to_all']
/** The settings that end by themselves at the time that they hold. */
const TIMED_SETTINGS = /** @type {const} */ (['silenced_until', 'muted_until'])

/**
 * Returns a conversation after another copy of it has come. A copy may lack the members, and that of a conversation
 * which the user has left has only their settings.
 * @param {ConversationRecord | undefined} known @param {ConversationRecord} told @returns {ConversationRecord}
 */
export function merged(known, told) {
  const knownRevision = known?.revision ?? 0
  // Of two copies with the same revision the later one wins, and so does a copy without a revision.
  const { revision = knownRevision } = told
  const both = revision >= knownRevision ? overlaid(known, told) : overlaid(told, known)
  if (both.deleted) return asDeletedGroup(both)
  const { members, members_revision } = mergedMembers(known, told, revision)
  const cleared_to = Math.max(known?.cleared_to ?? 0, told.cleared_to ?? 0)
  return { ...both, members, members_revision, cleared_to }
}

/**
 * Returns the later copy, completed by those fields of the older one that are still valid.
 * @param {ConversationRecord | undefined} older @param {ConversationRecord | undefined} later
 */
function overlaid(older, later) {
  const stillValid = older && without(older, fieldsResetBy(later))
  return /** @type {ConversationRecord} */ ({ ...stillValid, ...later })
}

/**
 * Returns the fields whose earlier values a copy ends, even if it lacks them (rules 6.9 and 6.11).
 * @param {ConversationRecord | undefined} copy
 */
function fieldsResetBy(copy) {
  const rules = [...copy?.visibility ? SPARSE_RULES : [], ...copy?.pinned === undefined ? [] : SPARSE_SETTINGS]
  const hasCounts = copy?.unread !== undefined
  return hasCounts ? [...rules, ...SPARSE_FIELDS, ...copy.members ? ROW_TICKS : []] : rules
}

/**
 * A deleted group stays in memory, without members and messages, so that a late response cannot bring it back.
 * @param {ConversationRecord} group @returns {ConversationRecord}
 */
const asDeletedGroup = group =>
  ({ ...group, left: true, members: [], member_count: 0, cleared_to: Number.MAX_SAFE_INTEGER })

/**
 * Chooses the members. They have a revision of their own, because not every copy has them (rules 6.3 and 6.9).
 * @param {ConversationRecord | undefined} known @param {ConversationRecord} told
 * @param {number} revision the revision that `told` counts as
 * @returns {Pick<ConversationRecord, 'members' | 'members_revision'>}
 */
function mergedMembers(known, told, revision) {
  const { members, members_revision = revision } = told
  const hasCurrentMembers = members && members_revision >= (known?.members_revision ?? 0)
  if (known && !hasCurrentMembers) return known
  return isLeanRow(told) ? withOwnMembership(known, members[0]) : { members, members_revision }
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
function withOwnMembership(known, own) {
  const members = (known?.members ?? []).map(each => (each.user_id === own.user_id ? own : each))
  return { members: members.includes(own) ? members : [own], members_revision: known?.members_revision ?? 0 }
}

/**
 * Returns a conversation after a new message (rule 6.2).
 * @param {ConversationRecord} conversation @param {MessageRecord} message @param {string} me
 * @returns {ConversationRecord}
 */
export function withMessage(conversation, message, me) {
  const { last_seq, active_at = 0 } = conversation
  const { seq, sent_at, sender_id } = message
  if (seq <= last_seq) return withCopy(conversation, message)
  if (!isPlain(message)) return { ...conversation, last_seq: seq }
  const next = { ...conversation, last_seq: seq, last_message: message, active_at: Math.max(active_at, sent_at) }
  const counted = sender_id === me ? readByOwnMessage(next, seq) : withMoreUnread(next, 1)
  return withOneMoreAfterOwnMark(counted)
}

/**
 * Whether the device counts a message by itself. For all other messages, a node sends the counts.
 * @param {MessageRecord} message
 */
const isPlain = ({ thread, call, agent, scheduled, deleted }) => !(thread || call || agent || scheduled || deleted)

/**
 * Adds to `unread`, and to `total_unread` if a node has sent that. The difference may be negative.
 * @param {ConversationRecord} conversation @param {number} difference @returns {ConversationRecord}
 */
function withMoreUnread(conversation, difference) {
  const { unread = 0, total_unread } = conversation
  const next = { ...conversation, unread: unread + difference }
  if (total_unread !== undefined) next.total_unread = total_unread + difference
  return next
}

/**
 * The user's own message marks the main line as read. If it passes messages that the user has not read, the mark is
 * only presumed, because a node may leave those unread (rule 6.4).
 * @param {ConversationRecord} conversation @param {number} seq @returns {ConversationRecord}
 */
function readByOwnMessage(conversation, seq) {
  const { unread = 0, read_seq = 0, own_read } = conversation
  const next = { ...withMoreUnread(conversation, -unread), read_seq: seq, ...withFewerMentions(conversation, 0) }
  const passesUnreadMessages = Math.max(read_seq, own_read?.seq ?? 0) < seq - 1
  return passesUnreadMessages ? { ...next, presumed_read: seq } : next
}

/**
 * Raises the number of messages that come after the user's own read mark, if that number is known (rule 6.4).
 * @param {ConversationRecord} conversation @returns {ConversationRecord}
 */
function withOneMoreAfterOwnMark(conversation) {
  const { own_read: mark } = conversation
  if (mark?.unread === undefined) return conversation
  return { ...conversation, own_read: { ...mark, unread: mark.unread + 1 } }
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
  return withLast(withMarkReleasedBy(conversation, copy), last => (last.seq === copy.seq ? newer(last, copy) : last))
}

/**
 * A streamed message holds the user's own read mark back until a copy shows that it has ended.
 * @param {ConversationRecord} conversation @param {MessageRecord} copy @returns {ConversationRecord}
 */
function withMarkReleasedBy(conversation, copy) {
  const { own_read: mark } = conversation
  const hasEnded = mark?.held_by === copy.seq && !copy.streaming
  return hasEnded ? { ...conversation, own_read: { ...mark, held_by: undefined } } : conversation
}

/**
 * Returns a conversation without what has expired by `now`, or the same object if nothing has.
 * @param {ConversationRecord} conversation @param {number} now @returns {ConversationRecord}
 */
export function expired(conversation, now) {
  let current = uncounted(conversation, now)
  for (const setting of TIMED_SETTINGS) {
    const hasEnded = (conversation[setting] ?? Infinity) <= now
    if (hasEnded) current = { ...current, [setting]: null }
  }
  return withLast(current, last => erased(last, now))
}

/**
 * Returns what is left of a conversation after the cluster has gone back in time.
 * @param {ConversationRecord} known @returns {ConversationRecord}
 */
export function withoutSeqs(known) {
  const conversation = without(known, [
    'last_message', 'active_at', 'own_read', 'total_unread', 'expiring', 'deleted', 'presumed_read', 'reaction',
    ...SPARSE_FIELDS, ...SPARSE_SETTINGS, ...ROW_TICKS,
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
  const mayBeOwnMark = members_revision === undefined && !own_read
  return mayBeOwnMark && seq ? { ...kept, own_read: { seq, seen: seq } } : kept
}

/**
 * Whether no changes reach the user, because they have left the conversation or blocked its other member.
 * @param {import('./state.js').State} state @param {string} id
 */
export function isCutOff({ conversations, blocked }, id) {
  const { left, type, members } = conversations.get(id) ?? {}
  const isPeerBlocked = type === 'direct' && members?.some(({ user_id }) => blocked.has(user_id))
  return Boolean(left || isPeerBlocked)
}
