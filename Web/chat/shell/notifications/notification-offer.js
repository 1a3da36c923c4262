import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { isAway } from './attention.js'
import { askForPermission } from './notifications.js'

const OFFERED = own('roost.notifications.offered')

const isUndecided = () =>
  isSecureContext && globalThis.Notification?.permission === 'default' && !onDevice.getItem(OFFERED)

/**
 * Offers notifications when the user has missed a message, or has sent one and so expects an answer. The browser's own
 * prompt needs a click, and a refusal there is for good, so it appears only after a yes here.
 * @param {import('../../element.js').RoostChat} chat
 */
export function offerNotifications(chat) {
  /** @type {HTMLElement | undefined} */
  let offer
  const place = () => offer?.setAttribute('slot', chat.route.open ? 'notice' : 'list-notice')
  /** @param {string} label @param {() => unknown} run */
  const answer = (label, run) => element('button', { type: 'button', className: 'link', onclick() {
    offer?.remove()
    chat.focus()
    run()
    keep(OFFERED, 'true')
  } }, label)
  /** @param {string} question */
  const ask = question => {
    if (offer || !isUndecided()) return
    offer = chat.appendChild(element('aside', { className: 'offer' }, element('p', {}, question),
      answer(t('Turn on'), askForPermission), answer(t('Not now'), () => {})))
    place()
  }

  chat.addEventListener('sent', () => ask(t('Get notified when somebody answers?')))
  // Only one tab hears of a message, but all see the counts rise.
  let known = Infinity
  roost.conversations().subscribe(({ unread, threadUnread }) => {
    if (unread + threadUnread > known && isAway()) ask(t('Get notified of new messages?'))
    known = unread + threadUnread
  })
  chat.route.addEventListener('change', place)
  // The user may have answered in another tab.
  addEventListener('focus', () => isUndecided() || offer?.remove())
}
