import { roost } from '../roost.js'
import { longerNamesIn } from '../text/mentions.js'

/** @typedef {import('../text/mentions.js').Named} Named */

/** Only this many mentions of a text are checked. */
const MAX_SEARCHES = 5
const MAX_FOUND = 50
const REMEMBERED_MS = 300_000
/** A search that has failed is not repeated sooner than this. */
const RETRY_MS = 5000

/** @type {Map<string, { found: Named[], ended: Promise<unknown> }>} */
const searches = new Map()

/** @param {string} query */
const keyOf = query => `${roost.me?.id} ${query}`

/**
 * Searches for the people outside a chat whom a text may name, so that `@Ann Lee` does not reach the member `ann`.
 * This happens while the text is typed, because a message must not wait for the network.
 * @param {string} text @param {Named[]} people who can be mentioned in the chat
 */
export const learnOutsiders = (text, people) =>
  Promise.all(longerNamesIn(text, people).slice(0, MAX_SEARCHES).map(search))

/**
 * Returns the people together with those outsiders who have been found by now.
 * @param {string} text @param {Named[]} people @returns {Named[]}
 */
export function withOutsiders(text, people) {
  const found = longerNamesIn(text, people).flatMap(query => searches.get(keyOf(query))?.found ?? [])
  const outsiders = new Map(found.map(person => [person.id, { ...person, isOutsider: true }]))
  for (const { id } of people) outsiders.delete(id)
  return [...people, ...outsiders.values()]
}

/** @param {string} query */
function search(query) {
  const key = keyOf(query)
  if (!searches.has(key)) {
    /** @type {Named[]} */
    const found = []
    const forgetAfter = (/** @type {number} */ ms) => setTimeout(() => searches.delete(key), ms)
    const ended = roost.findPeople(query, { limit: MAX_FOUND }).then(people => {
      found.push(...people)
      forgetAfter(REMEMBERED_MS)
    }, () => forgetAfter(RETRY_MS))
    searches.set(key, { found, ended })
  }
  return searches.get(key)?.ended
}
