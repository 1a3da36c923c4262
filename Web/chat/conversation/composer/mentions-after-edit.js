import { MAX_MENTIONS, mentionsIn } from '../../base/text/mentions.js'

/** @typedef {import('../../base/text/mentions.js').Named} Named */

/**
 * Returns the users whom a message mentions after an edit. A user whom the old text did not name stays mentioned,
 * because a reply or a program has added them, or they have changed their name since.
 * @param {{ text: string, mentions: string[] }} message @param {string} text @param {Named[]} people
 */
export function mentionsAfterEdit(message, text, people) {
  const named = mentionsIn(message.text, people.filter(({ isOutsider }) => !isOutsider))
  const unnamed = message.mentions.filter(id => !named.includes(id))
  return [...new Set([...mentionsIn(text, people), ...unnamed])].slice(0, MAX_MENTIONS)
}
