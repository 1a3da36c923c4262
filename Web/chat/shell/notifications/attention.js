import { withModule } from '../../base/on-demand.js'
import { isInMain, isOutdated } from '../../conversation/gone.js'
import * as notifications from './notifications.js'
import { roost } from '../../base/roost.js'
import { own } from '../../base/storage.js'
import { currentTeam, followTeam } from '../../base/team.js'
import { pageTitles } from '../../conversation/slots.js'

/** The messages whose notifications are being prepared, which may take a call to a node. */
const preparing = new Set()
const otherTabs = new BroadcastChannel(own('roost.sound'))
/** Since when messages arrive as they are written. Earlier ones are a backlog, which makes no sound. */
let liveSince = 0
/** What stands before the name in the tab's title. */
let count = ''

/** Tells of new messages as quietly as the place allows: by title and badge, a sound, or a notification. */
export function callAttention(chat) {
  let knownThreadUnread
  roost.conversations().subscribe(({ items, totalUnread: unread, threadUnread }) => {
    closeOutdated()
    if (threadUnread !== knownThreadUnread && notifications.isOn()) {
      import('./notify.js').then(({ closeReadThreads }) => closeReadThreads()).catch(() => {})
    }
    knownThreadUnread = threadUnread
    count = (items.some(chat => chat.scheduled?.failed) ? '⚠ ' : '') + (unread ? `(${unread}) ` : '')
    drawTitle()
    if (unread) navigator.setAppBadge?.(unread).catch(() => {})
    else navigator.clearAppBadge?.().catch(() => {})
  })
  liveSince = roost.now()
  // The cluster's time comes right behind the status.
  roost.on('status', () => queueMicrotask(() => { liveSince = roost.now() }))
  roost.on('notice', (message, conversation) => tellOf(message, conversation, chat.route))
  otherTabs.onmessage = () => withModule('conversation/sound.js', sound => sound.soundForOtherTab())
  roost.subscribe(drawTitle)
  followTeam(drawTitle)
  roost.on('gone', ({ conversationId, from, to }) => takeBack(conversationId, from, to))
  roost.on('edited', ({ conversationId, seq, done }) => {
    // Another tab has just shown the notification of a streamed message when this one hears of its end.
    if (!done) takeBack(conversationId, seq, seq)
  })
  navigator.serviceWorker?.addEventListener('message', ({ data }) => chat.open(data.open))
  notifications.subscribe()
}

export const isAway = () => document.hidden || !document.hasFocus()

function drawTitle() {
  document.title = pageTitles.map(titleOf => titleOf()).find(Boolean) || count + (currentTeam()?.name ?? 'Roost')
}

function tellOf(message, conversation, { open, thread }) {
  const isOpen = conversation.id === open && (isInMain(message) || message.thread === thread)
  const isAudible = (isAway() || !isOpen) && message.sentAt >= liveSince
  if (isAudible) withModule('conversation/sound.js', sound => sound.soundFor(message, otherTabs))
  if (!isAway() || !notifications.isOn()) return
  preparing.add(message)
  notify(message, conversation).finally(() => preparing.delete(message))
}

async function notify(message, conversation) {
  const { notificationOf } = await import('./notify.js')
  const notification = await notificationOf(message, conversation)
  if (!preparing.has(message)) return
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
