/**
 * Keeps what this page is made of on this device, so that it opens without a connection (see `worker.js`). Browsers
 * allow it on pages with TLS and of localhost.
 */
export async function keepPage() {
  if (!navigator.serviceWorker) return
  await navigator.serviceWorker.register('worker.js')
  if (navigator.serviceWorker.controller) return
  // The first time the worker comes too late to have seen any of it.
  const loaded = performance.getEntriesByType('resource').map(({ name }) => new URL(name))
  const files = loaded.filter(({ origin, pathname }) => origin === location.origin && !/^\/(api|files)\//.test(pathname))
  const cache = await caches.open('roost')
  await cache.addAll([location.pathname, ...new Set(files.map(({ href }) => href))])
}
