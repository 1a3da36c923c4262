/**
 * Counts what a conversation adds to the badge. See rule 6.10 of docs/internals/sdk-behaviour.md.
 *
 * @typedef {Partial<import('../base/wire').ConversationRecord>} ConversationRecord
 */

/**
 * Returns the fields of a conversation after the device itself has lowered its `mentions`.
 * @param {ConversationRecord} conversation @param {number} mentions
 */
export function withFewerMentions({ priority_unread: priority, mentions: before = 0, thread_unread = 0 }, mentions) {
  return { mentions, ...(priority && { priority_unread: Math.max(thread_unread, priority - before + mentions) }) }
}

/**
 * @param {ConversationRecord} conversation @param {import('../../client').NotifyLevel} level
 * @param {{ mentions: number, threadUnread: number, totalUnread: number }} shown the counts after the user's own mark
 */
export function badgeOf(conversation, level, { mentions, threadUnread, totalUnread }) {
  if (level !== 'mentions' || conversation.type === 'direct' || conversation.type === 'self') return totalUnread
  // A copy that was stored before the nodes' upgrade has no `priority_unread`.
  return Math.min(totalUnread, withFewerMentions(conversation, mentions).priority_unread ?? mentions + threadUnread)
}
