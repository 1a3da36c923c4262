/**
 * One page of the messages that match, newest first. It may be empty and still have a cursor.
 * @param {import('./core.js').Core} core @param {string} text @param {import('../client').SearchOptions} options
 * @returns {Promise<import('../client').SearchPage>}
 */
export async function searchPage(core, text, { conversationId, limit = 20, cursor, partial }) {
  const asked = core.state.recent.heard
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
  const messages = page.messages.flatMap(({ excerpt, ...found }) => core.state.upToDate([found], asked)
    .filter(message => !message.deleted && core.views.isThere(message))
    // An edit may have overtaken the answer.
    .map(message => ({ ...core.views.message(message), ...(message.content === found.content && { excerpt }) })))
  return { messages, cursor: page.next_cursor ?? null, incomplete: page.incomplete }
}

/**
 * One page of a conversation's pinned messages, or of those with files, newest first.
 * @param {import('./core.js').Core} core @param {string} id @param {'pinned' | 'files'} which
 * @param {import('../client').PageOptions} options @returns {Promise<import('../client').MessagePage>}
 */
export async function selected({ catalog, state, views }, id, which, { cursor, limit = 50 } = {}) {
  const size = Math.min(limit, 100)
  const page = await catalog.messages(id, { [which]: 'true', before: cursor ?? null, size })
  // A change may have overtaken the answer, and a node of version 1.0 answers with all messages.
  const messages = state.upToDate(page).filter(each => views.isThere(each)).map(each => views.message(each))
    .filter(({ pinned, attachments }) => (which === 'pinned' ? pinned : attachments.length > 0))
  return { messages, cursor: page[size - 1]?.seq ?? null }
}

/** So many of a conversation's latest messages are searched for replies whose root is missing. */
const LATEST = 100
const MAX_THREADS = 20

/**
 * The latest reply of each thread that the main line does not lead to, newest first.
 * @param {import('./core.js').Core} core @param {string} id @returns {Promise<import('../client').Message[]>}
 */
export async function repliesWithoutRoot({ catalog, state, views }, id) {
  const replies = state.upToDate(await catalog.messages(id, { size: LATEST }))
    .filter(each => each.thread && !each.deleted && views.isThere(each)).sort((one, other) => other.seq - one.seq)
  const latest = replies.filter((reply, index) => replies.findIndex(({ thread }) => thread === reply.thread) === index)
  const shown = views.timeline(id)
  const unsure = latest.filter(({ thread }) => !shown.some(({ seq }) => seq === thread)).slice(0, MAX_THREADS)
  const roots = unsure.length ? await catalog.messages(id, { seqs: unsure.map(({ thread }) => thread).join() }) : []
  return unsure.filter(({ thread }) => !roots.some(({ seq }) => seq === thread)).map(reply => views.message(reply))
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
