import { format, wordsOf } from './format.js'
import { parse } from './parse.js'

const letters = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

/** No character, so it can stand where a match begins or ends. */
const EDGE = '\uffff'

/**
 * An excerpt with the beginning of its line, where a node has cut that off.
 * @param {string[]} excerpt @param {string} text
 */
export function fromStartOfLine([before, ...rest], text) {
  const start = before[0] === '…' ? text.indexOf(before.slice(1) + rest[0]) : -1
  return [start < 0 ? before : text.slice(text.lastIndexOf('\n', start) + 1, start) + before.slice(1), ...rest]
}

/**
 * An excerpt of a search without the signs of its formatting.
 * @param {string[]} excerpt
 */
export const withoutSigns = excerpt =>
  wordsOf(format(parse(excerpt.map(text => text.replaceAll(EDGE, '')).join(EDGE)))).trim().split(EDGE)

/**
 * An excerpt of a search with so little before its first match that the match fits into a row's three lines.
 * @param {string[]} excerpt
 */
export function nearMatch(excerpt) {
  const [before, ...rest] = excerpt.map(text => text.replace(/\s+/g, ' '))
  const all = Array.from(letters.segment(before), ({ segment }) => segment)
  // Chinese, Japanese, Korean and emoji are twice as wide.
  const room = /[\u2e80-\udbff]/.test(before) ? 24 : 48
  if (!rest.length || all.length <= room) return [before, ...rest]
  return [`…${all.slice(2 - room).join('').replace(/^\S* (?=\S)/, '')}`, ...rest]
}
