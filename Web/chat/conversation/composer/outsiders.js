import { roost } from '../../base/roost.js'
import { MAX_MENTIONS, longerNamesIn } from '../../base/text/mentions.js'

/** @typedef {import('../../base/text/mentions.js').Named} Named */

/** A node gives no more. */
const MAX_FOUND = 50
/** The most searches that are remembered. When there are more, the one that was needed longest ago is forgotten. */
const MAX_REMEMBERED = 200
const FRESH_MS = 300_000
/** A search that has failed is not repeated sooner than this. */
const RETRY_MS = 5000

/** @type {Map<string, { found: Named[], repeatAt: number, ended?: Promise<unknown> }>} */
const searches = new Map()

/** @param {string} query */
const keyOf = query => `${roost.me?.id} ${query}`

/** @param {string} query */
const foundBy = query => searches.get(keyOf(query))?.found ?? []

/**
 * Searches for the people outside a chat whom a text may name, so that `@Ann Lee` does not reach the member `ann`.
 * This happens while the text is typed, because a message must not wait for the network.
 * @param {string} text @param {Named[]} people who can be mentioned in the chat
 */
export function learnOutsiders(text, people) {
  const exact = longerNamesIn(text, people, true)
  const queries = longerNamesIn(text, people)
  return Promise.all([...new Set(queries)].slice(0, MAX_MENTIONS).map(async query => {
    await search(query)
    // A full list may lack the person, so the rest of the word narrows it.
    if (foundBy(query).length < MAX_FOUND) return
    await Promise.all(exact.filter((_, index) => queries[index] === query).slice(0, MAX_MENTIONS).map(search))
  }))
}

/**
 * Returns the people together with those outsiders who have been found by now.
 * @param {string} text @param {Named[]} people @returns {Named[]}
 */
export function withOutsiders(text, people) {
  const found = [...longerNamesIn(text, people), ...longerNamesIn(text, people, true)].flatMap(foundBy)
  const outsiders = new Map(found.map(person => [person.id, { ...person, isOutsider: true }]))
  for (const { id } of people) outsiders.delete(id)
  return [...people, ...outsiders.values()]
}

/**
 * Results do not expire, because a draft may take long. Old ones are replaced when the name is typed again.
 * @param {string} query
 */
function search(query) {
  const key = keyOf(query)
  const entry = searches.get(key) ?? { found: [], repeatAt: 0 }
  searches.delete(key)
  searches.set(key, entry)
  if (searches.size > MAX_REMEMBERED) searches.delete(searches.keys().next().value ?? '')
  if (performance.now() >= entry.repeatAt) {
    entry.repeatAt = Infinity
    entry.ended = roost.findPeople(query, { limit: MAX_FOUND }).then(
      found => Object.assign(entry, { found, repeatAt: performance.now() + FRESH_MS }),
      () => { entry.repeatAt = performance.now() + RETRY_MS })
  }
  return entry.ended
}
