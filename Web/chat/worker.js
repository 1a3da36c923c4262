// Opens the page from its copy, whose files have a version in their addresses (see `updates.js`). Any other file is the
// newest from the node, or the last copy where that fails or hangs. What has no copy yet comes from another node.
const CACHE = 'roost'
const PAGE_PATIENCE_MS = 2000
/** Longer, because giving up on one file mixes two versions of the page. */
const FILE_PATIENCE_MS = 6000
/** When the node has answered no request for this long, the other nodes are asked too. */
const SILENCE_MS = 3000
const TURN_PATIENCE_MS = 5000
const VERSION = /(^|")v\/[\da-f]{12}\//
/**
 * The paths of the API and of uploads, at any depth, since other nodes or clusters may have a path below this one. The
 * scripts in the SDK's folder `api` are not among them.
 */
const DATA = /(^|\/)(api\/(?![\w-]+\.js$)|files\/)/
/** Behind a proxy during an upgrade, only some nodes have a version. */
const MAX_TRIES = 8
/** What the media type of each kind of file contains. Only these kinds, and the page, are kept. */
const TYPES = { js: 'javascript', css: 'css', json: 'json', webmanifest: 'json', svg: 'svg', png: 'png', html: 'html' }
/** An element of the page or of its markup, which a proxy's own page lacks. */
const OWN_MARKUP = /<sign-in|<template id="messenger"/

/** Once the node has failed, the rest of the page comes from the copy without asking, until the next page is opened. */
let hasFailed = false
/** Whether the node has fallen silent, and how many files it has answered for. A slow line keeps the count rising. */
let [isSilent, answers] = [false, 0]
/** The node that last supplied a file in place of the page's own. It is asked first. */
let standIn

addEventListener('install', () => skipWaiting())
addEventListener('activate', event => event.waitUntil(clients.claim()))

addEventListener('fetch', event => {
  const { method, url } = event.request
  const { scope } = registration
  if (method === 'POST' && url === `${scope}share`) return event.respondWith(keepShared(event.request))
  const isData = DATA.test(url.slice(scope.length))
  if (method !== 'GET' || !url.startsWith(scope) || isData) return
  const isPage = event.request.mode === 'navigate'
  // The page is asking whether there is a newer one.
  if (url === scope && !isPage) return
  event.respondWith((VERSION.test(url.slice(scope.length)) ? versioned : newest)(event.request))
})

// The first time, the worker starts too late to have seen the page's files, so `offline.js` names them.
addEventListener('message', event => {
  if (event.data?.files) event.waitUntil(keepFirstVisit(event.data))
})

/** Stores the page last, and only if all its files have come, so that a copy always opens. */
async function keepFirstVisit({ page, files }) {
  const cache = await caches.open(CACHE)
  const add = async url => {
    const response = await fetch(url)
    if (!await isExpected(url, response)) throw new Error(`${url} is not the file that the page needs`)
    await cache.put(url, response)
  }
  await Promise.all(files.filter(kindOf).map(add))
  await add(page)
}

/** The key of `TYPES` for a URL, if it has one. */
function kindOf(url) {
  const { pathname } = new URL(url)
  return pathname.endsWith('/') ? 'html' : Object.keys(TYPES).find(ending => pathname.endsWith(`.${ending}`))
}

/** Whether a response is the file that was asked for. A proxy may send a page of its own instead, with status 200. */
async function isExpected(url, response) {
  const kind = kindOf(url)
  if (!kind || response?.status !== 200 || !response.headers.get('content-type')?.includes(TYPES[kind])) return false
  return kind !== 'html' || OWN_MARKUP.test(await response.clone().text().catch(() => ''))
}

/** The copy of a file. An earlier worker may have kept a proxy's page in its place, which does not count. */
async function copyOf(url, cache) {
  const copy = await cache.match(new URL(url).pathname, { ignoreVary: true })
  return await isExpected(url, copy) ? copy : undefined
}

/** Stores what the system's Share menu has posted for `shell/phone/share.js`, and opens the page. No node sees it. */
async function keepShared(request) {
  const cache = await caches.open(CACHE)
  const headers = { 'content-type': request.headers.get('content-type'), 'shared-at': Date.now() }
  // If the files do not fit on the disk, an empty body lets the page say that sharing has failed.
  await request.blob().then(form => cache.put('shared', new Response(form, { headers })))
    .catch(() => keep(cache, 'shared', new Response('', { headers })))
  return Response.redirect(registration.scope, 303)
}

async function versioned(request) {
  const [cache, key] = [await caches.open(CACHE), new URL(request.url).pathname]
  const copy = await copyOf(request.url, cache)
  if (copy) return copy
  const own = fromOwnNode(request)
  let response = await unlessSilent(own)
  if (!response?.ok) {
    const other = fromAnotherNode(request, cache)
    response = await Promise.race([other, own.then(late => late?.ok ? late : other)]) ?? await own
  }
  if (await isExpected(request.url, response)) await keep(cache, key, response.clone())
  // No node has this version any more, so a copy of its page could not be completed.
  const page = response?.status === 404 && await (await cache.match(registration.scope))?.text()
  if (page && page.includes(request.url.slice(registration.scope.length))) await cache.delete(registration.scope)
  return response ?? Response.error()
}

async function fromOwnNode(request) {
  for (let tries = 1; ; tries++) {
    // The browser's own cache may have kept the wrong response of the try before.
    const response = await fetch(request, tries > 1 ? { cache: 'reload' } : {}).catch(() => null)
    if (response) [isSilent, answers] = [false, answers + 1]
    const isWrong = response?.ok && kindOf(request.url) && !await isExpected(request.url, response)
    if (!isWrong && response?.status !== 404) return response
    if (tries === MAX_TRIES) return isWrong ? null : response
  }
}

/** Waits for a response as long as the node keeps answering other requests. */
async function unlessSilent(pending) {
  while (!isSilent) {
    const before = answers
    const response = await Promise.race([pending, new Promise(resolve => setTimeout(resolve, SILENCE_MS))])
    if (response !== undefined) return response
    isSilent = answers === before
  }
}

async function newest(request) {
  const isPage = request.mode === 'navigate'
  const key = new URL(request.url).pathname
  const cache = await caches.open(CACHE)
  const copy = await copyOf(request.url, cache)
  if (isPage) hasFailed = false
  // The manifest and its icons have no version. The page drops their copies when it updates itself.
  const page = isPage ? copy?.clone() : /\.(webmanifest|svg|png)$/.test(key) && await cache.match(registration.scope)
  // `shell/obstacles.js` has met a gateway, whose login page the copy would keep out of reach.
  const hasGateway = isPage && await cache.match('gateway')
  if (copy && !hasGateway && (hasFailed || (page && VERSION.test(await page.text())))) return copy
  const fallBack = () => {
    hasFailed = true
    return copy ?? fromAnotherNode(request, cache)
  }
  const controller = new AbortController()
  const timer = copy && setTimeout(() => controller.abort(), isPage ? PAGE_PATIENCE_MS : FILE_PATIENCE_MS)
  try {
    const response = await fetch(request, { signal: controller.signal })
    // A proxy answers for a node that is down.
    if (response.status >= 500) return await fallBack() ?? response
    await response.clone().arrayBuffer()
    // An abort would also destroy a response that has arrived.
    clearTimeout(timer)
    if (!await isExpected(request.url, response)) {
      // A proxy's page may ask the user to sign on, so it is shown. In place of a file it is of no use.
      return response.ok && !isPage && kindOf(request.url) ? await fallBack() ?? response : response
    }
    if (hasGateway) await cache.delete('gateway')
    await keep(cache, key, response.clone())
    return response
  } catch (error) {
    return await fallBack() ?? Promise.reject(error)
  } finally {
    clearTimeout(timer)
  }
}

async function fromAnotherNode({ url }, cache) {
  const path = url.slice(registration.scope.length)
  const nodes = await (await cache.match('nodes'))?.json() ?? []
  for (const node of nodes.includes(standIn) ? new Set([standIn, ...nodes]) : nodes) {
    try {
      const response = await fetch(`${node}/${path}`, { signal: AbortSignal.timeout(FILE_PATIENCE_MS) })
      if (!await isExpected(url, response)) continue
      standIn = node
      // A response of our own, or a module would import the others from that node.
      return new Response(await response.blob(), { headers: response.headers })
    } catch {
      // The next one may be up.
    }
  }
}

/** A full disk must not keep the page from opening. */
const keep = (cache, key, response) => cache.put(key, response).catch(() => {})

// Notifications: one for each conversation and each thread, tagged with its place in the page's address.
// docs/guide/push.md describes what arrives here.

addEventListener('push', event => {
  const push = event.data.json()
  event.waitUntil(inTurn(async () => {
    if (await isForAnother(push)) return (await registration.pushManager.getSubscription())?.unsubscribe()
    const badge = 'badge' in push && navigator.setAppBadge?.(push.badge).catch(() => {})
    await Promise.all([badge, push.call ? ring(push) : push.type === 'push.read' ? clear(push) : notify(push)])
  }))
})

/** Whether a push is for a former user of this browser. `notifications.js` stores who uses it now. */
async function isForAnother({ user_id }) {
  const user = await caches.match('user').then(stored => stored?.text(), () => undefined)
  return Boolean(user_id) && user !== undefined && user !== user_id
}

addEventListener('notificationclick', event => {
  event.notification.close()
  const { tag, data } = event.notification
  event.waitUntil(openPlace(data.isRing ? '' : data.thread ? `${tag}/${data.seq}` : tag))
})

/** As in `notifications.js`. A tab that was suspended during its turn must not hold up a push. */
function inTurn(work) {
  const signal = AbortSignal.timeout(TURN_PATIENCE_MS)
  return navigator.locks.request('roost.notifications', { signal }, work)
    .catch(error => signal.aborted ? work() : Promise.reject(error))
}

const tagOf = (conversationId, thread) => thread ? `${conversationId}/${thread}` : conversationId

/** The latest is last. */
const shownOf = async tag => (await registration.getNotifications({ tag })).sort((a, b) => a.data.seq - b.data.seq)

/** As in `base/text/summary.js`. */
const nameOf = ({ name, guest }, t) =>
  guest ? t('{name} (guest)').replace('{name}', () => name) : name ?? t('Somebody')

async function notify({ conversation, sender, message, thread, text: words }) {
  if (message.call) await endRing(message.id)
  const tag = tagOf(conversation.id, thread)
  const shownSeq = (await shownOf(tag)).at(-1)?.data.seq ?? 0
  if (message.seq < shownSeq) return
  const t = await translation()
  const name = nameOf(sender, t)
  const values = { '{name}': name, '{chat}': conversation.name }
  const isReminder = conversation.type === 'self'
  // A push without names and text, as after the expiry of a sign-on, says only that there is a message.
  const title = isReminder ? t('Reminder') : !sender.name && !conversation.name ? 'Roost'
    : conversation.name ? t('{name} in {chat}').replace(/\{\w+\}/g, key => values[key]) : name
  const isText = message.type === 'text' && typeof message.content === 'string'
  let text = words ?? (isText && [...message.content].slice(0, 200).join(''))
  // The link of a saved message is there only for other clients.
  if (isReminder && text) text = text.replace(/🔖 http\S+/, `🔖 ${t('Saved message')}`)
  // Nothing runs when such a message expires, so its words must not be here.
  const body = message.expires_at ? t('Disappearing message') : message.call ? `📞 ${t('Missed call')}`
    : (message.poll ? '📊 ' : '') + (text || message.attachments?.[0]?.name || t('New message'))
  await registration.showNotification(title, {
    body: thread ? `${t('In a thread')}: ${body}` : body,
    tag,
    // A push that is repeated makes no second sound.
    renotify: message.seq > shownSeq,
    icon: 'icons/192.png',
    data: { seq: message.seq, thread },
  })
  // Safari replaces no notification by its tag.
  for (const earlier of (await shownOf(tag)).slice(0, -1)) earlier.close()
}

/** Pushes may overtake each other, so a ring can arrive after its end. */
let endedCall

/** As in `features/calls/notification.js`. */
async function ring({ type, call, sender }) {
  if (type === 'push.read') return endRing(call.id)
  if (call.id === endedCall) return
  const t = await translation()
  await registration.showNotification(nameOf(sender, t), {
    body: call.video ? t('Incoming video call') : t('Incoming voice call'),
    tag: `call/${call.id}`, icon: 'icons/192.png', requireInteraction: true, data: { seq: 0, isRing: true },
  })
}

async function endRing(id) {
  endedCall = id
  for (const shown of await shownOf(`call/${id}`)) shown.close()
}

/** By the file that the page has loaded: see `language.js`. */
async function translation() {
  const words = await cachedWords().catch(() => null)
  return english => words?.[english] ?? english
}

async function cachedWords() {
  const chosen = await (await caches.match('language'))?.text()
  const folder = await (await caches.match('folder'))?.text() ?? ''
  const files = (chosen ? [chosen] : navigator.languages)
    .map(tag => caches.match(`${folder}languages/${tag.slice(0, 2)}.json`))
  return (await Promise.all(files)).find(Boolean)?.json()
}

async function clear({ conversation_id, thread, read }) {
  for (const shown of await shownOf(tagOf(conversation_id, thread))) if (shown.data.seq <= read) shown.close()
}

async function openPlace(place) {
  const [page] = await clients.matchAll({ type: 'window' })
  if (!page) return clients.openWindow(`./#${place}`)
  if (place) page.postMessage({ open: place })
  return page.focus()
}
