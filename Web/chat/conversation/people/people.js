import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { bareNameOf, statusOf } from '../../base/text/summary.js'
import { lastSeen } from '../../base/text/time.js'
import { admission } from '../groups/invitation.js'

/** @typedef {import('/client.js').Person} Person */
/** @typedef {{ id: string, name: string, avatar: string | null, username?: string, bot?: boolean }} Shown */

/** @type {Promise<boolean | undefined> | undefined} */
let isListed

/** Whether the operator has turned the list of people on. A node that did not answer is asked again next time. */
export const listsPeople = () => isListed ??= admission().then(({ list_people }) => {
  if (list_people === undefined) isListed = undefined
  return list_people
})

/**
 * Writes a name, and behind it the emoji of a status or the mark of a guest, a bot, a placeholder or a disabled
 * account. A long name is cut, and never pushes the mark out of sight.
 * @param {HTMLElement & { drawing?: string }} node @param {string} name
 * @param {Partial<Person> | null} [person]
 */
export function writeName(node, name, person) {
  const state = person?.removed ? t('Left') : person?.disabled ? t('Disabled') : person?.guest && t('Guest')
  const isAwaited = person?.joined === false && !person.disabled && !person.bot
  const mark = [person?.bot && t('Bot'), state, isAwaited && t('Not joined yet')].filter(Boolean).join(' · ')
  const status = statusOf(person ?? {})
  const drawing = JSON.stringify([name, mark, status])
  if (drawing === node.drawing) return
  Object.assign(node, { drawing, dir: mark || status ? '' : 'auto' })
  if (!mark && !status) return node.replaceChildren(name)
  node.replaceChildren(element('span', { className: 'clip', dir: 'auto' }, name), ' ',
    mark ? element('small', { className: 'bot' }, mark)
      : element('small', { role: 'img', title: status, ariaLabel: status }, person?.status?.emoji ?? '💬'))
}

/** @param {Partial<Person>} person */
export function presenceOf({ bot, disabled, quiet, online, lastSeen: seen }) {
  if (disabled) return ''
  if (quiet) return t('Notifications paused')
  if (online) return t('online')
  return seen && !bot ? lastSeen(seen, roost.now()) : ''
}

/**
 * A person in a list, with what there is to say and to do. The face and the name of a user open their card.
 * @param {Shown} person @param {string} detail @param {Node[]} actions
 */
export function personRow(person, detail, ...actions) {
  const avatar = document.createElement('roost-avatar')
  avatar.show(person)
  const name = element('strong', { className: 'clip' })
  writeName(name, bareNameOf(person), person)
  const about = element('span', {}, name, element('small', { className: 'clip' }, detail))
  if (person.username !== undefined) {
    avatar.dataset.person = about.dataset.person = person.id
    Object.assign(about, { role: 'button', tabIndex: 0 })
  }
  return element('li', { className: 'person' }, avatar, about, ...actions)
}
