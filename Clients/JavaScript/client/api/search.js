import { previewGroup } from './invites.js'

/**
 * One page of the messages that match, newest first. It may be empty and still have a cursor.
 * @param {import('../core/core.js').Core} core @param {string} text
 * @param {import('../../client').SearchOptions} options
 * @returns {Promise<import('../../client').SearchPage>}
 */
export async function searchPage(core, text, { conversationId, limit = 20, cursor, partial, ...filters }) {
  const { scope, from, has, mentions, before, after } = filters
  const asked = core.state.recent.heard
  /**
   * @type {{
   *   messages: (import('../base/wire').MessageRecord & { excerpt?: string[] })[], next_cursor: string | null,
   *   incomplete?: true,
   * }}
   */
  const page = await core.http.get('/search', {
    q: text, conversation_id: conversationId, limit, cursor, partial: partial ? 'true' : 'false', scope,
    from, has, mentions: mentions ? 'true' : null, before: before && before / 1_000, after: after && after / 1_000,
  })
  const ids = new Set(page.messages.map(message => message.conversation_id))
  /** @type {Map<string, { group: import('../../client').Listing }>} the open groups that the user is not in */
  const browsed = new Map()
  await Promise.all([...ids].map(async id => {
    const mayBeBrowsed = scope === 'open' && !core.state.conversations.has(id)
    const group = mayBeBrowsed ? await previewGroup(core, id).catch(() => null) : null
    if (group?.readable) browsed.set(id, { group })
    else await core.catalog.know(id)
  }))
  const messages = page.messages.flatMap(({ excerpt, ...found }) => core.state.upToDate([found], asked)
    .filter(message => !message.deleted && core.views.isThere(message))
    // An edit may have overtaken the answer.
    .map(message => ({
      ...core.handedOut.add(message), ...(message.content === found.content && { excerpt }),
      ...browsed.get(found.conversation_id),
    })))
  return { messages, cursor: page.next_cursor ?? null, incomplete: page.incomplete }
}

/**
 * One page of a conversation's pinned messages, or of those with files, newest first.
 * @param {import('../core/core.js').Core} core @param {string} id @param {'pinned' | 'files'} which
 * @param {import('../../client').PageOptions} options @returns {Promise<import('../../client').MessagePage>}
 */
export async function selected({ catalog, handedOut, state, views }, id, which, { cursor, limit = 50 } = {}) {
  const size = Math.min(limit, 100)
  const page = await catalog.messages(id, { [which]: 'true', before: cursor ?? null, size })
  // A change may have overtaken the answer.
  const messages = state.upToDate(page).filter(each => views.isThere(each)).map(each => handedOut.add(each))
    .filter(({ pinned, attachments }) => (which === 'pinned' ? pinned : attachments.length > 0))
  return { messages, cursor: page[size - 1]?.seq ?? null }
}

const SEQS_PER_REQUEST = 50

/**
 * The messages with these seqs that are still there, oldest first.
 * @param {import('../core/core.js').Core} core @param {string} id @param {number[]} seqs
 */
export async function fetchMessages({ catalog, handedOut, state, views }, id, seqs) {
  const [wanted, asked] = [[...new Set(seqs)], state.recent.heard]
  const found = []
  while (wanted.length) found.push(...await catalog.messages(id, { seqs: wanted.splice(0, SEQS_PER_REQUEST).join() }))
  if (found.length) await catalog.know(id)
  return state.upToDate(found, asked).filter(each => !each.deleted && views.isThere(each))
    .sort((one, other) => one.seq - other.seq).map(each => handedOut.add(each))
}

/** So many of a conversation's latest messages are searched for replies whose root is missing. */
const LATEST = 100

/**
 * The latest reply of each thread that the main line does not lead to, newest first.
 * @param {import('../core/core.js').Core} core @param {string} id @returns {Promise<import('../../client').Message[]>}
 */
export async function repliesWithoutRoot({ catalog, handedOut, state, views }, id) {
  const replies = state.upToDate(await catalog.messages(id, { size: LATEST }))
    .filter(each => each.thread && !each.deleted && views.isThere(each)).sort((one, other) => other.seq - one.seq)
  const latest = replies.filter((reply, index) => replies.findIndex(({ thread }) => thread === reply.thread) === index)
  const shown = views.timeline(id)
  const unsure = latest.filter(({ thread }) => !shown.some(({ seq }) => seq === thread))
  const wanted = unsure.map(({ thread }) => thread)
  /** @type {import('../base/wire').MessageRecord[]} */
  const roots = []
  while (wanted.length) roots.push(...await catalog.messages(id, { seqs: wanted.splice(0, SEQS_PER_REQUEST).join() }))
  return unsure.filter(({ thread }) => !roots.some(({ seq }) => seq === thread)).map(reply => handedOut.add(reply))
}

/**
 * One page of the messages in which others mention the user: newest first, or oldest first with `after`.
 * @param {import('../core/core.js').Core} core @param {string} id @param {number | undefined} thread
 * @param {import('../../client').MentionOptions} options @returns {Promise<import('../../client').MessagePage>}
 */
export async function mentioning({ catalog, handedOut, state, views }, id, thread, { after, cursor, limit = 50 } = {}) {
  const size = Math.min(limit, 100)
  const place = { [after === undefined ? 'before' : 'after']: cursor ?? after ?? null }
  const line = { thread: thread ?? null, main: state.hasThreads && !thread ? 'true' : null }
  const page = await catalog.messages(id, { mentions: 'true', ...place, ...line, size })
  // A change may have overtaken the answer.
  const messages = state.upToDate(page).filter(each => views.isThere(each)).map(each => handedOut.add(each))
  return { messages: messages.filter(each => each.mentionsMe && !each.mine), cursor: page[size - 1]?.seq ?? null }
}

/**
 * One page of who has last pinned or unpinned each message, newest first.
 * @param {import('../core/core.js').Core} core @param {string} id @param {import('../../client').PageOptions} options
 * @returns {Promise<import('../../client').PinChangePage>}
 */
export async function pinChanges({ http, people }, id, { cursor, limit = 50 } = {}) {
  const size = Math.min(limit, 100)
  /** @type {Record<string, any>[]} */
  const records = await http.get(`/conversations/${id}/messages`, { pin_changes: 'true', before: cursor, size })
  const strangers = [...new Set(records.map(record => record.sender_id))].filter(id => !people.get(id).username)
  if (strangers.length > 0) for (const told of await people.lookUp(strangers)) people.learn(told)
  const changes = records.map(record => ({
    id: record.id, conversationId: id, seq: record.seq, sender: people.get(record.sender_id), kind: record.kind,
    sentAt: Math.round(record.sent_at * 1_000), target: record.target, pinned: record.pinned,
  }))
  return { changes, cursor: changes[size - 1]?.seq ?? null }
}

/**
 * As many pages as it takes to find `limit` messages.
 * @param {import('../core/core.js').Core} core @param {string} text
 * @param {import('../../client').SearchOptions} options
 */
export async function search(core, text, { limit = 20, ...options }) {
  /** @type {import('../../client').SearchPage} */
  let page = { messages: [], cursor: null }
  /** @type {import('../../client').Found[] & { incomplete?: true }} */
  const found = []
  do {
    page = await searchPage(core, text, { ...options, limit, partial: false, cursor: page.cursor })
    found.push(...page.messages)
    if (page.incomplete) found.incomplete = true
  } while (page.cursor && found.length < limit)
  return found
}
