import { UNSPACED } from './links.js'

/**
 * @typedef {{ kind: string, text: string, label?: string }} Piece what `parse` gives
 * @typedef {{ kind: string, children: Part[], number?: number }} Span
 * @typedef {Piece | Span} Part
 */

/** Stands for code, a link or a mention, whose signs mean nothing here. */
const OBJECT = '\ufffc'

/** @type {Record<string, string>} WhatsApp's signs, and the doubled ones of Markdown, which bots write. */
const STYLES = { '*': 'bold', '**': 'bold', _: 'italic', '~': 'struck', '~~': 'struck' }
const LINE = /^(?:(?<quote>>(?: |$))|(?<bullets>[-*•] +(?=\S))|(?<numbers>\d{1,3}\. +(?=\S)))?/

const BEFORE = String.raw`^$|[\s*_~"'¿¡\p{Ps}\p{Pi}\p{Pf}\p{Pd}\p{Extended_Pictographic}\ufe0f、。，：；！？،]$`
const AFTER = String.raw`^$|^(?![\p{L}\p{M}\p{N}/])`
/** Where words have no spaces, signs stand right beside letters. But a tilde there means "to", or a long vowel. */
const EDGES = {
  spaced: { before: new RegExp(BEFORE, 'u'), after: new RegExp(AFTER, 'u') },
  any: { before: new RegExp(`${BEFORE}|${UNSPACED}$`, 'u'), after: new RegExp(`${AFTER}|^${UNSPACED}`, 'u') },
}
/** Signs around mere punctuation are a face, such as (*_*). */
const CONTENT = /[\p{L}\p{N}\p{Extended_Pictographic}\ufffc]/u

/**
 * Arranges the pieces of a text in quotes, lists and styled spans. Signs that have no partner in their line stay.
 * @param {Piece[]} pieces @returns {Part[]}
 */
export function format(pieces) {
  /** @type {Piece[]} In reverse, so that they can be popped. */
  const objects = pieces.flatMap(({ kind, text, ...more }) => kind === 'text'
    ? Array.from(text.matchAll(/\ufffc/g), () => ({ kind, text: OBJECT })) : [{ kind, text, ...more }]).reverse()
  /** @param {string} text @returns {Part[]} */
  const plain = text => text.split(/(\ufffc)/).filter(Boolean)
    .map(text => text === OBJECT ? /** @type {Piece} */ (objects.pop()) : { kind: 'text', text })
  const lines = pieces.map(({ kind, text }) => kind === 'text' ? text : OBJECT).join('').split(/\r?\n/)

  /** @type {Span[]} */
  const blocks = []
  for (const line of lines) {
    const { 0: sign, groups = {} } = /** @type {RegExpExecArray} */ (LINE.exec(line))
    const kind = Object.keys(groups).find(name => groups[name]) ?? 'lines'
    const children = styled(line.slice(sign.length), plain)
    const goesOn = blocks.at(-1)?.kind === kind
    if (!goesOn) blocks.push({ kind, children: [] })
    const block = blocks[blocks.length - 1].children
    if (kind === 'bullets' || kind === 'numbers') block.push({ kind: 'item', children, number: parseInt(sign) })
    else block.push(...(goesOn ? plain('\n') : []), { kind: 'lines', children })
  }
  return blocks
}

/** @param {string} line @param {(text: string) => Part[]} plain @returns {Part[]} */
function styled(line, plain) {
  /** @type {Part[][]} The innermost is last. */
  const open = [[]]
  let from = 0
  for (const { index, sign, opens } of pairedSigns(line)) {
    const children = open[open.length - 1]
    for (const part of plain(line.slice(from, index))) children.push(part)
    from = index + sign.length
    if (opens) open.push([])
    else open[open.length - 2].push({ kind: STYLES[sign], children: /** @type {Part[]} */ (open.pop()) })
  }
  return open[0].concat(plain(line.slice(from)))
}

/**
 * The signs that open or close a span, from left to right. Each kind is open once at most, which bounds the nesting.
 * @param {string} line
 */
function pairedSigns(line) {
  /** @type {{ index: number, sign: string, opens: boolean }[]} */
  const paired = []
  /** @type {typeof paired} */
  let waiting = []
  for (const { 0: sign, index = 0 } of line.matchAll(/\*+|_+|~+/g)) {
    if (!STYLES[sign]) continue
    const end = index + sign.length
    const [before, after] = [line.slice(Math.max(0, index - 2), index), line.slice(end, end + 2)]
    const edges = STYLES[sign] === 'struck' ? EDGES.spaced : EDGES.any
    const place = waiting.findIndex(opener => opener.sign === sign)
    if (place >= 0 && /\S$/.test(before) && edges.after.test(after)) {
      const [opener] = waiting.splice(place)
      if (CONTENT.test(line.slice(opener.index, index))) paired.push(opener, { index, sign, opens: false })
    } else if (/^\S/.test(after) && edges.before.test(before)) {
      waiting = [...waiting.filter(opener => opener.sign !== sign), { index, sign, opens: true }]
    }
  }
  return paired.sort((one, other) => one.index - other.index)
}

/**
 * The words without their signs, for one line.
 * @param {Part[]} parts @returns {string}
 */
export const wordsOf = parts => parts.map(part => {
  const words = 'text' in part ? part.label ?? part.text : wordsOf(part.children)
  if ('number' in part) return ` ${part.number ? `${part.number}.` : '•'} ${words} `
  return part.kind === 'block' || part.kind === 'quote' ? ` ${words} ` : words
}).join('')
