// Lets the page open without a connection: always the newest from the node, and the last copy where there is none.
const CACHE = 'roost'

addEventListener('install', () => skipWaiting())
addEventListener('activate', event => event.waitUntil(clients.claim()))

addEventListener('fetch', event => {
  const { method, url } = event.request
  const { origin, pathname } = new URL(url)
  if (method !== 'GET' || origin !== location.origin || /^\/(api|files)\//.test(pathname)) return
  event.respondWith(newest(event.request))
})

async function newest(request) {
  const cache = await caches.open(CACHE)
  try {
    const response = await fetch(request)
    if (response.ok) await cache.put(request, response.clone())
    return response
  } catch (error) {
    const copy = await cache.match(request, { ignoreSearch: true })
    if (copy) return copy
    throw error
  }
}

// Notifications: one for each conversation, tagged with its id. docs/guide/push.md describes what arrives here.

addEventListener('push', event => {
  const push = event.data.json()
  if ('badge' in push) event.waitUntil(navigator.setAppBadge?.(push.badge).catch(() => {}))
  event.waitUntil(push.type === 'push.read' ? clear(push) : notify(push))
})

addEventListener('notificationclick', event => {
  event.notification.close()
  event.waitUntil(openConversation(event.notification.tag))
})

async function notify({ conversation, sender, message }) {
  const [shown] = await registration.getNotifications({ tag: conversation.id })
  const shownSeq = shown?.data.seq ?? 0
  if (message.seq < shownSeq) return
  const where = conversation.name ? ` in ${conversation.name}` : ''
  const text = message.type === 'text' && typeof message.content === 'string' && message.content.slice(0, 200)
  await registration.showNotification(`${sender.name ?? 'Somebody'}${where}`, {
    body: text || message.attachments?.[0]?.name || 'New message',
    tag: conversation.id,
    // A push that is repeated makes no second sound.
    renotify: message.seq > shownSeq,
    icon: 'icon.svg',
    data: { seq: message.seq },
  })
}

async function clear({ conversation_id, read }) {
  const [shown] = await registration.getNotifications({ tag: conversation_id })
  if (shown?.data.seq <= read) shown.close()
}

async function openConversation(id) {
  const [page] = await clients.matchAll({ type: 'window' })
  if (!page) return clients.openWindow(`./#${id}`)
  page.postMessage({ open: id })
  return page.focus()
}
