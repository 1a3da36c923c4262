import { CANDIDATE, addressIn } from '../text/links.js'
import { readFences } from './fences.js'

/**
 * @typedef {any} Token of marked's lexer
 * @typedef {{ Lexer: any, Tokenizer: any }} Marked
 */

/** This is no character, so it can stand for a tab. The lexer would turn those that indent code into spaces. */
export const TAB = '\uffff'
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
    html() {}
    tag() {}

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
  const { lines } = readFences(text.replace(/\r\n?/g, '\n').replace(/[\0\uffff]/g, '\ufffd'))
  const isTooWide = (/** @type {string} */ line) =>
    /^[\s>|:-]*$/.test(line) && line.split('|').length * lines.length > MAX_CELLS
  if (lines.some(({ text }) => isTooWide(text))) throw new RangeError('the table has too many cells')
  return lines.map(({ text, fence }) =>
    fence ? text.slice(0, fence.indent.length) + text.slice(fence.indent.length).replaceAll('\t', TAB) : text)
    .join('\n')
}
