import { isOutdated } from './chat/gone.js'
import * as notifications from './notifications.js'
import { roost } from './roost.js'

/** The messages whose notifications are being prepared, which may take a call to a node. */
const preparing = new Set()

/** Tells of new messages as quietly as the place allows: by title and badge, or by a notification. */
export function callAttention(chat) {
  let knownThreadUnread
  roost.conversations().subscribe(({ unread, threadUnread }) => {
    closeOutdated()
    if (threadUnread !== knownThreadUnread && notifications.isOn()) {
      import('./notify.js').then(({ closeReadThreads }) => closeReadThreads()).catch(() => {})
    }
    knownThreadUnread = threadUnread
    document.title = unread ? `(${unread}) Roost` : 'Roost'
    if (unread) navigator.setAppBadge?.(unread).catch(() => {})
    else navigator.clearAppBadge?.().catch(() => {})
  })
  roost.on('message', notifyIfAway)
  roost.subscribe(({ call }) => call &&
    import('./calls/notification.js').then(({ notifyOfRing }) => notifyOfRing()).catch(() => {}))
  roost.on('gone', ({ conversationId, from, to }) => takeBack(conversationId, from, to))
  roost.on('edited', ({ conversationId, seq, done }) => {
    // Another tab has just shown the notification of a streamed message when this one hears of its end.
    if (!done) takeBack(conversationId, seq, seq)
  })
  navigator.serviceWorker?.addEventListener('message', ({ data }) => chat.open(data.open))
  notifications.subscribe()
}

function notifyIfAway(message, conversation) {
  if (!notifications.isOn() || (document.hasFocus() && !document.hidden)) return
  preparing.add(message)
  notify(message, conversation).finally(() => preparing.delete(message))
}

async function notify(message, conversation) {
  const { notificationOf } = await import('./notify.js')
  const notification = await notificationOf(message, conversation)
  if (!notification || !preparing.has(message)) return
  await notifications.show(notification.title, notification.body, message)
  closeOutdated()
}

/** Closes the notifications of these messages, and drops those that are not shown yet. */
function takeBack(conversationId, from, to) {
  const isMeant = (id, { seq }) => id === conversationId && from <= seq && seq <= to
  for (const message of preparing) if (isMeant(message.conversationId, message)) preparing.delete(message)
  notifications.close(isMeant)
}

function closeOutdated() {
  if (globalThis.Notification?.permission !== 'granted') return
  notifications.close((id, message) => {
    const conversation = roost.conversations().get(id)
    return conversation && (conversation.blocked || (!message.thread && isOutdated(message, conversation)))
  })
}
