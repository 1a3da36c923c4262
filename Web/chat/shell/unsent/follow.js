import { listen } from '../../base/dom.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice } from '../../base/storage.js'
import { OWNER_NAME, TABS, WAITING } from '../../conversation/forget-account.js'

/** Lets other tabs, and a later sign-in page, know what is unsent here. */
export function followUnsent() {
  const channel = new BroadcastChannel(TABS)
  // Whatever this tab has only in its memory would not outlast a reload either, and so cancels that event.
  channel.onmessage = ({ data: { question } }) => question &&
    channel.postMessage({ to: question, isUnfinished: !dispatchEvent(new Event('beforeunload', { cancelable: true })) })
  navigator.locks?.request(TABS, { mode: 'shared' }, () => new Promise(() => {})).catch(() => {})
  // A store that fails has not taken what waits.
  listen(window, 'beforeunload', (/** @type {Event} */ event) =>
    roost.storageError && roost.pending > 0 && event.preventDefault())
  roost.subscribe(({ me, status, pending, failed }) => {
    if (!me || status === 'signedOut') return
    keep(OWNER_NAME, me.username)
    if (pending || failed) keep(WAITING, 'true')
    else onDevice.removeItem(WAITING)
  })
}
