import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { beginsNameOf, searchable } from '../../base/text/names.js'
import { handleOf, titleOf } from '../../base/text/summary.js'
import { bestMatches } from './best-match.js'
import { OPERATORS, PARTS, dateOf, parseQuery, periodOf, spell } from './query.js'

/**
 * @typedef {import('/client.js').SearchOptions} Options
 * @typedef {{ label: string, value: string, options: Options }} Meaning
 * @typedef {{ label: string, text: string, take?: () => void }} Suggestion `text` is what the field then has
 */

const SHOWN = 8

/** @type {Map<string, Meaning>} What the user has last picked for each operator. Names alone can be ambiguous. */
const picked = new Map()

/** @type {Record<string, (value: string) => Promise<Meaning[]> | Meaning[]>} What the beginning of a value may mean. */
const MEANINGS = {
  async from(value) {
    const near = [roost.me, ...roost.conversations().items.flatMap(chat => [chat.peer, chat.lastMessage?.sender])]
      .flatMap(person => person && beginsNameOf(value, person) ? person : [])
    const all = value === 'me' && roost.me ? [roost.me] : [...near, ...await roost.findPeople(value).catch(() => [])]
    const people = [...new Map(all.map(person => [person.id, person])).values()]
    const named = people.filter(({ username }) => username === value)
    return (named.length ? named : people).map(person => {
      const isShared = people.some(other => other !== person && other.name === person.name)
      const label = isShared ? `${person.name} ${handleOf(person)}` : person.name
      return { label, value: person.name, options: { from: person.id } }
    })
  },
  in: async value => (await findChats(value))
    .map(chat => ({ label: titleOf(chat), value: chat.title, options: { conversationId: chat.id } })),
  has: value => PARTS.filter(part => `${part}s`.startsWith(value.toLowerCase())).map(has =>
    ({ label: { file: t('Photo or file'), link: t('Link'), poll: t('Poll') }[has], value: has, options: { has } })),
  before: value => days(value, ({ start }) => ({ before: start })),
  after: value => days(value, ({ end }) => ({ after: end })),
}

/** @param {string} typed @param {(period: { start: number, end: number }) => Options} bound */
function days(typed, bound) {
  return (typed ? [typed] : [1, 7, 30].map(back => dateOf(roost.now(), back))).flatMap(value => {
    const period = periodOf(value, roost.now())
    return period ? { label: value, value, options: bound(period) } : []
  })
}

/**
 * The notes have the user's own name as their title, and are also found by what the chat calls them.
 * @param {string} name
 */
export function loadedChats(name) {
  const { items } = roost.conversations()
  const meansNotes = bestMatches([{ title: t('Notes to yourself') }, { title: t('Saved message') }], name).length > 0
  return [...new Set([...bestMatches(items, name), ...items.filter(({ type }) => meansNotes && type === 'self')])]
}

/**
 * The user's chats with this in their name, also those that are not loaded yet.
 * @param {string} name
 */
export async function findChats(name) {
  if (name && roost.conversations().hasMore) await roost.conversations().find(name).catch(() => {})
  return loadedChats(name)
}

/**
 * Works out what a text asks for. With a `problem`, a search would find other things than were meant.
 * @param {string} text
 * @returns {Promise<{ words?: string, options: Options, suggestions: Suggestion[], problem?: string }>}
 */
export async function interpret(text) {
  const options = {}
  /** @type {Suggestion[] | undefined} */
  let suggestions
  for (const { name, value, start, end } of parseQuery(text).operators) {
    const fits = (/** @type {Meaning} */ meaning) =>
      searchable(spell(name, meaning.value.replace(/^[@#]/, ''))) === searchable(spell(name, value))
    const earlier = picked.get(name)
    const all = earlier && fits(earlier) ? [earlier] : await MEANINGS[name](value)
    // A name of several words needs no quotes.
    const whole = all.find(meaning => meaning.value.length > value.length && meaning.value.includes(' ') &&
      `${text.slice(end - value.length)} `.toLowerCase().startsWith(`${meaning.value.toLowerCase()} `))
    if (whole) {
      const rest = text.slice(end - value.length + whole.value.length)
      return interpret(text.slice(0, start) + spell(name, whole.value) + rest)
    }
    const meant = all.some(fits) ? all.filter(fits) : all
    const isClear = value && meant.length === 1
    if (!isClear || (end === text.length && !all.every(fits))) {
      suggestions = all.slice(0, SHOWN).map(meaning => ({
        label: meaning.label, text: text.slice(0, start) + spell(name, meaning.value) + text.slice(end).trimStart(),
        take: () => picked.set(name, meaning),
      }))
    }
    if (!isClear) return { options, suggestions: suggestions ?? [], problem: all.length ? '' : problemWith(name) }
    Object.assign(options, meant[0].options)
  }
  return { words: parseQuery(text).words, options, suggestions: suggestions ?? unusedOperators(text) }
}

/** @param {string} name */
const problemWith = name => ({
  from: t('There is nobody by that name.'), in: t('You have no chat by that name.'), has: `has:${PARTS.join(', has:')}`,
})[name] ?? t('Write a date like {date}.', { date: dateOf(roost.now(), 0) })

/** @param {string} text @returns {Suggestion[]} */
function unusedOperators(text) {
  const [begun = ''] = /\S*$/.exec(text) ?? []
  return OPERATORS.filter(name => !parseQuery(text).operators.some(each => each.name === name)).map(name => {
    const before = name.startsWith(begun.toLowerCase()) ? text.slice(0, text.length - begun.length) : `${text} `
    return { label: `${name}:`, text: `${before}${name}:` }
  })
}
