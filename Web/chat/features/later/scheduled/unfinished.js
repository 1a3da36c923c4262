// The new text of a scheduled message is kept as a draft until it is saved or discarded.

import { t } from '../../../base/language.js'
import { roost } from '../../../base/roost.js'
import { note } from '../../../base/ui/notes.js'
import { SCHEDULED_EDIT, addToDraft, draftKeys, draftOf, keepDraft } from '../../../conversation/drafts.js'
import { isPauseEnding, isPaused, pausing } from './pause.js'

/**
 * @typedef {import('/client.js').ScheduledMessage} ScheduledMessage
 * @typedef {{ chatKey: string, replaces: string, text: string }} Edit
 */

/** @type {Set<string>} The ids of the messages whose dialogs are open in this tab. */
export const beingEdited = new Set()
let isTending = false

/** @param {string} id of the message @returns {Edit | null} */
export function editOf(id) {
  try {
    return JSON.parse(draftOf(SCHEDULED_EDIT + id).text)
  } catch {
    return null
  }
}

/** @param {ScheduledMessage} item @param {string} text */
export function keepEdit({ id, conversationId, thread, text: replaces }, text) {
  const chatKey = thread ? `${conversationId}/${thread}` : conversationId
  keepDraft(SCHEDULED_EDIT + id, { text: JSON.stringify({ chatKey, replaces, text }) })
}

/** @param {string} id of the message */
export const dropEdit = id => keepDraft(SCHEDULED_EDIT + id, { text: '' })

/**
 * Finishes what a closed tab or a lost connection has left undone. After a failure, the next call tries again.
 * @param {ScheduledMessage[]} known
 */
export async function tendEdits(known) {
  if (isTending || roost.status !== 'online' || !choresFor(known).length) return
  isTending = true
  try {
    // The known list may be from before the connection was lost.
    const items = await roost.scheduled()
    if (!items.incomplete) for (const chore of choresFor(items)) await chore()
  } catch {
    // The edits stay as they are.
  }
  isTending = false
}

/** @param {ScheduledMessage[]} items @returns {(() => unknown)[]} */
function choresFor(items) {
  const now = roost.now()
  const isUnprotected = (/** @type {ScheduledMessage} */ item) =>
    !item.error && !isPaused(item) && item.at > now && editOf(item.id)?.replaces === item.text
  const toPause = items.filter(item => !beingEdited.has(item.id) && (isUnprotected(item) || isPauseEnding(item, now)))
  const gone = draftKeys().filter(key => key.startsWith(SCHEDULED_EDIT)).map(key => key.slice(SCHEDULED_EDIT.length))
    .filter(id => !beingEdited.has(id) && !items.some(item => item.id === id))
  return [...toPause.map(item => () => roost.reschedule(item, pausing(item, now))), ...gone.map(id => () => rescue(id))]
}

/** @param {string} id of a message that was sent or deleted */
function rescue(id) {
  const edit = editOf(id)
  dropEdit(id)
  if (!edit) return
  addToDraft(edit.chatKey, { text: edit.text, replyTo: null, files: [], asFiles: false })
  dispatchEvent(new CustomEvent('roost-draft', { detail: edit.chatKey }))
  note(t('The scheduled message was sent or deleted. Your new text is now a draft.'))
}
