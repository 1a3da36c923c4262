import { audited, usersOf } from './audit.js'

/** @typedef {{ at: number, level: string, message: string, fields: Record<string, string> }} Line */

/**
 * What a node has logged, the newest first. From `opened` on only what operators did: the page sees the rest itself.
 * @param {Line[]} lines as `/admin/log` gives them
 * @param {number} opened
 * @param {import('./people.js').People} people
 * @returns {Promise<import('./changes.js').Change[]>}
 */
export async function logged(lines, opened, people) {
  const shown = lines.filter(({ at, message }) => at <= opened || message === 'audit').reverse()
  const names = await people.names(shown.flatMap(({ message, fields }) => (message === 'audit' ? usersOf(fields) : [])))
  const changes = shown.map(({ at, level, message, fields }, index) => ({
    at,
    key: `log-${shown.length - index}`,
    isGood: level === 'notice',
    ...(message === 'audit' ? audited(fields, names) : { text: worded(message) }),
  }))
  // An import makes the same call many times.
  return changes.filter(({ text }, index) => !text.includes('imported') || text !== changes[index + 1]?.text)
}

/**
 * A new link is in this log only if the node was known before, so it gets the words that an open page has for that.
 * @param {string} message
 */
const worded = (message) => message.replace(/^(\S+): (?:link up|alive again)$/, '$1 is back')
