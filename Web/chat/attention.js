import * as notifications from './notifications.js'
import { roost } from './roost.js'
import { current, go } from './route.js'
import { summary } from './text/summary.js'

// Tells of new messages as quietly as the place allows: by title and badge, a screen reader, a notification.

let unreadBefore = 0

roost.conversations().subscribe(({ unread, items }) => {
  if (unread < unreadBefore) notifications.close(id => items.some(item => item.id === id && !item.unread))
  unreadBefore = unread
  document.title = unread ? `(${unread}) Roost` : 'Roost'
  if (unread) navigator.setAppBadge?.(unread).catch(() => {})
  else navigator.clearAppBadge?.().catch(() => {})
})

roost.on('message', (message, conversation) => {
  if (conversation.muted && !message.mentionsMe) return
  const watching = document.hasFocus() && !document.hidden
  const where = conversation.type === 'direct' ? '' : ` in ${conversation.title}`
  if (watching || conversation.id === current()) {
    document.getElementById('announcer').textContent = `${message.sender.name}${where}: ${summary(message)}`
  }
  if (!watching) notifications.show(`${message.sender.name}${where}`, summary(message), message)
})

navigator.serviceWorker?.addEventListener('message', ({ data }) => go(data.open))
notifications.subscribe()
