import { roost } from '../../base/roost.js'
import { current } from '../../conversation/gone.js'
import { firstLink } from './link.js'

/**
 * Gives a message the preview that had not come when it was sent, unless it is edited or deleted meanwhile.
 * @param {import('/client.js').Chat} chat @param {import('/client.js').Message} sent
 * @param {string} [declined] the link whose preview the user has removed
 */
export async function addPreview(chat, sent, declined) {
  const url = firstLink(sent.text)
  if (!url || url === declined) return
  let isEdited = false
  const stop = roost.on('edited', ({ conversationId, seq }) => {
    isEdited ||= conversationId === sent.conversationId && seq === sent.seq
  })
  const preview = await roost.previewLink(url).finally(stop)
  if (preview && !isEdited && current(chat, sent).text === sent.text) await chat.edit(sent, sent.text, { preview })
}
