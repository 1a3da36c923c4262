import { format } from './format.js'
import { findNames, fold, wordsBehindSigns } from './names.js'
import { parse } from './parse.js'

/** @typedef {{ id: string, name: string, username: string }} Named */

/** The server takes no more. */
const MAX_MENTIONS = 50

/** @type {Named} */
export const EVERYBODY = { id: 'all', name: 'all', username: 'all' }
/** Other chats have these words for it. */
export const ALSO_EVERYBODY = ['here', 'channel', 'everyone']

/**
 * The ids of those whom a text mentions, by their username or the name they chose. A quotation mentions nobody.
 * @param {string} text @param {Named[]} people @returns {string[]}
 */
export function mentionsIn(text, people) {
  const ids = idsByName(people)
  const written = unquoted(format(parse(text, [...ids.keys()]))).filter(({ kind }) => kind === 'mention')
  return [...new Set(written.flatMap(({ text }) => ids.get(fold(text.slice(1))) ?? []))].slice(0, MAX_MENTIONS)
}

/** @param {import('./format.js').Part[]} parts @returns {import('./format.js').Piece[]} */
const unquoted = parts => parts.filter(({ kind }) => kind !== 'quote')
  .flatMap(part => 'children' in part ? unquoted(part.children) : part)

/**
 * The words that look like mentions and reach nobody, each with the place of its @.
 * @param {string} text @param {Named[]} people
 */
export function unreachedIn(text, people) {
  const names = [...idsByName(people)].flatMap(([name, id]) => id ? name : [])
  const reached = findNames(text, names).map(({ start }) => start)
  const outsideCode = parse(text).flatMap(piece => piece.kind === 'text' ? wordsBehindSigns(piece.text) : [])
  return wordsBehindSigns(text)
    .filter(({ start }) => !text.startsWith('> ', text.lastIndexOf('\n', start) + 1))
    .filter(({ word, start }) => !reached.includes(start) && outsideCode.some(each => each.word === word))
}

/**
 * Whom a message mentions after an edit. Those whom its text never named stay: a program or a rename did that.
 * @param {{ text: string, mentions: string[] }} message @param {string} text @param {Named[]} people
 */
export function mentionsAfterEdit(message, text, people) {
  const named = mentionsIn(message.text, people)
  const unnamed = message.mentions.filter(id => !named.includes(id))
  return [...new Set([...mentionsIn(text, people), ...unnamed])].slice(0, MAX_MENTIONS)
}

/**
 * What to write behind an @ so that it means this person and nobody else.
 * @param {Named} person @param {Named[]} people
 */
export const spelling = (person, people) =>
  mentionsIn(`@${person.name}`, people).join() === person.id ? person.name : person.username

/**
 * Anybody can choose any name, so a username goes first, and a name that two have means neither.
 * @param {Named[]} people
 */
function idsByName(people) {
  /** @type {Map<string, string | null>} */
  const ids = new Map()
  for (const { id, name } of people) ids.set(fold(name), ids.has(fold(name)) ? null : id)
  if (people.includes(EVERYBODY)) for (const word of ALSO_EVERYBODY) ids.set(word, EVERYBODY.id)
  for (const { id, username } of people) ids.set(fold(username), id)
  return ids
}
