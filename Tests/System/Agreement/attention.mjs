// Works out from a conversation's history what the node has to count, by the rules of
// docs/reference/client-protocol.md.

const isInMain = ({ thread, alsoInMain }) => !thread || alsoInMain
const countOf = some => ({ unread: some.length, mentions: some.filter(({ mentionsMe }) => mentionsMe).length })

/**
 * @param {string} me @param told the conversation as the node lists it
 * @param messages those that are shown @param history also those that have expired, as the node gives them
 * @param places the user's place in each thread, by root
 */
export function attentionOf(me, told, messages, history, places) {
  const concerns = ({ thread }) => told.type === 'direct' || places[thread].following
  const mayBeLast = each => isInMain(each) || (concerns(each) ?? each.seq === told.last_message?.seq)
  const live = messages.filter(({ sender, deleted }) => sender !== me && !deleted)
  const inThreads = live.filter(({ thread, seq, alsoInMain }) =>
    places[thread]?.following && seq > places[thread].readSeq && !(alsoInMain && seq <= told.read_seq))
  const inMain = live.filter(each => isInMain(each) && each.seq > told.read_seq)
    .map(each => ({ ...each, isSeen: isSeenInThread(each, places[each.thread], me, history) }))
  const least = countOf(inMain.filter(({ isSeen }) => isSeen === false))
  const most = countOf(inMain.filter(({ isSeen }) => isSeen !== true))
  const [unread, mentions] = ['unread', 'mentions'].map(key => Math.min(Math.max(told[key], least[key]), most[key]))
  const { missed = [] } = told.members.find(({ user_id }) => user_id === me)
  const makesFollow = ({ seq, mentionsMe }) =>
    told.type === 'direct' || (mentionsMe && !missed.some(({ from, to }) => from <= seq && seq <= to))
  const placeOf = (root, { following, mayHaveUnfollowed }) => (following === undefined ? {} : {
    ...countOf(inThreads.filter(({ thread }) => thread === root)),
    ...(!mayHaveUnfollowed && live.some(each => each.thread === root && makesFollow(each)) && { following: true }),
  })
  return {
    byHistory: {
      last: messages.findLast(mayBeLast)?.seq ?? null, unread, mentions,
      threadUnread: inThreads.length, threadMentions: countOf(inThreads).mentions,
      totalUnread: unread + inThreads.filter(each => !isInMain(each)).length,
    },
    placesByHistory: Object.fromEntries(Object.entries(places).map(([root, place]) => [root, placeOf(+root, place)])),
    isLiftedWrongly: history.filter(({ thread, also_in_main }) => thread && !also_in_main)
      .some(each => each.sent_at === told.active_at && concerns(each) === false),
  }
}

/**
 * Whether a message of the main line was read in its thread. A thread's mark also jumps when the user begins to follow,
 * which reads nothing. The node does not tell the two apart, so this is undefined if the steps allow both.
 */
function isSeenInThread({ seq, thread }, place, me, history) {
  if (!place?.mayHaveRead || seq > place.readSeq) return false
  // A reply that was written offline stays above the mark, and shows nothing.
  const hasReplied = history.some(each => each.thread === thread && each.seq === place.readSeq && each.sender_id === me)
  return hasReplied || !place.mayHaveJumped ? true : undefined
}
