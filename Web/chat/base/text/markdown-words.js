// Lists and notifications need their words at once and without the parser, so this goes line by line and knows only
// the usual forms. The server's `MarkdownWords` follows the same rules: see `Clients/vectors/markdown.json`.

import { cut } from './parse.js'

/** This bounds the time that a hostile text takes. */
const MAX_LENGTH = 2000
/** The marks of quotes and list items, and then the rest of the line. */
export const LINE = /^((?:[\s>]|(?:[-*+]|\d{1,9}[.)])[ \t])*)(.*)/s
export const FENCE = /^(?:`{3,}(?!.*`)|~{3,})/
const RULE = /^[\s>]*([-*_])(?:\s*\1){2,}\s*$/
const TABLE_RULE = /^(?=.*-)(?=.*\|)[-|:\s]+$/
export const DEFINITION = /^ *(\[[^\]]+\]): *<?(?:https?|mailto):\S+(?: +["'(].*)?\s*$/i
/** In "$5 or $6", the second sign closes nothing. Square brackets are more often escaped so that they make no link. */
export const FORMULA = new RegExp([
  /\$\$[^$`]+\$\$/, /\$[^$`*\s](?:[^$`\n]*[^$`\s])?\$(?![a-zA-Z\d])/, /\\\((?:[^\\]|\\(?![()[\]]))*\\\)/,
  /\\\[(?=[^=+*^_\\]*(?:[=+*^_]|\\(?!\])))(?:[^\\]|\\(?![()[\]]))*\\\]/,
].map(({ source }) => source).join('|'))
/** Chinese, Japanese and Korean go on after a bracket or a quotation mark without a space. */
export const EAST_ASIAN = /[\u3040-\u9fff\uac00-\ud7a3]/
/** Underscores and tildes within a URL belong to it. Those at its end may close an emphasis. */
const BARE_URL = /https?:\/\/[^\s<>[\]|`*\\]*[a-zA-Z\d/]/
const SIGNS = new RegExp([
  FORMULA, /\\([!-/:-@[-`{-~])/, /(?<ticks>`{1,4})(?!`)(.*?[^`])\k<ticks>(?!`)/, /<([^\s<>]+[:@][^\s<>]+)>/,
  /&(#?\w{1,8});/, /!?\[|\](?:\( ?(?:<[^<>]*>|(?:[^()\s]|\([^()\s]*\))*)(?: +["'][^()]*| )?\)|\[[^[\]]*\])?/,
  /\||(\*+|_+|~+|`+)/, BARE_URL,
].map(({ source }) => source).join('|'), 'g')
/** @type {Record<string, string>} */
const ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: '\xa0' }
const [LETTER, PUNCTUATION] = [/[\p{L}\p{N}]/u, /[!-/:-@[-`{-~]/]

/**
 * The beginning of a Markdown text without signs and empty lines. If the text goes on, its last signs need no partner.
 * @param {string} text
 */
export function markdownWords(text, goesOn = false) {
  /** @type {string[]} */
  const lines = cut(text, MAX_LENGTH).split(/\r?\n/)
  const labels = new Set(lines.map(line => DEFINITION.exec(line)?.[1].toLowerCase()))
  let [fence, formulaEnd, isQuoted, isTable, underline] = ['', '', false, false, -1]
  return lines.map((line, index) => {
    if (fence) {
      const code = line.replace(isQuoted ? /^[\s>]+/ : /^\s+/, '')
      return closes(fence, code) ? fence = '' : code
    }
    if (index === underline) return ''
    if (formulaEnd || /^\s*(\$\$|\\\[)\s*$/.test(line)) {
      formulaEnd = [formulaEnd, ''].includes(line.trim()) ? '' : formulaEnd || line.trim().replace('[', ']')
      return line
    }
    const [, marks, body] = /** @type {string[]} */ (LINE.exec(line.trimEnd()))
    const below = (lines[index + 1] ?? '').replace(/^[\s>]+/, '').trim()
    const isHeader = !isTable && body.includes('|') && TABLE_RULE.test(below)
    isTable = body !== '' && (isTable || isHeader || (goesOn && body[0] === '|'))
    ;[fence, isQuoted] = [FENCE.exec(body)?.[0] ?? '', marks.includes('>')]
    if (fence || !body || RULE.test(line) || DEFINITION.test(body)) return ''
    const item = marks.match(/[-*+]|\d+[.)]/g)?.at(-1)?.replace(/[-*+]/, '•') ?? ''
    if (isHeader || (!item && /^(=+|-+)$/.test(below))) underline = index + 1
    const task = item && /^\[([ xX])\] /.exec(body)?.[1]
    const bare = (task ? body.slice(4) : body).replace(/^#{1,6}(?: +(.*?)(?: +#+)?)?$/s, '$1')
    const isOpen = goesOn && index === lines.length - 1
    const whole = isOpen ? bare.replace(/\]\([^\s)]*$/, '$&)') : below ? bare.replace(/\\$/, '') : bare
    const { words } = readLine(whole, isOpen, isTable, labels)
    return `${task ? (task === ' ' ? '☐' : '☑') : item} ${words}`
  }).map(line => line.trim()).filter(Boolean).join('\n')
}

/** @param {string} fence @param {string} code a line without its indentation */
export const closes = (fence, code) => code.startsWith(fence) && !code.replaceAll(fence[0], '').trim()

/**
 * The words of one line, and the signs that it leaves open, in their order.
 * @param {string} line @param {Set<string | undefined>} labels those that the text defines, with their brackets
 */
export function readLine(line, dropsOpenSigns = false, isRow = false, labels = new Set()) {
  /** @type {string[]} */
  const pieces = []
  /** @type {number[]} The places of open brackets. */
  const brackets = []
  /** @type {{ place: number, sign: string }[]} */
  const open = []
  let from = 0
  for (const { 0: sign, 1: escaped, 3: code, 4: address, 5: entity, 6: signs, index = 0 } of line.matchAll(SIGNS)) {
    pieces.push(line.slice(from, index))
    from = index + sign.length
    const [place, run] = [pieces.length, signs?.[0]]
    pieces.push(escaped ?? code ?? address ?? (entity && characterOf(entity)) ?? sign)
    if (sign === '|' && isRow) pieces[place] = '\n'
    else if (/^!?\[/.test(sign)) brackets.push(place)
    else if (sign[0] === ']') {
      const start = brackets.pop() ?? 0
      if (start && (sign[1] === '(' || labels.has(sign.slice(1).toLowerCase()))) pieces[start] = pieces[place] = ''
    } else if (run === '`') open.push({ place, sign: run })
    else if (run && (run !== '~' || sign.length === 2)) {
      const [before, after] = [line[index - 1] ?? ' ', line[from] ?? ' ']
      while (pieces[place] && faces(run, before, after)) {
        const opener = open.filter(({ sign, place }) => sign === run && pieces[place]).pop()
        if (!opener) break
        for (const end of [opener.place, place]) pieces[end] = pieces[end].slice(1)
      }
      if (faces(run, after, before)) open.push({ place, sign: run })
    }
  }
  const unclosed = open.map(({ place }) => pieces[place]).filter(Boolean)
  if (dropsOpenSigns) for (const { place } of open) pieces[place] = ''
  const words = (pieces.join('') + line.slice(from)).split('\n').map(cell => cell.trim()).filter(Boolean).join(' · ')
  return { words, unclosed }
}

/**
 * Whether a sign of emphasis can belong to the character on one of its sides.
 * @param {string} sign @param {string} inner @param {string} outer
 */
const faces = (sign, inner, outer) =>
  /\S/.test(inner) && !(LETTER.test(outer) && (sign === '_' || (PUNCTUATION.test(inner) && !EAST_ASIAN.test(outer))))

/**
 * The character of a numeric entity or of one of the commonest names.
 * @param {string} name what stands between the & and the semicolon
 */
export function characterOf(name) {
  if (!/^#(\d+|x[\da-f]+)$/i.test(name)) return Object.hasOwn(ENTITIES, name) ? ENTITIES[name] : undefined
  const code = Number(`0${name.slice(1)}`)
  return code && code < 0x110000 && (code < 0xd800 || code > 0xdfff) ? String.fromCodePoint(code) : '\ufffd'
}
