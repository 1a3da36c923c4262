import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { spelling, unreachedIn } from '../../base/text/mentions.js'
import { beginsNameOf, findNames } from '../../base/text/names.js'
import { handleOf } from '../../base/text/summary.js'
import { mayAddTo } from '../rights.js'

/**
 * @typedef {import('/client.js').User} User
 * @typedef {import('../../base/text/mentions.js').Named} Named
 */

const SHOWN = 3

/**
 * Says that a name in the field reaches nobody, and offers those whom it may mean.
 * @param {HTMLElement} place @param {HTMLTextAreaElement} field @param {import('/client.js').Chat} chat
 * @param {Named[]} people @param {{ word: string, start: number }} unreached
 */
export async function show(place, field, chat, people, { word, start }) {
  if (place.hidden) return
  const text = field.value
  /** @param {Named} person @returns {number | undefined} where their whole name ends, if that is what was written */
  const endOf = ({ name, username }) => findNames(text, [name, username]).find(each => each.start === start)?.end
  const named = /** @type {User[]} */ (people.filter(each => each.isOutsider && endOf(each)))
  // A member may be meant in "@ann will you come", although there is an Ann Will, but hardly in "@Ann Will".
  const mayBeMeant = (/** @type {User} */ member) =>
    named.length ? /^ \p{Ll}/u.test(text.slice(endOf(member) ?? text.length)) : beginsNameOf(word, member)
  const members = chat.members.filter(each => !each.disabled && each.id !== roost.me?.id && mayBeMeant(each))
  const sentence = element('span', {}, t('{name} reaches nobody.', { name: `@${word}` }))
  const anyway = element('button', { className: 'link' }, t('Send anyway'))
  const offers = buttons(members, name => t('Mention {name}', { name }), mention)
  place.replaceChildren(sentence, ...offers, anyway)

  const found = named.length ? named
    : (await roost.findPeople(word).catch(() => [])).filter(({ id }) => !chat.members.some(each => each.id === id))
  const outsiders = found.some(endOf) ? found.filter(endOf) : members.length ? [] : found
  if (!outsiders.length) return
  if (outsiders.length === 1) sentence.textContent = t('{name} is not in this group.', { name: outsiders[0].name })
  if (!mayAddTo(chat.conversation)) return sentence.append(' ', t('An admin can add people.'))
  sentence.after(...buttons(outsiders, name => t('Add {name}', { name }), async person => {
    if (await attempt(chat.addPeople([person.id]).then(() => true), 'add')) mention(person)
  }))

  /** @param {User} person */
  function mention(person) {
    if (field.value !== text) return
    const known = [...people.filter(({ id }) => id !== person.id), { ...person, isOutsider: false }]
    const name = spelling(person, known)
    field.setRangeText(name, start + 1, endOf(person) ?? start + 1 + word.length)
    // A comma ends the name where it would otherwise form somebody else's with the next word.
    const end = start + 1 + name.length
    if (unreachedIn(field.value, known).some(each => each.start === start)) field.setRangeText(',', end, end)
    if (field.value.endsWith(name)) field.value += ' '
    field.dispatchEvent(new Event('input', { bubbles: true }))
    field.focus()
  }
}

/** @param {User[]} people @param {(name: string) => string} label @param {(person: User) => void} choose */
const buttons = (people, label, choose) => people.slice(0, SHOWN).map(person => {
  const isShared = people.some(other => other !== person && other.name === person.name)
  return element('button', { type: 'button', className: 'link', onclick: () => choose(person) },
    label(isShared ? `${person.name} (${handleOf(person)})` : person.name))
})
