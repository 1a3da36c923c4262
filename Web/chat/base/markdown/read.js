import { completed, settledLength } from './growing.js'
import { beginning, partsOf } from './parts.js'

/**
 * @typedef {import('./parts.js').Context & { text: string, goesOn: boolean, limit: number }} Question
 * @typedef {{ parts: import('./parts.js').Part[], isCut: boolean, settled: Settled }} Answer
 * @typedef {{ length: number, count: number }} Settled the characters and the parts that need not be read again
 */

/**
 * What to draw for a text.
 * @param {(text: string) => import('./lexer.js').Token[]} lex @param {Question} question @returns {Answer}
 */
export function read(lex, { text, goesOn, limit, ...context }) {
  if (!goesOn) return { ...beginning(partsOf(lex(text), context), limit), settled: { length: 0, count: 0 } }
  const length = settledLength(text)
  const [head, tail] = [text.slice(0, length), completed(text.slice(length))].map(text => partsOf(lex(text), context))
  return { parts: [...head, ...tail], isCut: false, settled: { length, count: head.length } }
}
