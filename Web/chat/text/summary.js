/** A message in one line, for lists, quotes and notifications. */
export function summary(message) {
  if (message.deleted) return 'Message deleted'
  if (message.type !== 'text') return 'Something this page cannot show'
  const text = message.text.slice(0, 200).replace(/```|\s+/g, ' ').trim()
  const { attachments: files } = message
  if (!files.length) return text
  if (files.every(isPicture)) return `📷 ${text || (files.length > 1 ? `${files.length} photos` : 'Photo')}`
  return `📎 ${text || (files.length > 1 ? `${files.length} files` : files[0].name)}`
}

export const isPicture = ({ type }) => /^image\/(png|jpeg|gif|webp|avif)$/.test(type)

export const fileSize = bytes => bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`

/** What was said last in a conversation, or found there, and by whom where that is not plain. */
export function lastWords({ type, lastMessage }) {
  if (!lastMessage) return 'No messages yet'
  if (lastMessage.mine) return `You: ${summary(lastMessage)}`
  return type === 'direct' ? summary(lastMessage) : `${lastMessage.sender.name}: ${summary(lastMessage)}`
}

export const howMany = count => count === 1 ? '1 member' : `${count} members`

/** "Ann", "Ann and Bob", "Ann, Bob and 3 others". */
export function names(people, count = people.length) {
  const shown = people.slice(0, 2).map(person => person.name)
  const others = count - shown.length
  if (others > 0) return `${shown.join(', ')} and ${others} ${others === 1 ? 'other' : 'others'}`
  return shown.join(' and ')
}

/** Who joined or left between two states of a chat, or its new name. */
export function groupNews(old, now) {
  if (now.conversation.type !== 'group') return ''
  const isComplete = [old, now].every(({ members, conversation }) => members.length === conversation.memberCount)
  const only = (a, b) => a.members.filter(({ id }) => isComplete && !b.members.some(other => other.id === id))
  const [joined, left] = [only(now, old), only(old, now)]
  if (joined.length) return `${names(joined)} joined`
  if (left.length) return `${names(left)} left`
  return old.conversation.title === now.conversation.title ? '' : `The group is now called ${now.conversation.title}`
}
