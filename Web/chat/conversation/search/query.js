// The language of the search field.

/** @typedef {{ name: string, value: string, start: number, end: number }} Operator */

export const OPERATORS = ['from', 'in', 'has', 'before', 'after']
export const PARTS = /** @type {const} */ (['file', 'link', 'poll'])

/** Within an open quote, an operator is a word like any other. */
const START = String.raw`(?<!\S)(?<!(?<!\S)["“„][^"“”]*)`
const OPERATOR = new RegExp(
  String.raw`${START}(${OPERATORS.join('|')})[:：] ?(?:["“„«]([^"“”»]*)["“”»]?|(\S*))`, 'gi')

/** @param {string} text @returns {{ words: string, operators: Operator[] }} */
export function parseQuery(text) {
  const operators = [...text.matchAll(OPERATOR)].map(({ 0: whole, 1: name, 2: quoted, 3: bare, index: start = 0 }) => ({
    name: name.toLowerCase(), value: (quoted ?? bare).replace(/^[@#]/, ''), start,
    end: start + whole.length,
  }))
  return { words: text.replace(OPERATOR, '').trim(), operators }
}

/** @param {string} name @param {string} value */
export function spell(name, value) {
  const bare = value.replace(/["“”„«»]/g, '')
  return `${name}:${/\s/.test(bare) ? `"${bare}"` : bare} `
}

/**
 * When a year, a month or a day begins and ends on this device, or null if the text names none.
 * @param {string} text such as `2026`, `2026-03`, `2026-03-14`, `today` or `yesterday` @param {number} now
 */
export function periodOf(text, now) {
  const back = ['today', 'yesterday'].indexOf(text.toLowerCase())
  const digits = text.normalize('NFKC').replace(/[٠-٩]/g, digit => String(digit.charCodeAt(0) % 16))
  const found = /^(19[7-9]\d|2\d{3})(?:[-/](\d\d?)(?:[-/](\d\d?))?)?$/.exec(back < 0 ? digits : dateOf(now, back))
  if (!found) return null
  const [year, month = 1, day = 1] = found.slice(1).filter(Boolean).map(Number)
  const start = new Date(year, month - 1, day)
  const end = found[3] ? new Date(year, month - 1, day + 1) : new Date(year, found[2] ? month : 12)
  return start.getMonth() === month - 1 ? { start: Number(start), end: Number(end) } : null
}

/** @param {number} now @param {number} daysBack */
export function dateOf(now, daysBack) {
  const date = new Date(now)
  return new Date(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate() - daysBack)).toISOString().slice(0, 10)
}
