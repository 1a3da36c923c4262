import { isText, nameOf, summary, textOf } from '../../base/text/summary.js'
import { dateAndTime } from '../../base/text/time.js'

/** @typedef {import('/client.js').Message} Message */

/**
 * Returns messages as text for the clipboard. If there are several, each begins with its time and its sender.
 * @param {Message[]} messages
 */
export function transcript(messages) {
  if (messages.length === 1) return contentOf(messages[0])
  return messages.map(each => `[${dateAndTime(each.sentAt)}] ${nameOf(each.sender)}: ${contentOf(each)}`).join('\n')
}

/** @param {Message} message */
function contentOf(message) {
  if (!isText(message) || message.call) return summary(message)
  const options = message.poll?.options.map(option => `- ${option}`) ?? []
  const files = message.attachments.map(({ name }) => `📎 ${name}`)
  return [textOf(message), ...options, ...files].filter(Boolean).join('\n')
}
