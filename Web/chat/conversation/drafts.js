import { listen } from '../base/dom.js'
import { keep, onDevice, own } from '../base/storage.js'
import { indexedDBStore } from '../client.js'

const KEY = own('roost-draft-')
/** The keys of unfinished edits begin with this. They are forgotten together with the drafts. */
export const EDIT_KEY = own('roost-edit-')
/** The drafts with the new texts of scheduled messages have this before the message's id. */
export const SCHEDULED_EDIT = 'scheduled:'
/** With more drafts, the oldest without files loses its quote and preview. Only the browser's quota limits files. */
const MAX_EXTRAS = 50
/** Larger files are kept only until the page is closed: the browser would have to copy them. */
const MAX_STORED_BYTES = 100e6

/**
 * What was begun and not sent yet outlives another chat and a reload. The text is in `localStorage`, which is written
 * at once, and the rest in a database, which can hold files. Of an answered message no words are kept.
 */
const store = indexedDBStore(own('roost-drafts'))
const NO_EXTRAS = { replyTo: null, files: [], asFiles: false, link: null, alsoInMain: false, scheduling: null }
const extras = new Map()
const otherTabs = new BroadcastChannel(KEY)

otherTabs.onmessage = ({ data: [id, kept] }) => {
  extras.delete(id)
  if (kept) extras.set(id, kept)
}

// A reload would lose the files that are too large to be stored, so the browser asks first, and an update waits.
listen(globalThis, 'beforeunload', event => {
  if ([...extras.values()].some(({ files }) => files.some(({ size }) => size > MAX_STORED_BYTES))) event.preventDefault()
})

/** Calls the listener with the conversation whose draft has changed outside its field. Returns what ends that. */
export const followDrafts = listener => [
  listen(window, 'storage', ({ key }) => key?.startsWith(KEY) && listener(key.slice(KEY.length))),
  listen(otherTabs, 'message', ({ data: [id] }) => listener(id)),
  listen(window, 'roost-draft', ({ detail }) => listener(detail)),
]

export async function loadDrafts() {
  for (const [id, stored] of await store.read('drafts', '', '~').catch(() => [])) {
    if (!extras.has(id)) extras.set(id, stored)
  }
}

export const draftOf = conversationId =>
  ({ text: onDevice.getItem(KEY + conversationId) ?? '', ...NO_EXTRAS, ...extras.get(conversationId) })

/** @param {string} prefix */
const storedWith = prefix =>
  Object.keys(onDevice).filter(key => key.startsWith(prefix)).map(key => key.slice(prefix.length))

const withContent = () => [...new Set([...storedWith(KEY), ...extras.keys()])]
  .filter(key => draftOf(key).text.trim() || draftOf(key).files.length)

/** The keys of the drafts that have text or files, and of the chats and threads with an unfinished edit. */
export const draftKeys = () => [...withContent(), ...storedWith(EDIT_KEY)]

/** The keys of the threads whose drafts have text or files. */
export const threadsWithDrafts = () => withContent().filter(key => key.includes('/'))

/**
 * Changes some of `text`, `replyTo`, `files`, `asFiles`, `alsoInMain`, `link`, which holds a link's preview, and
 * `scheduling`, which identifies an unconfirmed attempt to schedule the draft.
 */
export function keepDraft(conversationId, { text = /** @type {string | undefined} */ (undefined), ...changed }) {
  if (Object.keys(changed).length) {
    keepExtras(conversationId, { ...NO_EXTRAS, ...extras.get(conversationId), ...changed })
  }
  if (text === undefined) return
  if (!text && extras.get(conversationId)?.scheduling) keepDraft(conversationId, { scheduling: null })
  if (text) keep(KEY + conversationId, text)
  else onDevice.removeItem(KEY + conversationId)
}

function keepExtras(id, kept) {
  const isEmpty = !kept.replyTo && !kept.files.length && !kept.link && !kept.alsoInMain && !kept.scheduling
  if (!extras.delete(id) && isEmpty) return
  if (!isEmpty) extras.set(id, kept)
  otherTabs.postMessage([id, !isEmpty && kept])
  const files = kept.files.filter(({ size }) => size <= MAX_STORED_BYTES)
  store.write([['drafts', id, isEmpty ? null : { ...kept, files }]]).catch(() => {})
  const [oldest] = [...extras].find(([other, { files }]) => other !== id && !files.length) ?? []
  if (extras.size > MAX_EXTRAS && oldest) keepExtras(oldest, NO_EXTRAS)
}

export const dropDraft = conversationId => keepDraft(conversationId, { text: '', ...NO_EXTRAS })

/** Puts a draft in front of what has been written in that chat since. */
export function addToDraft(conversationId, { text, replyTo, files, asFiles, link = null, alsoInMain = false }) {
  if (!text && !replyTo && !files.length) return
  const since = draftOf(conversationId)
  keepDraft(conversationId, {
    text: [text, since.text].filter(Boolean).join('\n'), replyTo: replyTo ?? since.replyTo,
    files: [...files, ...since.files], asFiles: since.files.length ? since.asFiles : asFiles, link: link ?? since.link,
    alsoInMain: alsoInMain || since.alsoInMain,
  })
}

export function forgetDrafts() {
  for (const key of Object.keys(onDevice)) {
    if (key.startsWith(KEY) || key.startsWith(EDIT_KEY)) onDevice.removeItem(key)
  }
  extras.clear()
  return store.clear()
}
