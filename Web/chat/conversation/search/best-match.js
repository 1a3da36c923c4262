import { searchable } from '../../base/text/names.js'

/** @param {string} text */
const wordsOf = text => searchable(text).split(/[\s#_./-]+/).filter(Boolean)

/**
 * The chats whose titles have all the typed words, the best match first. Equal matches keep their order, except that
 * archived chats come last. A leading # puts groups first, and a leading @ puts people first.
 * @template {{ title: string, peer?: unknown, archived?: boolean }} Chat
 * @param {readonly Chat[]} chats @param {string} typed
 */
export function bestMatches(chats, typed) {
  const words = wordsOf(typed)
  if (!words.length) return chats.filter(({ title }) => title.includes(typed))
  const isOtherKind = (/** @type {Chat} */ chat) => typed.startsWith(chat.peer ? '#' : '@')
  return chats
    .map(chat => ({ chat, rank: rankOf(chat.title, words) }))
    .filter(({ rank }) => rank >= 0)
    .sort((one, other) => Number(isOtherKind(one.chat)) - Number(isOtherKind(other.chat)) || one.rank - other.rank ||
      Number(one.chat.archived ?? false) - Number(other.chat.archived ?? false))
    .map(({ chat }) => chat)
}

/**
 * Returns 0 for the best kind of match, more for worse ones, and -1 for none.
 * @param {string} title @param {string[]} words
 */
function rankOf(title, words) {
  const [name, phrase] = [` ${wordsOf(title).join(' ')} `, ` ${words.join(' ')}`]
  return [
    name === `${phrase} `,
    name.startsWith(`${phrase} `),
    name.startsWith(phrase),
    words.every(word => name.includes(` ${word}`)),
    words.every(word => name.includes(word)),
  ].indexOf(true)
}
