import { FENCE, LINE, closes } from '../text/markdown-words.js'

/**
 * @typedef {{ sign: string, indent: string }} Fence `indent` keeps a line in the quote or list item of the fence
 * @typedef {{ text: string, fence?: Fence }} Line `fence` is the one that is open where the line begins
 */

/**
 * The lines of a text, and the fence that is open at its end.
 * @param {string} text @returns {{ lines: Line[], open?: Fence }}
 */
export function readFences(text) {
  /** @type {Fence | undefined} */
  let open
  const lines = text.split('\n').map(text => {
    // Code also ends with the quote or list item that it is in.
    if (open && hasLeft(open, text)) open = undefined
    const fence = open
    if (!fence) open = openedBy(text)
    else if (isEnd(fence, text)) open = undefined
    return { text, fence }
  })
  return { lines, open }
}

/** @param {string} line */
function openedBy(line) {
  const [, marks, body] = /** @type {string[]} */ (LINE.exec(line))
  const sign = FENCE.exec(body)?.[0]
  return sign ? { sign, indent: marks.replace(/[^\s>]/g, ' ') } : undefined
}

/** @param {Fence} fence @param {string} line */
const hasLeft = ({ indent }, line) =>
  indent.includes('>') ? /^\s*[^\s>]/.test(line) : indent !== '' && /^(?:[-*+]|\d+[.)]) /.test(line)

/** @param {Fence} fence @param {string} line */
function isEnd({ sign, indent }, line) {
  const code = line.replace(/^[\s>]+/, '')
  const before = line.slice(0, line.length - code.length).replaceAll('\t', '    ')
  return before.length < indent.replaceAll('\t', '    ').length + 4 && before.includes('>') === indent.includes('>') &&
    closes(sign, code)
}
