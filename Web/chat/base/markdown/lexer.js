import { CANDIDATE, addressIn } from '../text/links.js'
import { DEFINITION, EAST_ASIAN, FORMULA } from '../text/markdown-words.js'
import { readFences } from './fences.js'

/**
 * @typedef {any} Token of marked's lexer
 * @typedef {{ Lexer: any, Tokenizer: any }} Marked
 */

/** This is no character, so it can stand for a tab. The lexer would turn those that indent code into spaces. */
export const TAB = '\uffff'
/** Nor is this. Between punctuation and a sign of emphasis, it makes the lexer see a letter there. */
export const FILLER = '\ufffe'
const EDGE = String.raw`[^\p{L}\p{N}\s*~\\]`
const TIGHT_EMPHASIS = new RegExp(
  `(?<=${EDGE})(?=\\*{1,3}${EAST_ASIAN.source})|(?<=${EAST_ASIAN.source}\\*{1,3})(?=${EDGE})`, 'gu')
const [FORMULAS, FIRST_FORMULA] = [new RegExp(FORMULA, 'g'), new RegExp(`^(?:${FORMULA.source})`)]
const FORMULA_BLOCK = /^ {0,3}(?:\$\$|\\\[) *\n(?:.+\n){1,200}? *(?:\$\$|\\\]) *(?=\n|$)/
/** The lexer fills up short rows, so a small text can ask for millions of cells. */
const MAX_CELLS = 500_000
const ADDRESS = new RegExp(`^${CANDIDATE}`, 'iu')
const BLOCK_START = /\n {0,3}(?:[-*+] |1[.)] |[>#|]|```|~~~)/

/**
 * Returns a function that makes marked's tokens of a text, by the rules of a chat.
 * @param {Marked} marked @returns {(text: string) => Token[]}
 */
export function lexerOf({ Lexer, Tokenizer }) {
  class ChatTokenizer extends Tokenizer {
    // HTML stays text.
    tag() {}

    /**
     * In place of a block of HTML, this takes a formula whose lines could look like a list or a heading.
     * @param {string} rest
     */
    html(rest) {
      const raw = FORMULA_BLOCK.exec(rest)?.[0]
      return raw ? { type: 'formula', raw } : undefined
    }

    /** @param {string} rest */
    escape(rest) {
      const raw = FIRST_FORMULA.exec(rest)?.[0]
      return raw ? { type: 'formula', raw } : super.escape(rest)
    }

    /**
     * Text ends where a formula may begin.
     * @param {string} rest
     */
    inlineText(rest) {
      const token = super.inlineText(rest)
      const end = token?.raw.indexOf('$', 1)
      return end > 0 ? super.inlineText(rest.slice(0, end)) : token
    }

    /**
     * No sign within a formula ends an emphasis.
     * @param {string} rest @param {string} masked @param {string} before
     */
    emStrong(rest, masked, before) {
      if (!/^[*_]/.test(rest)) return
      let signs = masked.slice(-rest.length)
      for (const { 0: { length }, index = 0 } of rest.matchAll(FORMULAS)) {
        signs = signs.slice(0, index) + 'a'.repeat(length) + signs.slice(index + length)
      }
      return super.emStrong(rest, signs, before)
    }

    /**
     * A line such as "[1]: done" defines no link.
     * @param {string} rest
     */
    def(rest) {
      const token = super.def(rest)
      return token && DEFINITION.test(token.raw.replaceAll('\n', ' ')) ? token : undefined
    }

    /**
     * Without its closing fence, marked takes code only if a line feed ends it.
     * @param {string} rest
     */
    fences(rest) { return /^ {0,3}(```|~~~)/.test(rest) ? super.fences(rest) ?? super.fences(`${rest}\n`) : undefined }

    /**
     * One tilde means "about" or "to" more often than not.
     * @param {string} rest
     */
    del(rest) { return rest.startsWith('~~') ? super.del(rest) : undefined }

    /**
     * An address ends where it does in any other message.
     * @param {string} rest
     */
    url(rest) {
      const raw = addressIn(ADDRESS.exec(rest)?.[0] ?? '')
      return raw ? { type: 'address', raw } : undefined
    }

    /**
     * Only a paragraph can be underlined, but marked would also take a list or code.
     * @param {string} rest
     */
    lheading(rest) {
      const token = super.lheading(rest)
      return token && !BLOCK_START.test(token.text) ? token : undefined
    }
  }
  return text => new Lexer({ gfm: true, tokenizer: new ChatTokenizer() }).lex(prepared(text))
}

/** @param {string} text */
function prepared(text) {
  const { lines } = readFences(text.replace(/\r\n?/g, '\n').replace(/[\0\ufffe\uffff]/g, '\ufffd'))
  const isTooWide = (/** @type {string} */ line) =>
    /^[\s>|:-]*$/.test(line) && line.split('|').length * lines.length > MAX_CELLS
  if (lines.some(({ text }) => isTooWide(text))) throw new RangeError('the table has too many cells')
  return lines.map(({ text, fence }) =>
    fence ? text.slice(0, fence.indent.length) + text.slice(fence.indent.length).replaceAll('\t', TAB)
    : text.replace(TIGHT_EMPHASIS, FILLER)).join('\n')
}
