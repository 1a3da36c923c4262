import { element, icon } from '../dom.js'
import { t } from '../language.js'
import { withModule } from '../on-demand.js'
import { copyText } from '../ui/clipboard.js'

/** @param {string} language */
export function codeBlock(language, text = '') {
  const inside = element('code', {}, text)
  const onclick = () => copyText(block.span?.code ?? text)
  const button = element('button', { type: 'button', className: 'icon', onclick }, icon('copy', t('Copy code')))
  /** @type {import('../markdown/draw.js').Drawn} */
  const block = element('div', { className: 'code', dir: 'ltr', inside },
    element('div', {}, element('small', {}, language), button), scroller('pre', t('Code'), inside))
  if (text) colorCode(inside, language)
  return block
}

/** @param {HTMLElement} code @param {string} language */
export function colorCode(code, language) {
  if (language) withModule('base/code/colors.js', (/** @type {any} */ { color }) => color(code, language))
}

/** @param {string} tag @param {string} ariaLabel @param {HTMLElement} content */
export function scroller(tag, ariaLabel, content) {
  // The list of messages would take these keys to move the focus.
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    if (['ArrowLeft', 'ArrowRight'].includes(event.key)) event.stopPropagation()
  }
  return element(tag, { className: 'sideways', role: 'group', tabIndex: 0, ariaLabel, onkeydown }, content)
}
