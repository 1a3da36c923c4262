import { isOutdated } from './chat/gone.js'
import { t } from './language.js'
import * as notifications from './notifications.js'
import { roost } from './roost.js'
import { origin, summary } from './text/summary.js'

/** Tells of new messages as quietly as the place allows: by title and badge, or by a notification. */
export function callAttention(chat) {
  roost.conversations().subscribe(({ unread }) => {
    closeOutdated()
    document.title = unread ? `(${unread}) Roost` : 'Roost'
    if (unread) navigator.setAppBadge?.(unread).catch(() => {})
    else navigator.clearAppBadge?.().catch(() => {})
  })
  roost.on('message', notify)
  roost.on('edited', edited => notifications.close((id, seq) => id === edited.conversationId && seq === edited.seq))
  navigator.serviceWorker?.addEventListener('message', ({ data }) => chat.open(data.open))
  notifications.subscribe()
}

function notify(message, conversation) {
  if ((conversation.muted && !message.mentionsMe) || (document.hasFocus() && !document.hidden)) return
  // The system keeps a notification after the page is closed, when nothing could take its words away in time.
  const words = message.expiresAt ? t('Disappearing message') : summary(message)
  notifications.show(origin(message, conversation), words, message).then(closeOutdated)
}

function closeOutdated() {
  if (globalThis.Notification?.permission !== 'granted') return
  notifications.close((id, seq) => {
    const conversation = roost.conversations().get(id)
    return conversation && isOutdated(seq, conversation)
  })
}
