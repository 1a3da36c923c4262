import { roost } from '../roost.js'

/**
 * Asks a node which threads have unread replies, and gives a test for a thread being read. If the answer may lack some,
 * only threads of conversations without unread replies pass it.
 * @returns {Promise<(conversationId: string, rootSeq: number) => boolean>}
 */
export async function whichAreRead() {
  const threads = await roost.threads({ unread: true })
  const { items, hasMore, incomplete } = threads
  threads.close()
  return (id, rootSeq) => !items.some(({ conversationId, seq }) => conversationId === id && seq === rootSeq) &&
    (!(hasMore || incomplete) || roost.conversations().get(id)?.threadUnread === 0)
}
