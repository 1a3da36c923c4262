import { format } from './format.js'
import { findNames, fold, spellingsOf, wordsBehindSigns } from './names.js'
import { parse } from './parse.js'

/**
 * An outsider is not in the chat. Their names mention nobody, not even a member whose name is the beginning of one.
 * @typedef {{ id: string, name: string, username: string, guest?: boolean, isOutsider?: boolean }} Named
 */

/** The server takes no more. */
export const MAX_MENTIONS = 50

/** @type {Named} */
export const EVERYBODY = { id: 'all', name: 'all', username: 'all' }
/** Other chats have these words for it. */
export const ALSO_EVERYBODY = ['here', 'channel', 'everyone']

/**
 * The ids of those whom a text mentions, by their username or the name they chose. A quotation mentions nobody.
 * @param {string} text @param {Named[]} people @returns {string[]}
 */
export const mentionsIn = (text, people) => allNamedIn(text, people).slice(0, MAX_MENTIONS)

/**
 * The same, with those beyond the limit.
 * @param {string} text @param {Named[]} people @returns {string[]}
 */
export function allNamedIn(text, people) {
  const ids = idsByName(people)
  const written = unquoted(format(parse(text, [...ids.keys()]))).filter(({ kind }) => kind === 'mention')
  return [...new Set(written.flatMap(({ text }) => ids.get(fold(text.slice(1))) ?? []))]
}

/**
 * The id of the person behind a mention in a message that was sent. Its sender has chosen whom it mentions, so a
 * guest's display name counts here if nobody else fits.
 * @param {string} text @param {Named[]} mentioned @returns {string | undefined}
 */
export const personBehind = (text, mentioned) =>
  mentionsIn(text, mentioned)[0] ?? mentionsIn(text, mentioned.map(person => ({ ...person, guest: false })))[0]

/** @param {import('./format.js').Part[]} parts @returns {import('./format.js').Piece[]} */
const unquoted = parts => parts.filter(({ kind }) => kind !== 'quote')
  .flatMap(part => 'children' in part ? unquoted(part.children) : part)

/**
 * The words that look like mentions and reach nobody, each with the place of its @.
 * @param {string} text @param {Named[]} people
 */
export function unreachedIn(text, people) {
  const reached = reachedIn(text, people).map(({ start }) => start)
  const outsideCode = parse(text).flatMap(piece => piece.kind === 'text' ? wordsBehindSigns(piece.text) : [])
  return wordsBehindSigns(text)
    .filter(({ start }) => !text.startsWith('> ', text.lastIndexOf('\n', start) + 1))
    .filter(({ word, start }) => !reached.includes(start) && outsideCode.some(each => each.word === word))
}

/**
 * Each mention in a group that could be the beginning of somebody else's name, up to the first letter after it, or
 * with `isExact` up to the end of that word.
 * @param {string} text @param {Named[]} people
 */
export function longerNamesIn(text, people, isExact = false) {
  if (!/[@＠]/.test(text) || !people.includes(EVERYBODY)) return []
  return reachedIn(text, people).flatMap(({ start, end, id }) => {
    const [next] = (isExact ? /^[^\p{L},:\n]?\p{L}{1,16}/u : /^[^\p{L},:\n]?\p{L}/u).exec(text.slice(end)) ?? []
    return next && id !== EVERYBODY.id ? text.slice(start + 1, end) + next : []
  })
}

/** @param {string} text @param {Named[]} people */
function reachedIn(text, people) {
  const ids = idsByName(people)
  return findNames(text, [...ids.keys()])
    .map(({ start, end }) => ({ start, end, id: ids.get(fold(text.slice(start + 1, end))) })).filter(({ id }) => id)
}

/**
 * A reply also mentions the person whom it quotes, unless that is its sender or the list is full.
 * @param {string[]} mentions @param {string | undefined} quotedId @param {string | undefined} senderId
 */
export const withQuoted = (mentions, quotedId, senderId) =>
  quotedId && quotedId !== senderId ? [...new Set([...mentions, quotedId])].slice(0, MAX_MENTIONS) : mentions

/**
 * What to write behind an @ so that it means this person and nobody else.
 * @param {Named} person @param {Named[]} people
 */
export const spelling = (person, people) =>
  mentionsIn(`@${person.name}`, people).join() === person.id ? person.name : person.username

/** @param {Named} person */
const namesOf = ({ username, name }) => [username, name]

/**
 * Anybody can choose any name, so a username goes first, and a name that two have means neither. A guest could take a
 * colleague's display name, so a guest's counts as an outsider's.
 * @param {Named[]} people
 */
function idsByName(people) {
  /** @type {Map<string, string | null>} */
  const ids = new Map()
  const members = people.filter(({ isOutsider }) => !isOutsider)
  for (const { id, name, guest } of members) if (!guest) ids.set(fold(name), ids.has(fold(name)) ? null : id)
  if (people.includes(EVERYBODY)) for (const word of ALSO_EVERYBODY) ids.set(word, EVERYBODY.id)
  for (const { id, username } of members) ids.set(fold(username), id)
  /** @param {string} name @param {string | null} id */
  const addIfFree = (name, id = null) => ids.has(fold(name)) || ids.set(fold(name), id)
  for (const name of members.flatMap(member => member.guest ? [member.username] : namesOf(member))) {
    for (const other of spellingsOf(name).slice(1)) addIfFree(other, ids.get(fold(name)))
  }
  const outsidersAndGuests = people.filter(({ isOutsider, guest }) => isOutsider || guest)
  for (const name of outsidersAndGuests.flatMap(namesOf).flatMap(spellingsOf)) addIfFree(name)
  return ids
}
