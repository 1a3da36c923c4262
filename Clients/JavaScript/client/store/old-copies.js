/** Each time that a store is full, at least this share of its messages makes room. */
const SHARE = 1 / 4

/** @param {string} key The key of a stored message or conversation. */
export const conversationOf = key => key.split('/')[0]

/**
 * Chooses what a full store gives up. A node can send all of it again.
 *
 * Messages go first: all of a conversation together, beginning with the one that has been quiet for longest. If no
 * message is left, the oldest entries of the list go, except those that an unsent operation belongs to.
 * @param {Map<string, any>[]} tables The records of three tables, by their keys.
 * @returns {{ table: string, keys: string[] }} The keys are in ascending order.
 */
export function oldCopies([messages, conversations, outbox]) {
  const hasMessages = messages.size > 0
  const table = hasMessages ? 'messages' : 'conversations'
  const timeField = hasMessages ? 'sent_at' : 'active_at'
  const inUse = new Set([...outbox.values()].map(({ operation }) => operation?.conversation_id))
  const records = hasMessages ? messages : new Map([...conversations].filter(([id]) => !inUse.has(id)))
  const keys = [...records.keys()].sort()
  // A conversation's last key is that of its newest message, so its time stays in the map.
  const activeAt = new Map(keys.map(key => [conversationOf(key), records.get(key)[timeField]]))
  const owners = keys.map(conversationOf).sort((a, b) => (activeAt.get(a) ?? 0) - (activeAt.get(b) ?? 0))
  const chosen = new Set(owners.slice(0, Math.ceil(keys.length * SHARE)))
  return { table, keys: keys.filter(key => chosen.has(conversationOf(key))) }
}
