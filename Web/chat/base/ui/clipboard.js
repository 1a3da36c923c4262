import { element, layer } from '../dom.js'
import { t } from '../language.js'
import { note } from './notes.js'

/**
 * Copies a text, and says whether that has worked.
 * @param {string} text
 */
export async function copyText(text) {
  const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false) || copyAsSelection(text)
  note(isCopied ? t('Copied') : t('This browser does not let the page copy. Select the text and copy it yourself.'))
}

/**
 * The only way on a page without TLS.
 * @param {string} text
 */
function copyAsSelection(text) {
  const focused = layer().getRootNode().activeElement
  const field = element('textarea', { value: text, readOnly: true, className: 'unseen' })
  layer().append(field)
  field.select()
  const isCopied = document.execCommand('copy')
  field.remove()
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true })
  return isCopied
}
