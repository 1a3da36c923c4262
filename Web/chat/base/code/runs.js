/**
 * @typedef {string | { type: string, alias?: string | string[], content: Token | Token[] }} Token as Prism makes it
 * @typedef {{ length: number, color: string }} Run Characters of one colour, which is empty for plain text. A run holds
 *   no text, so nothing that Prism returns can change what a message says.
 */

/** Each run becomes a node of the page. The code after this many stays plain. */
export const MAX_RUNS = 5000

/** The colours in `base/code/code.css`, each with the types of tokens that get it. */
const TYPES = {
  comment: ['comment', 'prolog', 'doctype', 'cdata', 'coord'],
  keyword: ['keyword', 'atrule', 'rule', 'important', 'tag', 'selector', 'directive'],
  string: ['string', 'char', 'attr-value', 'regex', 'url', 'inserted'],
  value: ['number', 'boolean', 'constant', 'symbol', 'variable', 'null', 'entity', 'datetime'],
  name: ['function', 'class-name', 'builtin', 'property', 'attr-name', 'key', 'annotation', 'decorator', 'target'],
  removed: ['deleted'],
  '': ['interpolation', 'script', 'style'],
}
const COLORS = new Map(Object.entries(TYPES).flatMap(([color, types]) => types.map(type => [type, color])))

/**
 * Flattens nested tokens. One whose type has no colour takes that of the token around it.
 * @param {Token[]} tokens @returns {Run[]}
 */
export function runsOf(tokens) {
  /** @type {Run[]} */
  const runs = []
  add(tokens, '')
  return runs.slice(0, MAX_RUNS)

  /** @param {Token | Token[]} token @param {string} color */
  function add(token, color) {
    if (Array.isArray(token)) {
      for (const each of token) add(each, color)
    } else if (typeof token !== 'string') {
      const known = [token.type, token.alias ?? []].flat().find(type => COLORS.has(type))
      add(token.content, COLORS.get(known ?? '') ?? color)
    } else if (runs.at(-1)?.color === color) {
      runs[runs.length - 1].length += token.length
    } else if (token) {
      runs.push({ length: token.length, color })
    }
  }
}
