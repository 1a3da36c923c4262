import { roost } from '../../base/roost.js'
import { forgetPictures } from '../forget-account.js'
import { MAX_SHOWN_BYTES } from './message-file.js'
import { isPlainPicture } from './picture-rules.js'
import { PictureStore } from './picture-store.js'

// Gives the page a URL for each photo, avatar and link preview's picture, and downloads only what the device lacks.

/** @typedef {import('./picture-rules.js').Source} Source */

/** The most object URLs that a page holds. Revoking the oldest does not affect an image that has loaded. */
const MAX_URLS = 300
/** A picture that is shown again within this time does not count as used again, which saves a write. */
const TOUCH_INTERVAL_MS = 60_000

/** @type {Map<string, { url: Promise<string>, touchedAt: number }>} By the file's id, least recently used first. */
const urls = new Map()
/** @type {{ client: typeof roost, store: PictureStore, stop: () => void } | null} */
let current = null

/** The store of the user who is signed in. From the first call on, it removes the pictures of messages that go. */
export function openStore() {
  if (current?.client === roost && current.store.owner === roost.me?.id) return current.store
  closeStore()
  if (!roost.me || roost.status === 'signedOut') return null
  const stop = roost.on('signedOut', async () => {
    closeStore()
    if (!await roost.hasExpired()) forgetPictures()
  })
  current = { client: roost, store: new PictureStore(roost, revoke), stop }
  return current.store
}

function closeStore() {
  current?.stop()
  current?.store.close()
  current = null
  for (const id of urls.keys()) revoke(id)
}

/** @param {string} id */
function revoke(id) {
  urls.get(id)?.url.then(url => URL.revokeObjectURL(url), () => {})
  urls.delete(id)
}

/**
 * The URL of a photo or of a link preview's picture. It is stored only with a message that a node has accepted,
 * because nothing else would tell when it has to go.
 * @param {{ id?: string, fileId?: string | null, size?: number, blob?: Blob }} file
 * @param {Partial<Pick<import('/client.js').Message, 'conversationId' | 'seq' | 'expiresAt'>> | null} [message]
 * @param {boolean} [fresh] downloads it again, after the last URL has failed
 * @returns {Promise<string>}
 */
export function pictureURL(file, message, fresh = false) {
  const id = file.id ?? file.fileId
  const { conversationId, seq, expiresAt = null } = message ?? {}
  if (!id || !conversationId || !seq || (file.size ?? 0) > MAX_SHOWN_BYTES) {
    return roost.fileURL(/** @type {import('/client.js').Attachment} */ (file), { fresh })
  }
  return urlOf(id, { conversationId, seq, expiresAt }, fresh, file.blob)
}

/** @param {string} avatar begins with `upload:` @param {boolean} fresh */
export const avatarURL = (avatar, fresh) => urlOf(avatar.slice('upload:'.length), null, fresh)

/** @param {string} id @param {Source | null} source @param {boolean} fresh @param {Blob} [uploaded] */
function urlOf(id, source, fresh, uploaded) {
  const store = openStore()
  if (!store) return signedURL(id, fresh)
  if (fresh) revoke(id)
  const now = performance.now()
  const known = urls.get(id) ?? { url: load(store, id, source, fresh, uploaded), touchedAt: now }
  if (now - known.touchedAt > TOUCH_INTERVAL_MS) {
    known.touchedAt = now
    store.touch(id)
  }
  urls.delete(id)
  urls.set(id, known)
  if (urls.size > MAX_URLS) revoke([...urls.keys()][0])
  // A signed URL runs out, and a failure may pass, so neither is remembered.
  const forget = () => urls.get(id) === known && urls.delete(id)
  known.url.then(url => url.startsWith('blob:') || forget(), forget)
  return known.url
}

/**
 * @param {PictureStore} store @param {string} id @param {Source | null} source @param {boolean} fresh
 * @param {Blob} [uploaded] the bytes of the user's own photo, which need no download
 */
async function load(store, id, source, fresh, uploaded) {
  const stored = fresh ? Promise.resolve(undefined) : store.get(id)
  const added = stored.then(found => {
    if (found) return void store.touch(id)
    return uploaded && isPlainPicture(uploaded.type) ? uploaded : download(id, fresh)
  })
  store.add(id, source, added)
  const blob = await stored ?? await added
  return blob ? URL.createObjectURL(blob) : signedURL(id, false)
}

/**
 * Resolves to nothing if the file is no picture to store, or if scripts may not read it. An image may still show it.
 * @param {string} id @param {boolean} fresh
 */
async function download(id, fresh) {
  // The browser's own cache would keep a deleted picture.
  const response = await fetch(await signedURL(id, fresh), { cache: 'no-store' }).catch(() => null)
  if (!response) return
  const isWanted = response.ok && isPlainPicture(response.headers.get('content-type') ?? '') &&
    Number(response.headers.get('content-length')) <= MAX_SHOWN_BYTES
  if (!isWanted) return void response.body?.cancel().catch(() => {})
  const blob = await response.blob().catch(() => undefined)
  return blob && blob.size <= MAX_SHOWN_BYTES ? blob : undefined
}

/** @param {string} id @param {boolean} fresh */
const signedURL = (id, fresh) => roost.fileURL(/** @type {import('/client.js').Attachment} */ ({ id }), { fresh })
