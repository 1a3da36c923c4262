import { show } from '../dialogs/show.js'
import { element, icon, write } from '../dom.js'
import { t } from '../language.js'

export const styles = 'scheduled'

/**
 * Counts a chat's scheduled messages above its composer, and leads to their list.
 * @param {HTMLElement} composer @param {import('/client.js').Conversation['scheduled'] | undefined} counts
 */
export function draw(composer, counts) {
  const shown = composer.querySelector('.scheduled')
  if (!counts) return shown?.remove()
  const line = shown ?? element('button', {
    type: 'button', className: 'scheduled', ariaHasPopup: 'dialog',
    onclick: () => show('../later/dialog', 'scheduled'),
  }, icon('sending'), element('span'), element('span', { className: 'error' }))
  write(line.children[1], counts.waiting ? t('{count} scheduled', { count: counts.waiting }) : '')
  write(line.children[2], counts.failed ? t('{count} not sent', { count: counts.failed }) : '')
  if (!shown) composer.prepend(line)
}
