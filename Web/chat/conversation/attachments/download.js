import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { openStore } from './pictures.js'

/**
 * The bytes of a file of a message.
 * @param {import('/client.js').Attachment} file
 */
export async function download(file) {
  if (file.blob) return file.blob
  const stored = file.id && await openStore()?.get(file.id)
  if (stored) return stored
  const response = await fetch(await roost.fileURL(file, { fresh: true }), { cache: 'no-store' }).catch(() => null)
  if (!response?.ok) throw new Error(t('The download failed. Try again in a moment.'))
  return response.blob()
}
