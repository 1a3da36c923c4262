/**
 * A poll's `counts` hold what everybody had chosen at some `seq`, the user too. `counted_votes` keeps what that was,
 * because the user's own choice may be newer than the counts, or not accepted yet.
 *
 * @typedef {import('./wire').MessageRecord} MessageRecord
 */

/** @param {string} kind of a change */
export const isOfPoll = kind => ['poll', 'vote', 'close_poll'].includes(kind)

/**
 * Returns a poll after a node's `poll` change, or after the user's own `vote` or `close_poll`.
 * @param {MessageRecord} message @param {import('./wire').Change} change @param {string | undefined} me
 * @returns {MessageRecord}
 */
export function withPollChange(message, { kind, seq, options, counts, closed, users = [] }, me) {
  const { poll, changes = {}, my_votes = [], counted_votes = my_votes } = message
  if (!poll) return message
  if (kind === 'close_poll') return poll.closed ? message : { ...message, poll: { ...poll, closed: true } }
  if (!seq) return poll.closed ? message : { ...message, counted_votes, my_votes: options }
  const { vote: votedAt = 0, poll: countedAt = 0 } = changes
  const told = kind === 'vote' ? options : users.find((/** @type {any} */ user) => user.user_id === me)?.options
  // Votes that a node has stored together share a seq. The last one stands, and the node's frame names that one.
  const stands = seq > votedAt || (seq === votedAt && (kind === 'poll' || seq > countedAt))
  const [chosen, vote] = told && stands ? [told, seq] : [my_votes, votedAt]
  const isNewest = kind === 'poll' && seq > countedAt
  if (!isNewest && vote === votedAt && chosen.join() === my_votes.join()) return message
  const now = { ...changes, vote, poll: isNewest ? seq : countedAt }
  return {
    ...message,
    changes: now,
    poll: isNewest ? { ...poll, counts, closed: poll.closed || closed } : poll,
    my_votes: chosen,
    counted_votes: vote && vote <= now.poll ? chosen : (isNewest && told) || counted_votes,
  }
}

/**
 * Returns the poll as applications see it, with the user's newest choice in its counts.
 * @param {MessageRecord} message @returns {import('../client').Poll | null}
 */
export function pollOf({ poll, my_votes: myVotes = [], counted_votes: counted = myVotes }) {
  if (!poll) return null
  const { options, multiple = false, closed = false } = poll
  const counts = options.map((_, index) =>
    Math.max(0, (poll.counts?.[index] ?? 0) - Number(counted.includes(index))) + Number(myVotes.includes(index)))
  return { options, multiple, closed, counts, myVotes }
}

/**
 * @param {import('./core.js').Core} core @param {import('../client').Message} message
 * @returns {Promise<import('../client').Voter[]>}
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
