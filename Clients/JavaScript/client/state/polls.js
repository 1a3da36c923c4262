/** @param {import('../base/wire').MessageRecord} message @returns {import('../../client').Poll | null} */
export function pollOf({ poll, my_votes: myVotes = [] }) {
  if (!poll) return null
  const { options, multiple = false, closed = false, counts = options.map(() => 0) } = poll
  return { options, multiple, closed, counts, myVotes }
}

/**
 * @param {import('../core/core.js').Core} core @param {import('../../client').Message} message
 * @returns {Promise<import('../../client').Voter[]>}
 */
export async function votesOf({ http, people }, { conversationId: id, seq }) {
  const voters = []
  let cursor
  while (seq && cursor !== null) {
    /** @type {{ votes: any[], next_cursor?: string | null }} */
    const page = await http.get(`/conversations/${id}/messages/${seq}/votes`, { cursor })
    voters.push(...page.votes.map(({ options, ...user }) => ({ user: people.learn(user), options })))
    cursor = page.next_cursor ?? null
  }
  return voters
}
