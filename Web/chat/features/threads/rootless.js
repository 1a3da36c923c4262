import { withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'

/**
 * Keeps a bar filled with the threads of a chat that have no root in it. Finding them takes a request, so that is made
 * only where a root may be missing. Returns what ends this.
 * @param {HTMLElement} bar @param {import('/client.js').Chat} chat
 */
export function followRootless(bar, chat) {
  /** @type {Set<string>} The reasons for which a node has been asked already. */
  const asked = new Set()
  /** Counts the requests, so that a late answer does not replace a newer one. */
  let requests = 0

  async function load() {
    const request = ++requests
    // After a failure, the next change of the chat asks again.
    const replies = await chat.repliesWithoutRoot().catch(() => asked.clear())
    if (!replies || (!replies.length && bar.hidden)) return
    withModule('features/threads/rootless-bar.js', (/** @type {typeof import('./rootless-bar.js')} */ { draw }) =>
      request === requests && draw(bar, replies))
  }

  /** @param {number} seq */
  const lacks = seq => !chat.messages.some(message => message.seq === seq)
  const stops = [
    chat.subscribe(({ conversation: { lastMessage, clearedTo }, timeline, hasOlder }) => {
      const root = lastMessage?.seq && lastMessage.thread
      const beginsLate = lastMessage && !hasOlder && timeline[0]?.seq !== 1
      const reason = root && lacks(root) ? `root ${root}` : beginsLate && `start ${clearedTo}`
      if (!reason || asked.has(reason) || roost.status !== 'online') return
      asked.add(reason)
      load()
    }),
    roost.on('gone', ({ conversationId, from }) => void (conversationId === chat.id && lacks(from) && load())),
  ]
  return () => {
    stops.forEach(stop => stop())
    requests++
    bar.hidden = true
  }
}
