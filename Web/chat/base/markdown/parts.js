import { withContacts } from '../text/contacts.js'
import { targetOf } from '../text/links.js'
import { characterOf } from '../text/markdown-words.js'
import { findNames } from '../text/names.js'
import { cut } from '../text/parse.js'
import { FILLER, TAB } from './lexer.js'

/**
 * @typedef {import('./lexer.js').Token} Token
 * @typedef {{ kind: string, value?: string | number, children: Part[], code?: string }} Span `value` depends on the
 *   kind: an address, a level, a first number, an alignment or a language. `code` is all of a block's text
 * @typedef {string | Span} Part
 * @typedef {{ names: string[], entities: Record<string, string> }} Context who is mentioned, and what entities mean
 */

/** A text whose elements are nested deeper than this is shown as it was written. */
const MAX_DEPTH = 40
/** A text with more elements than this is shown as it was written. */
const MAX_SPANS = 20_000
/** The addresses that a link may have. For any other, or a longer one, only the label is shown. */
const SAFE_ADDRESS = /^(?:https?:\/\/|mailto:)\P{Cc}{1,4096}$/iu
/** @type {Record<string, string>} */
const STYLES = { strong: 'bold', em: 'italic', del: 'struck' }

const asWritten = (/** @type {string} */ text) => text.replaceAll(TAB, '\t').replaceAll(FILLER, '')

/**
 * Turns tokens into what the page draws. Throws if there is more of it, or it is nested deeper, than a page can bear.
 * @param {Token[]} tokens @param {Context} context @returns {Part[]}
 */
export function partsOf(tokens, { names, entities }) {
  let [depth, spans, isInLink] = [0, 0, false]
  return blocks(tokens)

  /** @param {string} kind @param {Part[]} children @param {Span['value']} [value] @returns {Span} */
  function span(kind, children, value) {
    if (++spans > MAX_SPANS) throw new RangeError('the text has too many parts')
    return value === undefined ? { kind, children } : { kind, children, value }
  }

  /** @param {Token[]} tokens @param {(token: Token) => Part | Part[]} convert */
  function nested(tokens, convert) {
    if (++depth > MAX_DEPTH) throw new RangeError('the text is nested too deeply')
    const parts = tokens.flatMap(convert)
    depth--
    return parts
  }

  /** @param {Token[]} tokens @returns {Part[]} */
  function blocks(tokens) { return nested(tokens, block) }

  /** @param {Token} token @returns {Part | Part[]} */
  function block(token) {
    switch (token.type) {
      case 'paragraph': case 'text': return span('paragraph', inlines(token.tokens))
      case 'heading': return span('heading', inlines(token.tokens), token.depth)
      case 'blockquote': return span('quote', blocks(token.tokens))
      case 'formula': return span('paragraph', [asWritten(token.raw)])
      case 'hr': return span('rule', [])
      case 'list': return token.ordered ? span('numbers', token.items.map(item), token.start)
        : span('bullets', token.items.map(item))
      case 'table': return span('table', [row(token.header, 'header', token.align),
        ...token.rows.map((/** @type {Token[]} */ cells) => row(cells, 'cell', token.align))])
      case 'code': {
        const code = asWritten(token.text)
        return { ...span('block', code ? [code] : [], /^[\w+#.-]{0,30}/.exec(token.lang ?? '')?.[0]), code }
      }
      default: return []
    }
  }

  /** @param {Token} token */
  function item({ task, checked, tokens }) { return span(task ? (checked ? 'done' : 'task') : 'item', blocks(tokens)) }

  /** @param {Token[]} cells @param {string} kind @param {(string | null)[]} align */
  function row(cells, kind, align) {
    return span('row', cells.map(({ tokens }, column) => span(kind, inlines(tokens), align[column] ?? undefined)))
  }

  /** @param {Token[]} tokens @returns {Part[]} */
  function inlines(tokens) {
    /** @type {Part[]} */
    const joined = []
    for (const part of nested(tokens, token => inline(token, tokens))) {
      if (typeof part === 'string' && typeof joined.at(-1) === 'string') joined[joined.length - 1] += part
      else joined.push(part)
    }
    return isInLink ? joined : joined.flatMap(part => typeof part === 'string' ? withMentions(part) : [part])
  }

  /** @param {Token} token @param {Token[]} siblings @returns {Part | Part[]} */
  function inline(token, siblings) {
    const { type, raw, href } = token
    if (type in STYLES) return span(STYLES[type], inlines(token.tokens))
    switch (type) {
      case 'codespan': return span('code', [decoded(token.text)])
      case 'formula': return asWritten(raw)
      case 'br': return '\n'
      case 'escape': return raw.slice(1)
      case 'image': return link(decoded(href), () => [decoded(token.text)])
      case 'link': return link(decoded(href), () => raw[0] === '<' ? [raw.slice(1, -1)] : inlines(token.tokens))
      case 'address': return /^w/i.test(raw) && /[\w@./-]$/.test(siblings[siblings.indexOf(token) - 1]?.raw ?? '')
        ? raw : link(targetOf(decoded(raw)), () => [decoded(raw)])
      default: return decoded(raw.replace(/[ \t]*\n[ \t]*/g, '\n'))
    }
  }

  /**
   * An address of any other kind leaves only its label.
   * @param {string} address @param {() => Part[]} label
   */
  function link(address, label) {
    if (isInLink || !SAFE_ADDRESS.test(address)) return label()
    isInLink = true
    const children = label().filter(Boolean)
    isInLink = false
    // A reference repeats a long address for a few characters.
    spans += Math.floor(address.length / 100)
    return span('link', children.length ? children : [address], address)
  }

  /** @param {string} text */
  function decoded(text) {
    return asWritten(text).replace(/&(#?\w{1,32});/g,
      (whole, name) => characterOf(name) ?? entities[whole] ?? whole)
  }

  /** @param {string} text @returns {Part[]} */
  function withMentions(text) {
    let from = 0
    const parts = findNames(text, names).flatMap(({ start, end }) =>
      [text.slice(from, start), span('mention', [text.slice(start, from = end)])])
    return [...parts, text.slice(from)].flatMap(part =>
      typeof part === 'string' ? withContacts(part, (target, label) => span('link', [label], target)) : [part])
  }
}

/**
 * The first parts, with about `length` characters, and whether any were left out.
 * @param {Part[]} parts @param {number} length
 */
export function beginning(parts, length) {
  let isCut = false
  /** @param {Part[]} parts @returns {Part[]} */
  const first = parts => parts.flatMap((/** @type {Part} */ part) => {
    const size = typeof part === 'string' ? part.length : 1
    isCut ||= size > length
    if (length <= 0) return []
    const room = length
    length -= size
    if (typeof part === 'string') return /** @type {Part[]} */ ([cut(part, room)])
    return [['row', 'link'].includes(part.kind) ? whole(part) : { ...part, children: first(part.children) }]
  })
  /** @param {Span} part */
  const whole = part => {
    length -= sizeOf(part)
    return part
  }
  return { parts: first(parts), isCut }
}

/** @param {Part} part @returns {number} */
const sizeOf = part =>
  typeof part === 'string' ? part.length : part.children.reduce((sum, child) => sum + sizeOf(child), 1)
