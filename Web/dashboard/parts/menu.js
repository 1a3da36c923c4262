import { html } from '../draw/elements.js'

/**
 * Buttons behind one button. A choice, Escape and a click elsewhere close it.
 * @param {string} label @param {HTMLElement[]} buttons
 */
export const menu = (label, buttons) =>
  buttons.length > 0 &&
  html.details({ class: 'menu' }, html.summary({ 'aria-label': label }, '⋯'), html.div(buttons))

/** @param {Event & { key?: string }} event */
function closeMenus({ target, type, key }) {
  for (const open of document.querySelectorAll('.menu[open]')) {
    const summary = /** @type {HTMLElement} */ (open.firstChild)
    const isInside = open.contains(/** @type {Node} */ (target))
    if (type === 'keydown' ? key !== 'Escape' : target === summary) continue
    open.removeAttribute('open')
    if (isInside) summary.focus()
  }
}

for (const type of ['click', 'keydown']) addEventListener(type, closeMenus, { capture: true })
