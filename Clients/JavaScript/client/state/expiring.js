import { withFewerMentions } from './badge.js'

/**
 * Without a connection, no node tells that an unread message has expired. So a conversation lists the unread messages
 * that the device knows to expire, and lowers its counts by itself.
 *
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 */

/** The most messages that a conversation lists. Further ones stay counted until a node corrects that. */
const MAX_EXPIRING = 256

/**
 * Returns a conversation after any copy of one of its messages has come.
 * @param {ConversationRecord} conversation @param {import('../base/wire').MessageRecord} copy @param {string} me
 * @returns {ConversationRecord}
 */
export function watching(conversation, copy, me) {
  const { expiring = [], read_seq = 0, last_seq } = conversation
  const { seq, expires_at: at, sender_id, mentions = [], thread, call, deleted, hidden } = copy
  const isUnread = !(thread || call || deleted || hidden) && sender_id !== me && seq > read_seq && seq <= last_seq
  const others = expiring.filter(each => each.seq !== seq && each.seq > read_seq)
  if (!at || !isUnread) return others.length < expiring.length ? { ...conversation, expiring: others } : conversation
  const entry = { seq, at, mentions_me: mentions.some(user => user === me || user === 'all') }
  return { ...conversation, expiring: [...others, entry].slice(0, MAX_EXPIRING) }
}

/**
 * Returns a conversation whose counts lack what has expired by `now`, or the same object if nothing has.
 * @param {ConversationRecord} conversation @param {number} now @returns {ConversationRecord}
 */
export function uncounted(conversation, now) {
  const { expiring = [], read_seq = 0, cleared_to = 0, unread = 0, mentions = 0, total_unread, own_read } = conversation
  if (expiring.every(({ at }) => at > now)) return conversation
  const gone = expiring.filter(({ at, seq }) => at <= now && seq > Math.max(read_seq, cleared_to)).slice(0, unread)
  const unseen = gone.filter(({ seq }) => seq > (own_read?.seen ?? 0)).length
  return {
    ...conversation,
    expiring: expiring.filter(({ at }) => at > now),
    unread: unread - gone.length,
    ...withFewerMentions(conversation, Math.max(0, mentions - gone.filter(({ mentions_me }) => mentions_me).length)),
    ...(total_unread && { total_unread: total_unread - gone.length }),
    ...(own_read?.unread && { own_read: { ...own_read, unread: Math.max(0, own_read.unread - unseen) } }),
  }
}
