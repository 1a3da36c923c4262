import { element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { asTimePasses } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { handleOf, nameOf, statusOf } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { openDialog, openPanel, wideButton } from '../../base/ui/dialog.js'
import { block } from '../conversation-menu.js'
import { presenceOf, writeName } from '../people/people.js'
import { mayWriteTo } from '../rights.js'
import { addressFor } from '../unstarted-chat.js'

/** @typedef {import('/client.js').Person & { blocked: boolean }} Person */

export const styles = 'conversation/styles/person.css'

/**
 * Somebody's card, which stays up to date while it is open.
 * @param {string} id @param {{ chatId: string, more: Node[] }} [details] if it stands for the details of a direct chat
 */
export function show(id, details) {
  /** @type {Person} */
  let person
  const avatar = document.createElement('roost-avatar')
  const name = element('strong')
  const [handle, presence] = [element('small'), element('small')]
  const [status, about] = [element('p', { dir: 'auto' }), element('p', { dir: 'auto' })]
  const message = wideButton('write', t('Message'), () =>
    details ? dialog.close() : routeOf(dialog).go(addressFor(person)))
  message.classList.add('primary')
  const blocking = element('button', {
    type: 'button', onclick: () => person.blocked ? attempt(roost.unblock(id)) : block(person),
  })
  const actions = element('div', { className: 'actions' }, message, blocking)
  const card = element('div', { className: 'profile' }, avatar, name, handle, presence, status, about, actions)
  const dialog = details ? openPanel(details.chatId, t('Profile'), card, ...details.more)
    : openDialog(t('Profile'), card)

  const drawTimes = () => {
    write(presence, person.blocked ? t('Blocked') : presenceOf(person))
    const until = person.status?.until && t('until {time}', { time: when(person.status.until, roost.now()) })
    write(status, [statusOf(person), until].filter(Boolean).join(' · '))
  }
  dialog.addEventListener('close', asTimePasses(() => person && drawTimes()))
  dialog.addEventListener('close', roost.watchPerson(id, latest => {
    person = latest
    dialog.ariaLabel = nameOf(person) || t('Profile')
    avatar.show(person)
    writeName(name, nameOf({ ...person, guest: false }), person)
    write(handle, person.username && !person.deleted && !isHook(person) ? handleOf({ ...person, about: null }) : '')
    drawTimes()
    write(about, person.about ?? '')
    actions.hidden = person.deleted || !person.username || isHook(person)
    // A page that has chosen the conversation shows no other.
    message.hidden = routeOf(dialog).isFixed || person.disabled || !mayWriteTo(person)
    blocking.hidden = id === roost.me?.id
    blocking.classList.toggle('danger', !person.blocked)
    write(blocking, person.blocked ? t('Unblock') : t('Block'))
  }))
}

/** @param {Person} person */
const isHook = ({ bot, username }) => bot && username.startsWith('hook:')
