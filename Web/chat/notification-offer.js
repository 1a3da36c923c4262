import { element } from './dom.js'
import { t } from './language.js'
import { askForPermission } from './notifications.js'
import { keep, onDevice, own } from './storage.js'

const OFFERED = own('roost.notifications.offered')

/**
 * Offers notifications when the user has sent a message and so expects an answer. A refusal in the browser's own prompt
 * is for good, so that appears only after a yes here.
 * @param {HTMLElement} chat
 */
export function offerNotifications(chat) {
  chat.addEventListener('sent', () => {
    const isOpen = isSecureContext && globalThis.Notification?.permission === 'default'
    if (!isOpen || onDevice.getItem(OFFERED) || chat.querySelector('.offer')) return
    /** @param {string} label @param {() => unknown} run */
    const answer = (label, run) => element('button', { type: 'button', className: 'link', onclick() {
      offer.remove()
      chat.focus()
      run()
      keep(OFFERED, 'true')
    } }, label)
    const offer = element('aside', { slot: 'notice', className: 'offer' },
      element('p', {}, t('Get notified when somebody answers?')),
      answer(t('Turn on'), askForPermission), answer(t('Not now'), () => {}))
    chat.append(offer)
  })
}
