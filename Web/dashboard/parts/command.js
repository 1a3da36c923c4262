import { html } from '../draw/elements.js'

/**
 * A line for a terminal, or a link, to be copied by one click.
 * @param {string} line
 */
export const command = (line) =>
  html.div({ class: 'command' }, html.code(line), html.button({ type: 'button', title: 'Copy', onclick: copy }, 'Copy'))

/** @param {MouseEvent} event */
async function copy({ currentTarget }) {
  const button = /** @type {HTMLButtonElement} */ (currentTarget)
  const code = /** @type {HTMLElement} */ (button.previousElementSibling)
  try {
    await navigator.clipboard.writeText(code.textContent ?? '')
    button.textContent = 'Copied'
  } catch {
    // Only pages of loopback or TLS may write there: then it is selected, for the keyboard.
    getSelection()?.selectAllChildren(code)
  }
}
