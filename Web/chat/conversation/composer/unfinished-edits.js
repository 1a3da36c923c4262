import { listen } from '../../base/dom.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice } from '../../base/storage.js'
import { EDIT_KEY, addToDraft } from '../drafts.js'
import { messageParts } from '../slots.js'

// The code that sends an edit is loaded as soon as one begins, since the connection may be gone by its end.
export { edit } from './send-edit.js'

/** @typedef {{ message: import('/client.js').Message, text: string }} Edit */

/** With more chats than this, the edit that was left alone the longest becomes a part of its chat's draft. */
const MAX_EDITS = 50

/** @type {Map<string, Edit & { userId?: string }>} The edits that are typed and not sent, by chat. */
const edits = new Map()
for (const key of Object.keys(onDevice)) if (key.startsWith(EDIT_KEY)) loadEdit(key.slice(EDIT_KEY.length))

/** @param {string} chatId */
function loadEdit(chatId) {
  try {
    const edit = JSON.parse(onDevice.getItem(EDIT_KEY + chatId) ?? 'null')
    if (!edit) edits.delete(chatId)
    else if (!edits.has(chatId) || edits.get(chatId)?.message.id === edit.message.id) edits.set(chatId, edit)
  } catch {
    onDevice.removeItem(EDIT_KEY + chatId)
  }
}

/**
 * Files, quoted words and some parts are left out, so that they do not outlast their messages.
 * @param {Edit} edit
 */
const serialize = edit => JSON.stringify(edit, (key, value) => {
  if (key === 'replyTo') return value && { seq: value.seq }
  if (key === 'attachments') return []
  return messageParts.some(({ name, isNotStored }) => isNotStored && name === key) ? null : value
})

// Another tab may change, send or discard an edit that this tab has too.
listen(globalThis, 'storage', (/** @type {StorageEvent} */ { key, oldValue }) => {
  const chatId = key?.startsWith(EDIT_KEY) ? key.slice(EDIT_KEY.length) : ''
  const edit = edits.get(chatId)
  if (!edit || !oldValue?.includes(edit.message.id)) return
  loadEdit(chatId)
  dispatchEvent(new CustomEvent('roost-edit', { detail: chatId }))
})

/** @param {string} chatId @returns {Edit | undefined} */
export function unfinishedEdit(chatId) {
  const edit = edits.get(chatId)
  return edit?.userId === roost.me?.id ? edit : undefined
}

/**
 * Remembers an edit while the user is in other chats, and when the page is closed. One that changes nothing is forgotten.
 * @param {string} chatId @param {Edit['message']} message @param {string} text
 */
export function keepEdit(chatId, message, text) {
  if (text === message.text) return dropEdit(chatId)
  const edit = { message, text, userId: roost.me?.id }
  edits.delete(chatId)
  edits.set(chatId, edit)
  keep(EDIT_KEY + chatId, serialize(edit))
  if (edits.size > MAX_EDITS) moveEditToDraft([...edits.keys()][0])
}

/** @param {string} chatId */
export function dropEdit(chatId) {
  if (edits.delete(chatId)) onDevice.removeItem(EDIT_KEY + chatId)
}

/**
 * Saves the text of an edit that cannot be finished. Returns whether there was any.
 * @param {string} chatId
 */
export function moveEditToDraft(chatId) {
  const text = unfinishedEdit(chatId)?.text.trim() ?? ''
  dropEdit(chatId)
  addToDraft(chatId, { text, replyTo: null, files: [], asFiles: false })
  return Boolean(text)
}

// If an edit could not be stored, the browser asks before a reload, and an automatic update waits.
listen(globalThis, 'beforeunload', (/** @type {Event} */ event) => {
  for (const [chatId, edit] of edits) {
    const isReachable = unfinishedEdit(chatId) && roost.conversations().get(chatId.split('/')[0])
    // The stand-in for a forbidden storage has no keys as properties.
    const isStored = EDIT_KEY + chatId in onDevice && onDevice.getItem(EDIT_KEY + chatId) === serialize(edit)
    if (isReachable && !isStored) event.preventDefault()
  }
})
