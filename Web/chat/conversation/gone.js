/**
 * Whatever shows a message outside the list must go when the message does.
 * @typedef {import('/client.js').Message} Message
 * @typedef {Pick<Message, 'id' | 'seq' | 'expiresAt'>} Reference
 */

/**
 * Whether a message stands in the chat itself, and not only in a thread.
 * @param {Partial<Message>} message
 */
export const isInMain = ({ thread, alsoInMain }) => !thread || alsoInMain

/**
 * Whether a message has expired or was cleared.
 * @param {Pick<Message, 'seq' | 'expiresAt'>} message @param {{ clearedTo: number } | undefined} conversation
 * @param {number} now
 */
export const hasLapsed = ({ seq, expiresAt }, conversation, now) =>
  (expiresAt ?? Infinity) <= now || (seq ?? Infinity) <= (conversation?.clearedTo ?? 0)

/**
 * A message as it is now: null if it is gone, undefined if it lies outside of what is loaded.
 * @param {import('/client.js').ChatState & { rootSeq?: number }} chat @param {Reference} message @param {number} now
 */
export function lookUp({ conversation, messages, hasOlder, hasNewer, rootSeq }, message, now) {
  if (hasLapsed(message, conversation, now)) return null
  const found = messages.find(({ id }) => id === message.id)
  if (found) return found.deleted ? null : found
  if (!rootSeq && !isInMain(message)) return undefined
  const seq = message.seq ?? Infinity
  const isOlder = hasOlder && seq < (messages[0]?.seq ?? Infinity)
  const isNewer = hasNewer && seq > (messages.at(-1)?.seq ?? 0)
  return isOlder || isNewer ? undefined : null
}

/**
 * The latest form of a message, which may have been edited or sent since. If it is not loaded, it stays as it is.
 * @template {Reference} Known @param {{ messages: readonly Message[] }} chat @param {Known} message
 */
export const current = ({ messages }, message) => messages.find(({ id }) => id === message.id) ?? message

/**
 * Whether the notification of a message has no reason left to be shown.
 * @param {{ seq: number, sentAt?: number }} message @param {import('/client.js').Conversation} conversation
 */
export function isOutdated({ seq, sentAt = 0 }, { unread, mentions, muted, lastMessage, clearedTo, activeAt }) {
  // The tab that has the connection notifies before it tells the other tabs of the message.
  if (activeAt < sentAt) return false
  // The count of mentions may arrive after the notification.
  if (!(muted && !lastMessage?.mentionsMe ? mentions : unread) || seq <= clearedTo) return true
  const lastSeq = lastMessage ? lastMessage.seq ?? Infinity : 0
  return lastSeq < seq || (lastSeq === seq && Boolean(lastMessage?.deleted))
}

/**
 * Returns a text that changes when the user leaves a chat, is removed from it, or loses a part of its history.
 * @param {import('/client.js').Conversation | undefined} conversation
 */
export const accessOf = conversation =>
  JSON.stringify([conversation?.role, conversation?.clearedTo, conversation?.history])
