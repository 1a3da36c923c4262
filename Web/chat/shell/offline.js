import { language } from '../base/language.js'
import { roost } from '../base/roost.js'
import { FILES, HERE } from '../base/storage.js'

/** The paths of the API and of uploads, as in `worker.js`. */
const DATA = /(^|\/)(api\/(?![\w-]+\.js$)|files\/)/

/**
 * Keeps what this page is made of on this device, so that it opens without a connection (see `worker.js`). Browsers
 * allow it on pages with TLS and of localhost.
 */
export async function keepPage() {
  if (!navigator.serviceWorker) return
  const isServed = navigator.serviceWorker.controller && await registration()
  // Browsers look for a new worker by themselves.
  if (!isServed) await navigator.serviceWorker.register('worker.js')
  const cache = await caches.open('roost')
  keepNodes(cache)
  // The worker cannot read which language the user has chosen.
  cache.put('language', new Response(language)).catch(() => {})
  cache.put('folder', new Response(FILES)).catch(() => {})
  if (isServed) return
  // The first time the worker comes too late to have seen any of it.
  const { active } = await ready()
  const loaded = performance.getEntriesByType('resource').map(({ name }) => name)
  const files = loaded.filter(url => url.startsWith(HERE) && !DATA.test(url.slice(HERE.length)))
  const page = location.origin + location.pathname
  active?.postMessage({ page, files: [...new Set(files)].filter(url => url !== page) })
}

/** The worker asks the other nodes for a file that it has no copy of. */
function keepNodes(cache) {
  let kept
  const keep = () => {
    const others = JSON.stringify(roost.nodes.filter(node => `${node}/` !== HERE))
    if (others !== kept) cache.put('nodes', new Response(kept = others)).catch(() => {})
  }
  keep()
  roost.subscribe(keep)
}

/** Of this page's worker, if that runs. Until then the browser may offer that of a cluster at a shorter path. */
export async function registration() {
  const found = await navigator.serviceWorker?.getRegistration()
  return found?.scope === HERE && found.active ? found : undefined
}

/** The same, as soon as the worker runs. */
export async function ready() {
  const changed = new Promise(resolve => navigator.serviceWorker.addEventListener('controllerchange', resolve))
  return await registration() ?? changed.then(ready)
}
