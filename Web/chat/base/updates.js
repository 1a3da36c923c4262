import { roost } from './roost.js'
import { FILES, HERE, keep, onDevice, own } from './storage.js'

// The page starts from its copy, so it asks whether there is a newer version, and moves to that at a quiet moment.
// Web/build says how the page's files are versioned.
//
// The service worker answers with its copy of the page. Browsers run service workers only with TLS or on localhost, so
// elsewhere the page itself takes a round trip. Whatever a reload would lose holds the reload up, by cancelling
// `beforeunload` or `roost-update`.

/** A visible page is quiet when nobody has touched it for this long. */
const QUIET_AFTER_MS = 60_000
const CHECK_EVERY_MS = 3_600_000
/** The connection may come back at another node while the page's own is still restarting, so the page asks again. */
const CHECK_AGAIN_AFTER_MS = [15_000, 60_000, 300_000]
const CHECK_PATIENCE_MS = 30_000
/** During an upgrade, some nodes still offer the version that the page has left. It is ignored for this long. */
const NO_RETURN_MS = 86_400_000
const LEFT = own('roost.left-version')

let isDue = false
let touchedAt = -Infinity
/** @type {Promise<void> | null} */
let checking = null
/** @type {ReturnType<typeof setTimeout>[]} */
let laterChecks = []

export function followUpdates() {
  if (FILES === HERE) return
  for (const type of ['pointerdown', 'keydown', 'wheel']) {
    addEventListener(type, () => { touchedAt = performance.now() }, { capture: true, passive: true })
  }
  // An upgrade restarts the node, so the page asks again whenever its connection comes back.
  let wasOffline = false
  roost.subscribe(({ status }) => {
    if (status === 'online' && wasOffline) checkRepeatedly()
    if (status !== 'connecting') wasOffline = status === 'offline'
  })
  setInterval(check, CHECK_EVERY_MS)
  check()
}

/** Reloads at once if a part of the page is missing because there is another version. Returns whether it does. */
export async function updateNow() {
  if (FILES === HERE) return false
  onDevice.removeItem(LEFT)
  await check()
  return isDue && reload()
}

const check = () => checking ??= fetchUpdate().catch(() => {}).finally(() => { checking = null })

function checkRepeatedly() {
  for (const timer of laterChecks) clearTimeout(timer)
  laterChecks = CHECK_AGAIN_AFTER_MS.map(delay => setTimeout(check, delay))
  check()
}

async function fetchUpdate() {
  if (isDue) return
  const signal = /** @type {any} */ (AbortSignal).timeout(CHECK_PATIENCE_MS)
  const page = await fetch(HERE, { cache: 'no-cache', signal })
  const markup = await page.clone().text()
  // This node's page has no version, so the next start must not come from the copy.
  if (markup.includes('src="app.js"')) await (await globalThis.caches?.open('roost'))?.delete(HERE)
  const listed = [...markup.matchAll(/"(v\/[\da-f]{12}\/)([^"]+)"/g)]
  const files = HERE + listed[0]?.[1]
  const [left, leftAt] = (onDevice.getItem(LEFT) ?? '').split(' ')
  const isFormer = files === left && Math.abs(Date.now() - Number(leftAt)) < NO_RETURN_MS
  if (!page.ok || !listed.length || files === FILES || isFormer) return
  await keepVersion(page, files, listed.map(([, , name]) => name))
  keep(LEFT, `${FILES} ${Date.now()}`)
  isDue = true
  setInterval(() => isQuiet() && reload(), 1000)
}

/**
 * Stores the page last, so that a copy always has its files. Those of the running version stay for other tabs.
 * @param {Response} page @param {string} files their folder @param {string[]} needed
 */
async function keepVersion(page, files, needed) {
  if (!navigator.serviceWorker?.controller) return
  const cache = await caches.open('roost')
  const kept = (await cache.keys()).map(({ url }) => url).filter(url => url.startsWith(`${HERE}v/`))
  await Promise.all(kept.filter(url => !url.startsWith(FILES) && !url.startsWith(files)).map(url => cache.delete(url)))
  const used = kept.filter(url => url.startsWith(FILES)).map(url => url.slice(FILES.length))
  // The worker stores what passes through it. A file that was used may be gone from the new version.
  const statusOf = async (/** @type {string} */ name) => (await fetch(files + name)).status
  if ((await Promise.all(needed.map(statusOf))).some(status => status !== 200)) throw new Error('a file is missing')
  await Promise.all(used.map(statusOf))
  const icons = ['icon.svg', 'icons/192.png', 'icons/512.png', 'icons/maskable.png']
  await Promise.all(['manifest.webmanifest', ...icons].map(name => cache.delete(HERE + name)))
  // On a full disk, the next start goes to the node.
  await cache.put(HERE, page).catch(() => cache.delete(HERE))
}

/** Whether the user would hardly notice if the page were loaded again. */
export function isQuiet() {
  const root = document.querySelector('roost-chat')?.shadowRoot ?? document
  const players = /** @type {NodeListOf<HTMLMediaElement>} */ (root.querySelectorAll('audio, video'))
  const isBusy = root.querySelector('dialog[open]') || [...players].some(({ paused }) => !paused) || roost.pending
  return !isBusy && (document.hidden || performance.now() - touchedAt > QUIET_AFTER_MS)
}

/**
 * Returns whether the page can be left now. Drafts and unsent messages are stored. Whatever would be lost, such as a
 * call or an edit, cancels an event.
 */
export function prepareToLeave() {
  const isSafe = !roost.storageError && ['beforeunload', 'roost-update']
    .every(type => dispatchEvent(new Event(type, { cancelable: true })))
  // The lists of messages store their reading positions now.
  if (isSafe) dispatchEvent(new Event('roost-reload'))
  return isSafe
}

function reload() {
  if (!prepareToLeave()) return false
  location.reload()
  return true
}
