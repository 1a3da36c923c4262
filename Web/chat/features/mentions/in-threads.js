/** @typedef {import('/client.js').Message} Message */

/**
 * Picks the unread replies from a list of mentions. A thread tells only how many of its mentions are unread, and those
 * are its newest.
 * @param {Message[]} messages the newest first @param {import('/client.js').FollowedThread[]} threads
 */
export const unreadReplies = (messages, threads) => new Set(threads.flatMap(({ conversationId, seq, mentions }) =>
  messages.filter(message => message.conversationId === conversationId && message.thread === seq).slice(0, mentions)))
