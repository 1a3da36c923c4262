import { listen } from '../dom.js'
import { roost } from '../roost.js'
import { addToDraft } from './drafts.js'

/** @typedef {{ message: import('/client.js').Message, text: string }} Edit */

/** With more chats than this, the edit that was left alone the longest becomes a part of its chat's draft. */
const MAX_EDITS = 50

/** @type {Map<string, Edit & { userId?: string }>} The edits that are typed and not sent, by chat or thread. */
const edits = new Map()

/** @param {string} chatId @returns {Edit | undefined} */
export function unfinishedEdit(chatId) {
  const edit = edits.get(chatId)
  return edit?.userId === roost.me?.id ? edit : undefined
}

/**
 * Remembers an edit while the user is in other chats. One that changes nothing is forgotten.
 * @param {string} chatId @param {Edit['message']} message @param {string} text
 */
export function keepEdit(chatId, message, text) {
  edits.delete(chatId)
  if (text !== message.text) edits.set(chatId, { message, text, userId: roost.me?.id })
  if (edits.size > MAX_EDITS) moveEditToDraft([...edits.keys()][0])
}

/** @param {string} chatId */
export const dropEdit = chatId => edits.delete(chatId)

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

// Edits are not stored, so the browser asks before a reload, and an automatic update waits.
listen(globalThis, 'beforeunload', (/** @type {Event} */ event) => {
  const isReachable = (/** @type {string} */ chatId) => roost.conversations().get(chatId.split('/')[0])
  if ([...edits.keys()].some(chatId => unfinishedEdit(chatId) && isReachable(chatId))) event.preventDefault()
})
