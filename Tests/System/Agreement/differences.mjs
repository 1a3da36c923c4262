import { isDeepStrictEqual } from 'node:util'

/** The fields that an SDK does not have. A driver that leaves out any other fails the comparison. */
const LACKING = {
  javascript: [],
  swift: [],
  python: ['mentionsMe', 'state'],
  plain: ['mentionsMe', 'state', 'followed', 'threads', 'members'],
}

/** Returns a copy of `value` that has none of the `keys`, at any depth. */
const without = (keys, value) =>
  JSON.parse(JSON.stringify(value, (key, part) => (keys.includes(key) ? undefined : part)))

/** Compares only the fields that could be worked out from the history. */
const derived = (what, told, worked) =>
  fields(what, Object.fromEntries(Object.entries(told).filter(([key]) => key in worked)), worked)

/** Where the node's list disagrees with its own history. */
export function contradictions({ chats, followed }) {
  return Object.entries(chats).flatMap(([id, { summary, byHistory, left, isBrowsable, messages, ...more }]) => [
    ...(summary ? derived(`${id}, by its history`, summary, byHistory) : []),
    ...(more.isLiftedWrongly ? [`${id} is lifted by a reply in a thread that is not followed`] : []),
    ...(summary ? ofThreads(id, summary, more, followed.filter(({ chat }) => chat === id)) : []),
    ...(left && !isBrowsable && messages.some(each => each.streaming) ? [`${id} is left, and still streams`] : []),
  ])
}

function ofThreads(id, { threadUnread }, { threads, pages, pagesByHistory, places, placesByHistory }, followed) {
  const unreadOf = some => Object.fromEntries(some.map(({ seq, unread }) => [seq, unread]))
  const each = Object.entries(threads).map(([seq, thread]) => ({ seq, ...thread }))
  const byThreads = {
    threadUnread: each.reduce((sum, { unread }) => sum + unread, 0),
    followed: unreadOf(each.filter(({ following }) => following)),
  }
  return [
    ...fields(`${id}, by its threads`, { threadUnread, followed: unreadOf(followed) }, byThreads),
    ...fields(`${id}, pages by its history`, pages, pagesByHistory),
    ...Object.entries(places)
      .flatMap(([seq, place]) => derived(`${id}, thread ${seq}, by its history`, place, placesByHistory[seq])),
    ...each.flatMap(({ seq, replies, messages }) => {
      const live = messages.filter(({ deleted }) => !deleted).reverse()
      const userIds = [...new Set(live.map(({ sender }) => sender))]
      return fields(`${id}, thread ${seq}, by its history`, { replies }, {
        replies: { count: live.length, lastSeq: live[0]?.seq, userIds },
      })
    }),
  ]
}

/**
 * Where a device shows something else than the node says.
 * @param {boolean} wasMember the device was there before the user left any conversation
 */
export function differences(everything, shown, wasMember, sdk) {
  const { conversations, chats, followed } = without(LACKING[sdk], everything)
  const found = shown.pending ? [`${shown.pending} operations wait`] : []
  if (sdk !== 'plain') found.push(...order(conversations, shown.list ?? []))
  found.push(...fields('the list of threads', { followed }, shown))
  for (const [id, whole] of Object.entries(chats)) {
    const chat = shown.chats[id]
    const expected = chat?.isMainLine ? { ...whole, messages: whole.mainLine } : whole
    if (expected.summary) found.push(...listed(id, expected, chat, shown), ...threads(id, expected, chat))
    else if (expected.left && wasMember) found.push(...former(id, expected, chat))
    else if (chat || expected.messages.length > 0) found.push(...unlisted(id, expected, chat?.messages ?? []))
  }
  return found
}

/** Pinned conversations come first. Devices sort by the millisecond, within which any order is right. */
function order(conversations, list) {
  const place = ({ pinned, active_at }) => `${pinned} ${Math.round(active_at * 1_000)}`
  const expected = [true, false].flatMap(isPinned => conversations.filter(({ pinned }) => pinned === isPinned))
  const shown = list.map(id => conversations.find(each => each.id === id) ?? {})
  if (isDeepStrictEqual(shown.map(place), expected.map(place))) return []
  return [`the list is [${list}], and at the node [${expected.map(({ id }) => id)}]`]
}

function listed(id, { summary, messages }, chat, { showsCountsAsTold }) {
  if (!chat?.summary) return [`${id} is missing`]
  // What the user has seen of an answer that goes on is not shown as unread.
  const mayBeLower = !showsCountsAsTold && messages.some(({ streaming }) => streaming)
  const counts = mayBeLower && { unread: undefined, mentions: undefined, totalUnread: undefined }
  return [...fields(id, { ...summary, ...counts }, chat.summary), ...timeline(id, messages, chat.messages)]
}

function threads(id, expected, chat) {
  return Object.entries(chat ? expected.threads ?? {} : {}).flatMap(([seq, { messages, ...thread }]) => {
    const [what, shown] = [`${id}, thread ${seq}`, chat.threads?.[seq]]
    if (!shown) return [`${what} is missing`]
    return [...fields(what, thread, shown), ...timeline(what, messages, shown.messages)]
  })
}

function former(id, expected, chat) {
  if (!chat) return []
  const counts = { unread: 0, mentions: 0, threadUnread: 0, threadMentions: 0, totalUnread: 0 }
  const summary = chat.summary ? fields(id, { ...counts, clearedTo: expected.clearedTo }, chat.summary) : []
  return [...summary, ...unlisted(id, expected, chat.messages)]
}

/** The node gives a former member all of an open group that shows its history, but tells their devices of no change. */
function unlisted(id, { isBrowsable, messages }, shown) {
  if (!isBrowsable) return timeline(id, messages, shown)
  return shown.filter(({ seq }) => !messages.some(each => each.seq === seq))
    .map(({ seq }) => `${id} has the message ${seq}, and the node does not`)
}

function timeline(id, expected, shown) {
  const [ours, theirs] = [shown, expected].map(messages => messages.map(({ seq }) => seq).join())
  if (ours !== theirs) return [`${id} has the messages [${ours}], and at the node [${theirs}]`]
  return expected.flatMap(({ revision, ...message }, index) => [
    ...fields(`${id}, message ${message.seq}`, message, shown[index]),
    // A revision may rise although nothing that is shown changes, but it never falls.
    ...(shown[index].revision > revision ? [`${id}, message ${message.seq}: the revision fell to ${revision}`] : []),
  ])
}

function fields(what, expected, shown) {
  return Object.entries(expected)
    .filter(([key, value]) => value !== undefined && !isDeepStrictEqual(shown[key], value))
    .map(([key, value]) => `${what}: ${key} is ${JSON.stringify(shown[key])}, and at the node ${JSON.stringify(value)}`)
}
