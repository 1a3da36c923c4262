import { roost } from '../../base/roost.js'
import { withQuoted } from '../../base/text/mentions.js'
import { quoteOf } from '../../base/text/summary.js'
import { current } from '../gone.js'
import { mentionsAfterEdit } from './mentions-after-edit.js'
import { peopleFor, withEmoji, withoutReload } from './outgoing.js'

/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {import('/client.js').Message} Message
 */

/**
 * The ids of those whom a message mentions with a new text. Whoever it quotes stays, also if their name goes.
 * @param {Omit<Message, 'state'>} message @param {string} text
 * @param {import('../../base/text/mentions.js').Named[]} people
 */
export async function mentionsOfEdited(message, text, people) {
  const { conversationId, mentions: before } = message
  const replyTo = quoteOf(message)
  const mentions = mentionsAfterEdit(message, text, people)
  if (!replyTo || before.every(id => mentions.includes(id))) return mentions
  const quoted = replyTo.message ?? (await roost.fetchMessages(conversationId, [replyTo.seq]).catch(() => []))[0]
  return withQuoted(mentions, before.find(id => id === quoted?.sender.id), roost.me?.id)
}

/**
 * Changes the text of a message, and with it whom it mentions. One that was refused is sent again.
 * @param {Chat} chat @param {Message} message @param {string} text
 */
export async function edit(chat, message, text) {
  const [content, mentions] = await withoutReload(Promise.all([
    withEmoji(text), peopleFor(chat, text).then(people => mentionsOfEdited(message, text, people)),
  ]))
  await chat.edit(message, { text: content, mentions })
  // Another refusal stands at the message itself.
  if (current(chat, message).state === 'failed') chat.retry(message).catch(() => {})
}
