/**
 * One page of the messages that match, newest first. It may be empty and still have a cursor.
 * @param {import('./core.js').Core} core @param {string} text @param {import('../client').SearchOptions} options
 * @returns {Promise<import('../client').SearchPage>}
 */
export async function searchPage(core, text, { conversationId, limit = 20, cursor, partial }) {
  /**
   * @type {{
   *   messages: (import('./wire').MessageRecord & { excerpt?: string[] })[], next_cursor: string | null,
   *   incomplete?: true,
   * }}
   */
  const page = await core.http.get('/search', {
    q: text, conversation_id: conversationId, limit, cursor, partial: partial ? 'true' : 'false',
  })
  const ids = new Set(page.messages.map(message => message.conversation_id))
  await Promise.all([...ids].map(id => core.catalog.know(id)))
  const messages = page.messages.flatMap(({ excerpt, ...found }) => core.state.upToDate([found])
    .filter(message => !message.deleted && core.views.isThere(message))
    // An edit may have overtaken the answer.
    .map(message => ({ ...core.views.message(message), ...(message.content === found.content && { excerpt }) })))
  return { messages, cursor: page.next_cursor ?? null, incomplete: page.incomplete }
}

/**
 * As many pages as it takes to find `limit` messages.
 * @param {import('./core.js').Core} core @param {string} text @param {import('../client').SearchOptions} options
 */
export async function search(core, text, { conversationId, limit = 20 }) {
  /** @type {import('../client').SearchPage} */
  let page = { messages: [], cursor: null }
  const found = []
  do {
    page = await searchPage(core, text, { conversationId, limit, cursor: page.cursor })
    found.push(...page.messages)
  } while (page.cursor && found.length < limit)
  return found
}
