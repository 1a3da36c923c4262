import { attempt } from '../../../base/errors.js'
import { t } from '../../../base/language.js'
import { roost } from '../../../base/roost.js'
import { linkTo } from '../../../base/route.js'
import { savedIn } from '../../../base/text/saved-note.js'
import { ask } from '../../../base/ui/ask.js'
import { note } from '../../../base/ui/notes.js'
import { newId } from '../../../client/base/ids.js'
import { keyOf, noteIn } from '../entries.js'
import { later } from '../state.js'

/** How long saving waits to hear from a node whether another device has saved the same message. */
const PATIENCE_MS = 3000

/**
 * Saves a message as a note to oneself, unless it is saved already. The note only points to it, so that deletion and
 * rights still apply.
 * @param {import('/client.js').Message} message @param {boolean} isWanted False removes the note instead.
 */
export async function show(message, isWanted = true) {
  const place = { conversationId: message.conversationId, seq: Number(message.seq) }
  if (!isWanted) return removeNotes(place, false)
  const state = later()
  await Promise.race([state.update(), new Promise(resolve => setTimeout(resolve, PATIENCE_MS))])
  const notes = await attempt(openNotes())
  if (!notes) return
  if (state.isSaved(place) || unsentNotes(notes, place).length) {
    notes.close()
    return note(t('Saved in your notes. Find it under “Later”.'))
  }
  const waiting = { id: newId(), seq: null, place, comment: '', isReminder: false, sentAt: roost.now(), expiresAt: null }
  state.add(waiting, message)
  // Moving the read mark would hide a reminder that the user has not seen.
  const sent = notes.send({ ...noteFor(message), markRead: false })
  notes.close()
  if (roost.status !== 'online') note(t('Waiting to be sent'))
  if (await attempt(sent)) note(t('Saved in your notes. Find it under “Later”.'))
  else state.remove([waiting])
}

/**
 * Deletes the notes that point to a message: either the reminders that have come, or the others.
 * @param {import('../../../base/text/saved-note.js').Place} place @param {boolean} isReminder
 */
export async function removeNotes(place, isReminder) {
  const state = later()
  const listed = state.notes.filter(each => each.isReminder === isReminder && keyOf(each.place) === keyOf(place))
  const hasComment = listed.some(({ comment }) => comment)
  if (hasComment && !await ask(t('Delete your comment too?'), [t('Delete')])) return
  const notes = await attempt(openNotes())
  if (!notes) return
  const unsent = isReminder ? [] : unsentNotes(notes, place)
  // Hiding a note leaves no "Message deleted" behind, but it needs a connection and erases nothing.
  const whom = roost.status === 'online' && !hasComment ? 'me' : 'all'
  const deletions = [...listed.filter(({ seq }) => seq), ...unsent]
    .map(each => notes.delete(/** @type {any} */ (each), { for: whom }))
  notes.close()
  if (whom === 'me' && !await attempt(Promise.all(deletions))) return
  state.remove(listed)
  if (whom === 'all') await attempt(Promise.all(deletions))
}

/**
 * Returns the notes about a message that wait to be sent, also those of other tabs.
 * @param {import('/client.js').Chat} notes @param {import('../../../base/text/saved-note.js').Place} place
 */
const unsentNotes = (notes, place) => notes.messages.filter(({ state }) => state === 'sending')
  .flatMap(noteIn).filter(each => keyOf(each.place) === keyOf(place))

/**
 * Returns a note that points to a message. If that is itself such a note, the new one points to the same original.
 * @param {import('/client.js').Message} message
 */
export function noteFor(message) {
  const original = savedIn(message)
  const { conversationId, seq } = original ?? message
  const text = original ? message.text : `🔖 ${linkTo(message)}`
  return { text, meta: { saved: { conversation_id: conversationId, seq } } }
}

/** Once the conversation exists, this needs no connection. */
export function openNotes() {
  const known = roost.conversations().items.find(({ type }) => type === 'self')
  return known ? roost.open(known.id, { history: 0 }) : roost.openDirect(roost.me?.id ?? '', { history: 0 })
}
