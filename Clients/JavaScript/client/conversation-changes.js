import { corrected, erased, hasExpired, isShown, withChange } from './message-changes.js'
import { count, countAfter, isBehind, isOlder, uncount, withMention } from './unread.js'

/**
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {import('./wire').MessageRecord} MessageRecord
 */

const RULES = ['ttl', 'visibility', 'history', 'slow_seconds']
/** These fields are known as of the seq in `described_to`. */
const DESCRIPTION = ['name', 'avatar', ...RULES, 'members', 'member_count', 'left']
/** No seq says how old these fields are. */
const SETTINGS = ['muted_until', 'archived', 'pinned', 'silenced_until', 'thread_unread', 'description']

/**
 * What a node says of a conversation, put together with what is known. An answer may be older than the messages and
 * changes that came in the meantime: then these stand. Read marks and `cleared_to` only move forwards.
 * @param {ConversationRecord | undefined} known @param {ConversationRecord} told @param {number} [now]
 * @returns {ConversationRecord}
 */
export function merged(known, told, now) {
  const taken = told.unread && now ? { counted_at: now } : {}
  if (!known) return { ...taken, ...told }
  const before = read(cleared(known, told.cleared_to), told.read_seq ?? 0)
  const both = { ...before, ...told, ...pick(before, 'read_seq', 'cleared_to'), left: told.left ?? false }
  if (told.last_seq < (known.described_to ?? 0)) Object.assign(both, pick(before, ...DESCRIPTION))
  else if (told.type) both.described_to = told.described_to ?? told.last_seq
  if (known.active_at) both.active_at = Math.max(known.active_at, told.active_at ?? 0)
  if (isBehind(known, told)) {
    Object.assign(both, pick(before, 'last_message'), { last_seq: Math.max(told.last_seq, known.last_seq) })
  }
  const next = withOutlasting(both, before.last_message)
  if (isOlder(known, told)) return { ...next, ...pick(before, 'unread', 'mentions') }
  // The node may have counted what has just expired here.
  const counted = next.counted && { counted: next.counted.filter(({ gone }) => !gone && told.unread !== 0) }
  return { ...next, ...taken, ...counted }
}

/**
 * An answer that a frame or the user has overtaken, with the settings that are known here in place of its own. The
 * same object if they agree; otherwise a node has to be asked again.
 * @param {ConversationRecord} known @param {ConversationRecord} told @returns {ConversationRecord}
 */
export function overtaken(known, told) {
  /** @type {any[]} */
  const [ours, theirs] = [known, told]
  const keys = [...SETTINGS.filter(key => key in told), ...(told.type ? [] : ['left'])]
  const differing = keys.filter(key => (ours[key] || null) !== (theirs[key] || null))
  return differing.length ? { ...told, ...Object.fromEntries(differing.map(key => [key, ours[key]])) } : told
}

/**
 * Keeps the newest message that will still be there when the last one has expired, so that the list can show it even
 * without a connection.
 * @param {ConversationRecord} conversation @param {MessageRecord | null | undefined} candidate
 * @returns {ConversationRecord}
 */
function withOutlasting({ outlasting: kept, ...conversation }, candidate) {
  const last = conversation.last_message
  const end = (/** @type {MessageRecord} */ message) => (message.hidden ? 0 : message.expires_at ?? Infinity)
  const [outlasting] = [candidate, kept].flatMap(each => each ?? [])
    .filter(each => last && isShown(each) && each.seq < last.seq && end(each) > end(last))
    .sort((a, b) => b.seq - a.seq)
  return outlasting ? { ...conversation, outlasting } : conversation
}

/**
 * Changes the copies of messages that the conversation holds. The same object if that changes nothing.
 * @param {ConversationRecord} conversation @param {(message: MessageRecord) => MessageRecord | null} change
 * @returns {ConversationRecord}
 */
function withCopies(conversation, change) {
  return /** @type {const} */ (['last_message', 'outlasting']).reduce((next, key) => {
    const held = next[key]
    const message = held && change(held)
    return message === held ? next : { ...next, [key]: message }
  }, conversation)
}

/**
 * What is left of a conversation after the cluster has gone back in time.
 * @param {ConversationRecord} conversation @returns {ConversationRecord}
 */
export function withoutSeqs({ last_message, outlasting, active_at, ...conversation }) {
  const members = (conversation.members ?? []).map(each => ({ ...each, delivered_seq: 0, read_seq: 0, missed: [] }))
  const seqs = { last_seq: 0, read_seq: 0, cleared_to: 0, whole_to: 0, described_to: 0, held_by: 0, seen_to: 0 }
  return { ...conversation, ...seqs, members, unread: 0, mentions: 0, counted: [], marks: {}, thread_marks: {} }
}

/** @param {any} record @param {...string} keys */
const pick = (record, ...keys) => Object.fromEntries(keys.filter(key => key in record).map(key => [key, record[key]]))

/**
 * After a message or a change has taken this `seq`.
 * @param {ConversationRecord} conversation @returns {ConversationRecord}
 */
function reached(conversation, seq = 0) {
  const { last_seq, whole_to = 0, described_to = last_seq } = conversation
  const whole = seq === whole_to + 1 ? seq : whole_to
  return { ...conversation, last_seq: Math.max(last_seq, seq), whole_to: whole, described_to }
}

/**
 * After a message, be it one's own. One that was counted already changes nothing.
 * @param {ConversationRecord} conversation @param {MessageRecord} message @param {string} me
 * @param {Set<string>} [blocked] @returns {ConversationRecord}
 */
export function withMessage(conversation, message, me, blocked) {
  const isNewest = message.seq > conversation.last_seq
  const isLast = message.seq === conversation.last_message?.seq
  let next = reached(conversation, message.seq)
  next.active_at = Math.max(next.active_at ?? 0, message.sent_at)
  if (message.seq <= (next.cleared_to ?? 0)) return next
  if (isNewest || (isLast && !next.last_message?.deleted)) next.last_message = message
  next = withOutlasting(next, isNewest ? conversation.last_message : message)
  if (message.sender_id === me) return message.thread || message.call ? next : read(next, message.seq)
  if (message.deleted) return uncount(next, ({ seq }) => seq === message.seq)
  return count(next, message, me, isNewest, blocked)
}

/**
 * After history has given these messages, which a node has counted already.
 * @param {ConversationRecord} conversation @param {MessageRecord[]} page @param {string} me
 * @param {Set<string>} [blocked] @returns {ConversationRecord}
 */
export function withPage(conversation, page, me, blocked) {
  return page.filter(({ seq }) => seq <= conversation.last_seq).reduce((known, message) => {
    const next = withCopies(known, held => (held.seq === message.seq ? corrected(held, message) : held))
    const mayOutlast = next.last_message?.expires_at && message.seq > (next.outlasting?.seq ?? 0)
    return count(mayOutlast ? withOutlasting(next, message) : next, message, me, false, blocked)
  }, conversation)
}

/**
 * After one has read up to `seq`, here or elsewhere.
 * @param {ConversationRecord} conversation @param {number} seq @param {number} [left] how many come after it
 * @returns {ConversationRecord}
 */
export function read(conversation, seq, left) {
  return seq <= (conversation.read_seq ?? 0) ? conversation : { ...countAfter(conversation, seq, left), read_seq: seq }
}

/**
 * After one has cleared it up to `seq`, here or elsewhere.
 * @param {ConversationRecord} conversation @returns {ConversationRecord}
 */
export function cleared(conversation, seq = 0) {
  if (seq <= (conversation.cleared_to ?? 0)) return conversation
  return { ...without(countAfter(conversation, seq), 0, seq), cleared_to: seq }
}

/**
 * After messages have gone without a placeholder.
 * @param {ConversationRecord} conversation @param {number} from @param {number} to @returns {ConversationRecord}
 */
export function without(conversation, from, to) {
  const isGone = (/** @type {{ seq: number }} */ { seq }) => from <= seq && seq <= to
  return withCopies(uncount(conversation, isGone), message => (isGone(message) ? null : message))
}

/**
 * Without what has expired by `now`; the same object if nothing has.
 * @param {ConversationRecord} conversation @param {number} now @returns {ConversationRecord}
 */
export function expired(conversation, now) {
  const isLifted = (conversation.silenced_until ?? Infinity) <= now
  const next = uncount(isLifted ? { ...conversation, silenced_until: null } : conversation, at => hasExpired(at, now))
  return withCopies(next, message => erased(message, now))
}

/**
 * @param {ConversationRecord} conversation @param {import('./wire').Change} change @param {string} me
 * @param {Set<string>} [blocked] @returns {ConversationRecord}
 */
export function changed(conversation, change, me, blocked) {
  const { kind, target, mentions } = change
  const next = withCopies(reached(conversation, change.seq), held =>
    (held.seq === target ? withChange(held, change, me) : held))
  if (next.slowed_until && mayEndSlowMode(change)) next.slowed_until = 0
  if (kind === 'members' || kind === 'conversation') return described(next, change, me)
  // An answer with this `last_seq` or a higher one includes the change already.
  const isNews = next.last_seq > conversation.last_seq
  if (kind === 'edit' && target === next.held_by) next.held_by = 0
  if (kind === 'delete') return uncount(next, ({ seq }) => seq === target, isNews)
  return kind === 'edit' && mentions ? withMention(next, change, me, isNews, blocked) : next
}

/**
 * After a change of name, rules or members. `last_seq` cannot say whether it is new, because the acceptance of one's
 * own message may overtake it.
 * @param {ConversationRecord} conversation @param {import('./wire').Change} change @param {string} me
 * @returns {ConversationRecord}
 */
function described(conversation, change, me) {
  const { kind, name, avatar, seq = 0 } = change
  if (seq <= (conversation.described_to ?? 0)) return conversation
  const next = { ...conversation, described_to: seq }
  return kind === 'members' ? withMembers(next, change, me) : { ...next, name, avatar, ...pick(change, ...RULES) }
}

/**
 * @param {ConversationRecord} conversation @param {import('./wire').Change} change @param {string} me
 * @returns {ConversationRecord}
 */
function withMembers(conversation, { added, removed, roles, seq = 1 }, me) {
  const staying = conversation.members.filter(({ user_id }) => !removed.includes(user_id) && !added.includes(user_id))
  // The conversation that follows this change has the exact seqs of somebody who was a member before.
  const missed = [{ from: 1, to: seq - 1 }]
  const joining = added.map((/** @type {string} */ user_id) => ({ user_id, role: 'member', missed }))
  return {
    ...conversation,
    members: [...staying, ...joining].map(member => ({ ...member, role: roles[member.user_id] ?? member.role })),
    member_count: conversation.member_count + added.length - removed.length,
    left: conversation.left ? !added.includes(me) : removed.includes(me),
  }
}

/**
 * Whether a message that waits for slow mode is worth another try after this change: owner and admins are exempt.
 * @param {Record<string, any>} frame
 */
export const mayEndSlowMode = ({ changed, roles }) =>
  changed?.includes('slow_seconds') || Object.keys(roles ?? {}).length > 0

/**
 * Whether the user may read what was sent while they were not a member.
 * @param {ConversationRecord} conversation
 */
export const readsAll = ({ history, left }) => history === 'all' && !left

/**
 * Whether no changes reach the user, because they have left the conversation or blocked its other member.
 * @param {import('./state.js').State} state @param {string} id
 */
export function isCutOff({ conversations, blocked }, id) {
  const { left, type, members } = conversations.get(id) ?? {}
  return Boolean(left || (type === 'direct' && members?.some(({ user_id }) => blocked.has(user_id))))
}

/**
 * Whether this frame lets the user see what was sent or changed while they were away, which no session brings.
 * @param {Record<string, any>} frame @param {string} me
 */
export const opensPast = ({ added }, me) => added?.includes(me)
