import { release } from '../chat/unstarted-chat.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { linkTo } from '../route.js'

/**
 * Saves a message as a note to oneself. The note only points to it, so that deletion and rights still apply.
 * @param {import('/client.js').Message} message
 */
export async function show(message) {
  const notes = await attempt(openNotes())
  if (!notes) return
  const saved = { conversation_id: message.conversationId, seq: message.seq }
  const sent = notes.send({ text: `🔖 ${linkTo(message)}`, meta: { saved } })
  release(notes)
  if (roost.status !== 'online') note(t('Waiting to be sent'))
  if (await attempt(sent)) note(t('Saved in your notes to yourself'))
}

/** Once the conversation exists, this needs no connection. */
function openNotes() {
  const known = roost.conversations().items.find(({ type }) => type === 'self')
  return known ? roost.open(known.id, { history: 0 }) : roost.openDirect(roost.me?.id ?? '', { history: 0 })
}
