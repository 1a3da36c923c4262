import { element, write } from '../dom.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { keep, onDevice, own } from '../storage.js'
import { nameOf } from '../text/summary.js'
import { dateAndTime } from '../text/time.js'

const DISMISSED = own('roost.reset-link.dismissed')

let shown = ''
let remove = () => {}

/**
 * Tells the user who has made a link to reset their password, and tells them again once it was used.
 * @param {import('../element.js').RoostChat} chat
 */
export function draw(chat) {
  const link = roost.me?.resetLink
  const key = `${link?.createdAt} ${link?.used}`
  if (!link) return remove()
  if ([shown, onDevice.getItem(DISMISSED)].includes(key)) return
  shown = key
  remove()
  const text = element('p', { role: 'alert' })
  const say = (/** @type {string} */ name) => write(text, [
    t('{name} made a link to reset your password ({time}).', { name, time: dateAndTime(link.createdAt) }),
    link.used ? t('It has been used.') : '', t('If you did not ask for it, change your password.'),
  ].join(' '))
  say(t('The operator'))
  const stop = link.creatorId ? roost.watchPerson(link.creatorId, maker => say(nameOf(maker) || t('Somebody'))) : null
  const close = element('button', { type: 'button', className: 'link', onclick() {
    remove()
    chat.focus()
    keep(DISMISSED, key)
  } }, t('Close'))
  const notice = chat.appendChild(element('aside', { className: 'offer', slot: 'list-notice' }, text, close))
  remove = () => {
    stop?.()
    notice.remove()
  }
}
