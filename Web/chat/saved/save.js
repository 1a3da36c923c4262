import { release } from '../chat/unstarted-chat.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { linkTo } from '../route.js'
import { savedIn } from './note.js'

/**
 * Saves a message as a note to oneself. The note only points to it, so that deletion and rights still apply.
 * @param {import('/client.js').Message} message
 */
export async function show(message) {
  const notes = await attempt(openNotes())
  if (!notes) return
  // Moving the read mark would hide a reminder that the user has not seen.
  const sent = notes.send({ ...noteFor(message), markRead: false })
  release(notes)
  if (roost.status !== 'online') note(t('Waiting to be sent'))
  if (await attempt(sent)) note(t('Saved in your notes to yourself'))
}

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
