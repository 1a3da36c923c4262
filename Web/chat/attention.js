import { isOutdated } from './chat/gone.js'
import * as notifications from './notifications.js'
import { roost } from './roost.js'
import { current, go } from './route.js'
import { summary } from './text/summary.js'

// Tells of new messages as quietly as the place allows: by title and badge, a screen reader, a notification.

/** Long enough for a screen reader to have taken it. */
const ANNOUNCED_MS = 3000
let announced

roost.conversations().subscribe(({ unread }) => {
  closeOutdated()
  document.title = unread ? `(${unread}) Roost` : 'Roost'
  if (unread) navigator.setAppBadge?.(unread).catch(() => {})
  else navigator.clearAppBadge?.().catch(() => {})
})

roost.on('message', (message, conversation) => {
  if (conversation.muted && !message.mentionsMe) return
  const watching = document.hasFocus() && !document.hidden
  const where = conversation.type === 'direct' ? '' : ` in ${conversation.title}`
  if (watching || conversation.id === current()) {
    announce(`${message.sender.name}${where}: ${summary(message)}`)
  }
  // The system keeps a notification after the page is closed, when nothing could take its words away in time.
  const words = message.expiresAt ? 'Disappearing message' : summary(message)
  if (!watching) notifications.show(`${message.sender.name}${where}`, words, message).then(closeOutdated)
})

roost.on('edited', edited => notifications.close((id, seq) => id === edited.conversationId && seq === edited.seq))

function announce(text) {
  const announcer = document.getElementById('announcer')
  announcer.textContent = text
  clearTimeout(announced)
  announced = setTimeout(() => announcer.replaceChildren(), ANNOUNCED_MS)
}

function closeOutdated() {
  if (globalThis.Notification?.permission !== 'granted') return
  notifications.close((id, seq) => {
    const conversation = roost.conversations().get(id)
    return conversation && isOutdated(seq, conversation)
  })
}

navigator.serviceWorker?.addEventListener('message', ({ data }) => go(data.open))
notifications.subscribe()
