/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {Pick<import('/client.js').Roost, 'searchPage'>} Searcher
 */

/**
 * Returns the seq of the newest message in the conversation that was sent before a time, or 0 if there is none.
 * @param {Searcher} client @param {string} conversationId @param {number} before
 */
export async function seqBefore(client, conversationId, before) {
  /** @type {string | null} */
  let cursor = null
  do {
    /** @type {import('/client.js').SearchPage} */
    const page = await client.searchPage('', { conversationId, before, cursor, limit: 1 })
    if (page.messages.length) return page.messages[0].seq ?? 0
    cursor = page.cursor
  } while (cursor)
  return 0
}

/**
 * Whether the loaded part of a chat or thread reaches across a time, so that no node has to be asked.
 * @param {Chat} chat @param {number} time
 */
export const isLoadedAt = ({ timeline, hasOlder, hasNewer }, time) =>
  (!hasOlder || timeline.some(({ seq, sentAt }) => seq && sentAt < time)) &&
  (!hasNewer || timeline.some(({ seq, sentAt }) => seq && sentAt >= time))

/**
 * Returns the first message or event from a time on, or else the last one. The search does not find events and deleted
 * messages, so any number of them may have to be loaded first.
 * @param {Chat} chat whose loaded part begins before that time @param {number} time
 */
export async function firstFrom(chat, time) {
  const find = () => chat.timeline.find(({ seq, sentAt }) => seq && sentAt >= time)
  while (!find() && chat.hasNewer) await chat.loadNewer(100)
  return find() ?? chat.timeline.findLast(({ seq }) => Boolean(seq))
}
