import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'

/** The call and state that the notification was last brought in line with. */
let known = ''

/**
 * Notifies of a ring while the user looks elsewhere, and takes that back. `worker.js` does the same for a push.
 * @param {import('../../conversation/slots.js').Page['notifications']} notifications
 */
export function notifyOfRing({ isOn, inTurn }) {
  const { call } = roost
  const state = `${call?.id} ${call?.state} ${call?.peer.name}`
  if (!call || state === known || !isOn()) return
  known = state
  const tag = `call/${call.id}`
  return inTurn(async (/** @type {ServiceWorkerRegistration | undefined} */ worker) => {
    for (const shown of await worker?.getNotifications?.() ?? []) {
      if (shown.data.isRing && (shown.tag !== tag || call.state !== 'ringing')) shown.close()
    }
    if (call.state !== 'ringing' || (document.hasFocus() && !document.hidden)) return
    const name = call.peer.name || t('Somebody')
    await worker?.showNotification(call.peer.guest ? t('{name} (guest)', { name }) : name, {
      body: call.video ? t('Incoming video call') : t('Incoming voice call'),
      tag, icon: 'icons/192.png', requireInteraction: true, data: { seq: 0, isRing: true },
    })
  })
}
