import { isDeepStrictEqual } from 'node:util'

/** Where the node's list disagrees with its own history. */
export function contradictions({ chats, followed }) {
  return Object.entries(chats).flatMap(([id, { summary, byHistory, left, messages, ...more }]) => [
    ...(summary ? fields(`${id}, by its history`, summary, byHistory) : []),
    ...(summary ? ofThreads(id, summary, more, followed.filter(({ chat }) => chat === id)) : []),
    ...(left && messages.some(({ streaming }) => streaming) ? [`${id} is left, and still streams`] : []),
  ])
}

function ofThreads(id, { threadUnread }, { threads, pages, pagesByHistory }, followed) {
  const unreadOf = some => Object.fromEntries(some.map(({ seq, unread }) => [seq, unread]))
  const each = Object.entries(threads).map(([seq, thread]) => ({ seq, ...thread }))
  const byThreads = {
    threadUnread: each.reduce((sum, { unread }) => sum + unread, 0),
    followed: unreadOf(each.filter(({ following }) => following)),
  }
  return [
    ...fields(`${id}, by its threads`, { threadUnread, followed: unreadOf(followed) }, byThreads),
    ...fields(`${id}, pages by its history`, pages, pagesByHistory),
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
 * Where a device shows something else than the node says. Drivers leave out the fields that their SDK does not have.
 * @param {boolean} keepsCopies the device may have messages from before the user left, which no change has reached
 */
export function differences({ conversations, chats, followed }, shown, keepsCopies) {
  const found = [...(shown.pending ? [`${shown.pending} operations wait`] : []), ...order(conversations, shown.list)]
  found.push(...fields('the list of threads', { followed }, shown))
  for (const [id, whole] of Object.entries(chats)) {
    const chat = shown.chats[id]
    const expected = chat?.isMainLine ? { ...whole, messages: whole.mainLine } : whole
    if (expected.summary) found.push(...listed(id, expected, chat), ...threads(id, expected, chat))
    else if (expected.left && keepsCopies) found.push(...former(id, expected, chat))
    else if (chat || expected.messages.length > 0) found.push(...timeline(id, expected.messages, chat?.messages ?? []))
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

function listed(id, { summary, messages }, chat) {
  if (!chat?.summary) return [`${id} is missing`]
  // What the user has seen of an answer that goes on is not shown as unread.
  const counts = messages.some(({ streaming }) => streaming) && { unread: undefined, mentions: undefined }
  return [...fields(id, { ...summary, ...counts }, chat.summary), ...timeline(id, messages, chat.messages)]
}

function threads(id, expected, chat) {
  return Object.entries(chat?.threads ? expected.threads : {}).flatMap(([seq, { messages, ...thread }]) => {
    const [what, shown] = [`${id}, thread ${seq}`, chat.threads[seq]]
    if (!shown) return [`${what} is missing`]
    return [...fields(what, thread, shown), ...timeline(what, messages, shown.messages)]
  })
}

function former(id, { clearedTo, expired }, chat) {
  if (!chat) return []
  const isWrong = ({ seq, streaming, deleted }) => streaming || seq <= clearedTo || (expired.includes(seq) && !deleted)
  return [
    ...fields(id, { unread: 0, mentions: 0, clearedTo }, chat.summary ?? {}),
    ...chat.messages.filter(isWrong).map(message => `${id} is left, and shows ${JSON.stringify(message)}`),
  ]
}

function timeline(id, expected, shown) {
  const [ours, theirs] = [shown, expected].map(messages => messages.map(({ seq }) => seq).join())
  if (ours !== theirs) return [`${id} has the messages [${ours}], and at the node [${theirs}]`]
  return expected.flatMap((message, index) => fields(`${id}, message ${message.seq}`, message, shown[index]))
}

function fields(what, expected, shown) {
  return Object.entries(expected)
    .filter(([key, value]) => value !== undefined && key in shown && !isDeepStrictEqual(shown[key], value))
    .map(([key, value]) => `${what}: ${key} is ${JSON.stringify(shown[key])}, and at the node ${JSON.stringify(value)}`)
}
