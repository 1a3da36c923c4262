import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'

/** @typedef {import('/client.js').User} User */

export const MAX_SHOWN = 20
/** The most that a node gives. Some of them may not be offered. */
const MAX_FOUND = 50

/**
 * The first people with a name, and a remark for the user if there are more.
 * @param {string} name @param {(person: User) => boolean} isOffered
 */
export async function findPeople(name, isOffered = () => true) {
  const found = await roost.findPeople(name, { limit: MAX_FOUND })
  const offered = found.filter(isOffered)
  const hasMore = offered.length > MAX_SHOWN || found.length === MAX_FOUND
  const more = hasMore ? t('There are more people. Type more of the name.') : ''
  return { people: offered.slice(0, MAX_SHOWN), more }
}
