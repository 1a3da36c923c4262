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
