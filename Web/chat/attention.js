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
  roost.on('edited', ({ conversationId, seq, done }) => {
    // Another tab has just shown the notification of a streamed message when this one hears of its end.
    if (!done) notifications.close((id, shown) => id === conversationId && shown === seq)
  })
  navigator.serviceWorker?.addEventListener('message', ({ data }) => chat.open(data.open))
  notifications.subscribe()
}

function notify(message, conversation) {
  if ((conversation.muted && !message.mentionsMe) || (document.hasFocus() && !document.hidden)) return
  // It may have been read on another device meanwhile.
  if (message.seq <= conversation.readSeq) return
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
