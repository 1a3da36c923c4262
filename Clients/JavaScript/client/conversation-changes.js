import { withChange } from './message-changes.js'

/**
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {import('./wire').MessageRecord} MessageRecord
 */

/**
 * What a node says of a conversation, put together with what is known. An answer may be older than the messages that
 * came in the meantime: then their count stands. Read marks only move forwards.
 * @param {ConversationRecord | undefined} known @param {ConversationRecord} told @returns {ConversationRecord}
 */
export function merged(known, told) {
  if (!known) return told
  const read_seq = Math.max(known.read_seq ?? 0, told.read_seq ?? 0)
  const both = { ...known, ...told, read_seq, left: told.left ?? false }
  const isOlder = told.last_seq < known.last_seq || (told.read_seq ?? 0) < (known.read_seq ?? 0)
  if (isOlder) Object.assign(both, pick(known, 'unread', 'mentions'))
  if (told.last_seq < known.last_seq) Object.assign(both, pick(known, 'last_seq', 'last_message'))
  return both
}

/** @param {any} record @param {...string} keys */
const pick = (record, ...keys) => Object.fromEntries(keys.map(key => [key, record[key]]))

/**
 * After a message, be it one's own. One that was counted already changes nothing.
 * @param {ConversationRecord} conversation @param {MessageRecord} message @param {string} me
 * @returns {ConversationRecord}
 */
export function withMessage(conversation, message, me) {
  const isNewest = message.seq > conversation.last_seq
  const isLast = message.seq === conversation.last_message?.seq
  const next = { ...conversation, last_seq: Math.max(message.seq, conversation.last_seq) }
  if (isNewest || isLast) next.last_message = message
  if (message.sender_id === me) return read(next, message.seq)
  if (!isNewest) return next
  const mentions = (next.mentions ?? 0) + Number(isMentioned(message, me))
  return { ...next, unread: (next.unread ?? 0) + 1, mentions }
}

/** @param {MessageRecord} message @param {string} me */
export const isMentioned = ({ mentions = [] }, me) => mentions.includes(me) || mentions.includes('all')

/**
 * After one has read up to `seq`, here or elsewhere. Without a count of what comes after it there can't be more than
 * fit behind it.
 * @param {ConversationRecord} conversation @param {number} seq @param {number} [counted] @returns {ConversationRecord}
 */
export function read(conversation, seq, counted) {
  if (seq <= (conversation.read_seq ?? 0)) return conversation
  const last = conversation.last_message?.seq ?? 0
  const unread = counted ?? Math.min(conversation.unread ?? 0, Math.max(0, last - seq))
  return { ...conversation, read_seq: seq, unread, mentions: unread ? conversation.mentions : 0 }
}

/**
 * @param {ConversationRecord} conversation @param {import('./wire').Change} change @param {string} me
 * @returns {ConversationRecord}
 */
export function changed(conversation, change, me) {
  const next = { ...conversation, last_seq: Math.max(conversation.last_seq, change.seq ?? 0) }
  // An answer with this `last_seq` or a higher one includes the change already.
  const isNews = next.last_seq > conversation.last_seq
  if (change.kind === 'members') return isNews ? withMembers(next, change, me) : next
  if (change.kind === 'conversation') return isNews ? { ...next, name: change.name, avatar: change.avatar } : next
  const last = next.last_message
  return last && last.seq === change.target ? { ...next, last_message: withChange(last, change, me) } : next
}

/**
 * @param {ConversationRecord} conversation @param {import('./wire').Change} change @param {string} me
 * @returns {ConversationRecord}
 */
function withMembers(conversation, { added, removed, roles }, me) {
  const staying = conversation.members.filter(({ user_id }) => !removed.includes(user_id) && !added.includes(user_id))
  const joining = added.map((/** @type {string} */ user_id) => ({ user_id, role: 'member' }))
  return {
    ...conversation,
    members: [...staying, ...joining].map(member => ({ ...member, role: roles[member.user_id] ?? member.role })),
    member_count: conversation.member_count + added.length - removed.length,
    left: removed.includes(me),
  }
}

/**
 * What one has read on another device comes in this way too.
 * @param {ConversationRecord} conversation @param {{ user_id: string, delivered?: number, read?: number }[]} marks
 * @param {string} me @returns {ConversationRecord}
 */
export function withMarks(conversation, marks, me) {
  const known = { ...conversation.marks }
  for (const { user_id, delivered = 0, read = 0 } of marks) {
    const before = known[user_id] ?? { delivered: 0, read: 0 }
    known[user_id] = { delivered: Math.max(before.delivered, delivered, read), read: Math.max(before.read, read) }
  }
  return read({ ...conversation, marks: known }, known[me]?.read ?? 0)
}

/**
 * How far all others have received and read. Nobody knows it of more than 100 members.
 * @param {ConversationRecord} conversation @param {string} me @returns {import('./wire').Mark}
 */
export function commonMark({ members, member_count, marks = {} }, me) {
  const others = members.filter(({ user_id }) => user_id !== me)
  if (member_count > 100 || others.length === 0) return { delivered: 0, read: 0 }
  const of = others.map(member => markOf(member, marks))
  return { delivered: Math.min(...of.map(mark => mark.delivered)), read: Math.min(...of.map(mark => mark.read)) }
}

/**
 * @param {import('./wire').MemberRecord} member @param {Record<string, import('./wire').Mark>} marks those told since
 * @returns {import('./wire').Mark}
 */
export function markOf({ user_id, delivered_seq = 0, read_seq = 0 }, marks) {
  const { delivered = 0, read = 0 } = marks[user_id] ?? {}
  return { delivered: Math.max(delivered, delivered_seq, read, read_seq), read: Math.max(read, read_seq) }
}
