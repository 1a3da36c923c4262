import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { registration } from '../offline.js'
import { inTurn, isOn, subscribe } from './notifications.js'

/** A browser that cannot reach its push service may never answer. */
const PUSH_PATIENCE_MS = 5000

/** A button that shows a notification, and then lists whatever would keep real ones from coming. */
export function notificationTrial() {
  const findings = element('div', { className: 'findings', role: 'status' })
  const button = element('button', { type: 'button', async onclick() {
    findings.replaceChildren()
    findings.replaceChildren(...(await tryOut()).map(text => element('p', {}, text)))
    findings.scrollIntoView({ block: 'nearest' })
  } }, t('Send a test notification'))
  return element('div', {}, button, findings)
}

/** Returns what keeps this browser from showing any notification, or an empty text. */
export function whyNoNotifications() {
  if (!isSecureContext) {
    return t('Notifications need an address that begins with https://. Ask whoever runs this server.')
  }
  if (!('Notification' in globalThis)) {
    return t('This browser has no notifications. On an iPhone, add Roost to the Home Screen.')
  }
  return Notification.permission === 'denied'
    ? t('Notifications are blocked for this site. Allow them in the settings of your browser.') : ''
}

/** @returns {Promise<string[]>} */
async function tryOut() {
  if (!isOn()) return [whyNoNotifications() || t('Notifications are off. Turn them on above.')]
  const options = { body: t('This is a test notification.'), icon: 'icons/192.png', data: { seq: 0 } }
  const isShown = await registration() &&
    await inTurn((/** @type {ServiceWorkerRegistration} */ worker) => worker.showNotification('Roost', options))
      .then(() => true, () => false)
  if (!isShown) return [t('This browser has refused to show it. Private windows have no notifications.')]
  const isPushed = await Promise.race([subscribe(), new Promise(resolve => setTimeout(resolve, PUSH_PATIENCE_MS))])
  return [
    t('Sent. If nothing appeared, allow this browser to notify in your system’s settings, and turn off Do Not Disturb.'),
    !isPushed && t('This browser can notify you only while Roost is open'),
    roost.me?.quiet && t('Your notifications are paused right now.'),
    roost.me?.notify === 'mentions' && t('Groups notify you only of mentions.'),
  ].flatMap(text => text || [])
}
