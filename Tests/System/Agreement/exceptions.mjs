// What the guarantee allows a connected device to show differently from a new one. `properties.mjs` has the properties
// that are never compared.

import { keyOf } from './snapshots.mjs'

const isTick = path => /\.(state|delivery)$/.test(path)
const isIn = (chats, path) => chats.some(id => path.includes(id))

/**
 * @param screen what the device has open. `unfocused` has the groups other than the one in focus
 * @param office knows who hides receipts. Bob is the one who removes a device
 */
export function isExcepted({ path, value, other }, { user, chats, members, unfocused }, office, { lean }) {
  const hidden = chats.filter(id => office.hidingReceipts.some(hider => members[id].includes(hider)))
  const isReadMark = (isTick(path) && value === 'read' && other === 'delivered') ||
    (/members\.[^.]+\.read_seq$/.test(path) && !other)
  const wasSeenBeforeHidden = isReadMark && (office.hidingReceipts.includes(user) || isIn(hidden, path))
  const wasOfRemovedDevice = new RegExp(`members\\.${office.bob.id}\\.(delivered_seq$|missed\\.)`).test(path) &&
    (other === undefined || value > other)
  // A lean session asks for the members of the open chats, and for the ticks of last messages and the chat in focus.
  const isOtherTick = isTick(path) && isIn(unfocused, path) && !path.includes('.lastMessage.')
  const isUnloadedMember = /\.members\.[^.]+$/.test(path) && !(value && other) && !isIn(chats, path)
  return wasSeenBeforeHidden || wasOfRemovedDevice || (lean && (isOtherTick || isUnloadedMember))
}

/** No frame tells of a member's mark that has passed only their own messages. Only Python shows marks as numbers. */
export function isOverOwnMessages({ path, value, other }, fresh) {
  const [, chat, member] = /^list\.([^.]+)\.members\.([^.]+)\.(?:delivered|read)_seq$/.exec(path) ?? []
  const isPassed = ({ seq, sender_id }) => sender_id === member && value < seq && seq <= other
  return Boolean(chat) && value < other && fresh.chats[chat]?.filter(isPassed).length === other - value
}

/** Only the leader's memory has the text of an answer that has not ended, and a writer who has stopped cannot repeat it. */
export function isOfOpenAnswer({ path, other }, fresh) {
  const [, chat, id] = /^chats\.([^.]+)\.(?:messages|timeline)\.([^.]+)(?:\.message)?\.(?:content|text)$/.exec(path) ?? []
  const message = other === '' && fresh.chats[chat]?.messages?.find(each => keyOf(each) === id)
  return Boolean(message && (message.streaming || message.stream === 'open'))
}

/** A device keeps a group that its user has left, but the nodes do not list it to a new one. Its messages count. */
export function withoutLeftGroups(snapshot, fresh = snapshot) {
  const isMember = ({ role }) => role !== null
  const opened = part => Object.fromEntries(Object.entries(snapshot[part]).flatMap(([key, shown]) => {
    const conversation = snapshot.chats[key.split(' ')[0]]?.conversation
    if (!conversation || isMember(conversation)) return [[key, shown]]
    return key in fresh[part] ? [[key, shown.messages]] : []
  }))
  const { client, list, threads } = snapshot
  return {
    ...snapshot,
    ...(list?.items && { list: { ...list, items: list.items.filter(isMember) } }),
    ...(client.conversations && { client: { ...client, conversations: client.conversations.filter(isMember) } }),
    ...(threads && { chats: opened('chats'), threads: opened('threads') }),
  }
}
