import { roost } from '../../base/roost.js'

// Only nodes know which threads the user follows. They report a new count for a conversation shortly after each reply
// in such a thread, so replies in other threads cost no request while nothing is unread there.

/** How long a reply may take to be counted, such as while a node is being replaced. */
const PATIENCE_MS = 15_000

/** @type {Promise<import('/client.js').Threads | null> | null} One live list serves all replies that are waiting. */
let shared = null
let users = 0

/**
 * Whether a reply that has just arrived is unread in a thread that the user follows.
 * @param {import('/client.js').Message} reply
 */
export async function isUnread({ conversationId, thread, seq }) {
  const chats = roost.conversations()
  if (!await becomesTrue(chats, () => chats.get(conversationId)?.threadUnread)) return false
  /** @param {import('/client.js').FollowedThread} item */
  const isItsThread = item =>
    item.conversationId === conversationId && item.seq === thread && item.unread && item.replies.lastSeq >= Number(seq)
  users++
  const threads = await (shared ??= roost.threads({ unread: true }).catch(() => shared = null))
  const isListed = threads && await becomesTrue(threads, () => threads.items.some(isItsThread))
  if (--users === 0) {
    threads?.close()
    shared = null
  }
  return Boolean(isListed)
}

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

/**
 * Whether a condition holds now or after one of the next changes.
 * @param {import('/client.js').Live<unknown>} live @param {() => unknown} condition @returns {Promise<boolean>}
 */
function becomesTrue(live, condition) {
  if (condition()) return Promise.resolve(true)
  return new Promise(resolve => {
    /** @param {boolean} isTrue */
    const end = isTrue => {
      stop()
      clearTimeout(timer)
      resolve(isTrue)
    }
    const stop = live.on('change', () => condition() && end(true))
    const timer = setTimeout(() => end(false), PATIENCE_MS)
  })
}
