import { LINE, readLine } from '../text/markdown-words.js'
import { readFences } from './fences.js'

/** After an empty line, a line that begins so continues no list and no indented code. */
const NEW_BLOCK = /^(?:[^\s\d*+-]|\*[^\s]|\d+[.)]?[^\d.)\s])/
/** What such a line will be depends on what comes next. */
const ONLY_SIGNS = /^(?:[\s>#*+=_|:~`-]|\d+[.)]?|\[(?:[ xX]\]?)?)*$/
const MAX_SIGNS = 40
const UNFINISHED_LINK = /(?<![\w\]\\])!?\[([^[\]]*)(?:\](?:\((?:[^()]|\([^()]*\)?)*)?)?$/
const UNFINISHED_SIGN = /(?<![\\*_~])(?:[*_~]+|\\|&#?\w{0,8})$/

/**
 * The length of the beginning of a growing text whose blocks stay as they are, whatever follows.
 * @param {string} text
 */
export function settledLength(text) {
  let [settled, offset, isAfterEmpty] = [0, 0, false]
  for (const line of readFences(text).lines) {
    if (isAfterEmpty && !line.fence && NEW_BLOCK.test(line.text)) settled = offset
    isAfterEmpty = !line.text.trim()
    offset += line.text.length + 1
  }
  return settled
}

/**
 * Ends a half-written text in the way that it is likely to go on, so that a reader sees no signs come and go.
 * @param {string} text
 */
export function completed(text) {
  const { lines } = readFences(text)
  const { text: last, fence } = lines[lines.length - 1]
  const before = lines.slice(0, -1).map(line => line.text)
  if (fence) return (/^[\s>]*(`*|~*)$/.test(last) ? before : [...before, last]).join('\n')
  if (readFences(last).open) return before.join('\n')
  const isUndecided = last.length < MAX_SIGNS ? ONLY_SIGNS.test(last) : /^[\s>|:-]*$/.test(last)
  return withRuleBelowHeader(isUndecided ? before : [...before, withSpansClosed(last)]).join('\n')
}

/** @param {string} line */
function withSpansClosed(line) {
  const [, marks, body] = /** @type {string[]} */ (LINE.exec(line))
  const ticks = readLine(body).unclosed.find(sign => sign[0] === '`')
  const withCode = ticks && !body.endsWith('`') ? body + ticks : ticks ? body.replace(/`+$/, '') : body
  const words = withCode.replace(UNFINISHED_LINK, '$1').replace(UNFINISHED_SIGN, '').trimEnd()
  return marks + words + readLine(words).unclosed.reverse().join('')
}

/**
 * A table's header is only text until the line below it is whole.
 * @param {string[]} lines
 */
function withRuleBelowHeader(lines) {
  const [above, header] = [lines.at(-2) ?? '', lines.at(-1) ?? '']
  const [, indent, cells] = /^([\s>]*)\|(.*)/.exec(header) ?? []
  if (!cells || /^[\s>]*\|/.test(above) || /^[\s|:]*-[\s|:-]*$/.test(cells) || /\|\s*:?-/.test(above)) return lines
  const titles = cells.replace(/(?<!\\)\|\s*$/, '')
  return [...lines.slice(0, -1), `${indent}|${titles} |`, `${indent}${'|-'.repeat(titles.split(/(?<!\\)\|/).length)}|`]
}
