import { element, write } from './dom.js'
import { admission } from './groups/invitation.js'
import { t } from './language.js'
import { nameOf } from './text/summary.js'

/** @typedef {{ id: string, name: string, avatar: string | null, username?: string, bot?: boolean }} Shown */

/** @type {boolean | undefined} */
let isListed

/** Whether the operator has turned the list of people on. A node that did not answer is asked again next time. */
export const listsPeople = async () => isListed ??= (await admission()).list_people

/**
 * Writes a name, and the mark of a bot behind it. A long name is cut, and never pushes the mark out of sight.
 * @param {HTMLElement} node @param {string} name @param {{ bot?: boolean } | null} [person]
 */
export function writeName(node, name, person) {
  const written = node.firstElementChild
  node.dir = person?.bot ? '' : 'auto'
  if (!person?.bot) return written ? node.replaceChildren(name) : write(node, name)
  if (written) return write(written, name)
  node.replaceChildren(element('span', { className: 'clip', dir: 'auto' }, name), ' ',
    element('small', { className: 'bot' }, t('Bot')))
}

/**
 * A person in a list, with what there is to say and to do. The face and the name of a user open their card.
 * @param {Shown} person @param {string} detail @param {Node[]} actions
 */
export function personRow(person, detail, ...actions) {
  const avatar = document.createElement('roost-avatar')
  avatar.show(person)
  const name = element('strong', { className: 'clip' })
  writeName(name, nameOf(person), person)
  const about = element('span', {}, name, element('small', { className: 'clip' }, detail))
  if (person.username !== undefined) {
    avatar.dataset.person = about.dataset.person = person.id
    Object.assign(about, { role: 'button', tabIndex: 0 })
  }
  return element('li', { className: 'person' }, avatar, about, ...actions)
}
