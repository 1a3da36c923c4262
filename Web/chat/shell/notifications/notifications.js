import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { onDevice, own } from '../../base/storage.js'
import { note } from '../../base/ui/notes.js'
import { isInMain } from '../../conversation/gone.js'
import { ready, registration } from '../offline.js'

// An open page notifies by itself. For a closed one the cluster pushes, and `worker.js` notifies.

const OFF = own('roost.notifications.off')
/** The page's start waits this long for the browser's cache. */
const CACHE_PATIENCE_MS = 2000

/** A subscription waits for this, so that it is never the one of a former user. */
let unsubscribing = Promise.resolve()

export const isOn = () => globalThis.Notification?.permission === 'granted' && !onDevice.getItem(OFF)

/** Turns notifications on, if the user allows them in the browser's prompt. Resolves to whether they did. */
export async function askForPermission() {
  if (await Notification.requestPermission() !== 'granted') return false
  onDevice.removeItem(OFF)
  subscribe().then(isPushed => isPushed || note(t('This browser can notify you only while Roost is open')))
  return true
}

export function turnOff() {
  onDevice.setItem(OFF, 'true')
  return roost.disablePush()
}

/** Also at each start, since browsers replace subscriptions, and after a change of password, which ends them. */
export async function subscribe() {
  if (!isOn() || !navigator.serviceWorker) return false
  await unsubscribing
  return roost.enablePush(await ready()).then(() => true, () => false)
}

/**
 * Tells the worker whose pushes it may show: nobody's without an id. If that was somebody else, their subscription and
 * notifications end. The browser does that alone, because no node may have heard that they have left.
 */
export const claimNotifications = (userId = '') =>
  Promise.race([changeUser(userId), new Promise(resolve => setTimeout(resolve, CACHE_PATIENCE_MS))])

async function changeUser(userId) {
  const cache = await globalThis.caches?.open('roost').catch(() => null)
  if (!cache || (userId && userId === await (await cache.match('user'))?.text())) return
  unsubscribing = unsubscribe().catch(() => {})
  await cache.put('user', new Response(userId)).catch(() => {})
}

export async function unsubscribe() {
  const subscription = (await registration())?.pushManager?.getSubscription()
  await Promise.all([close(() => true), subscription?.then(found => found?.unsubscribe())])
}

/**
 * Through the worker's registration, since phones allow no other way. Calls may overtake each other, so the
 * notification of a later message stays, as it does in `worker.js`.
 */
export async function show(title, body, message) {
  if (!isOn()) return
  const { conversationId, seq, sentAt } = message
  const thread = isInMain(message) ? null : message.thread
  const tag = thread ? `${conversationId}/${thread}` : conversationId
  await inTurn(async worker => {
    if ((await worker?.getNotifications?.({ tag }))?.some(({ data }) => data.seq > seq)) return
    await worker?.showNotification(title, { body, tag, icon: 'icons/192.png', data: { seq, sentAt, thread } })
  })
}

/**
 * Closes the notifications that pass the test, which gets the conversation's id and the notification's data. Also all
 * but the latest of each conversation or thread, since Safari replaces none by its tag.
 */
export const close = test => inTurn(async worker => {
  const shown = (await worker?.getNotifications?.() ?? []).sort((a, b) => a.data.seq - b.data.seq)
  for (const one of shown) {
    if (one !== shown.findLast(({ tag }) => tag === one.tag) || test(one.tag.split('/')[0], one.data)) one.close()
  }
})

/**
 * Tabs and the worker take turns. If Chromium lists notifications while it is about to show one, it forgets that one,
 * which then stays on screen and cannot be closed.
 */
export const inTurn = async work => navigator.locks?.request('roost.notifications', async () => work(await registration()))
