import { t } from '../../../base/language.js'
import { savedIn } from '../../../base/text/saved-note.js'
import { fetchOriginal } from '../../../conversation/originals.js'
import { later } from '../state.js'

/**
 * Returns what forwarding a message sends. For a note, that is the saved message, since others cannot use its link.
 * @param {import('/client.js').Message} message
 */
export async function contentToForward(message) {
  const place = savedIn(message)
  if (!place) return message
  const original = await fetchOriginal(place).catch(async error => {
    await later().restored
    const copy = later().originalOf(place)
    return copy === undefined ? Promise.reject(error) : copy
  })
  if (!original) throw new Error(t('That message is not there any more.'))
  return original
}
