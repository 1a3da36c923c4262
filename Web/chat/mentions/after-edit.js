import { MAX_MENTIONS, mentionsIn } from '../text/mentions.js'

/** @typedef {import('../text/mentions.js').Named} Named */

/**
 * Whom a message mentions after an edit. Those whom its text never named stay: a program or a rename did that.
 * @param {{ text: string, mentions: string[] }} message @param {string} text @param {Named[]} people
 */
export function mentionsAfterEdit(message, text, people) {
  const named = mentionsIn(message.text, people.filter(({ isOutsider }) => !isOutsider))
  const unnamed = message.mentions.filter(id => !named.includes(id))
  return [...new Set([...mentionsIn(text, people), ...unnamed])].slice(0, MAX_MENTIONS)
}
