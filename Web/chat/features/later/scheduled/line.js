import { element, icon, write } from '../../../base/dom.js'
import { t } from '../../../base/language.js'
import { show } from '../../../base/on-demand.js'
import { later } from '../state.js'
import { isPaused } from './pause.js'

export const styles = 'features/later/scheduled.css'

/**
 * Counts a chat's scheduled messages above its composer, and leads to their list.
 * @param {HTMLElement} composer @param {import('/client.js').Conversation | undefined} conversation
 */
export function draw(composer, conversation) {
  const counts = conversation?.scheduled
  const shown = composer.querySelector('.scheduled')
  if (!counts) return shown?.remove()
  const line = shown ?? element('button', {
    type: 'button', className: 'scheduled', ariaHasPopup: 'dialog',
    onclick: () => show('features/later/dialog.js', 'scheduled'),
  }, icon('sending'), element('span'), element('span', { className: 'error' }))
  const paused = later().scheduled.filter(item => item.conversationId === conversation.id && isPaused(item)).length
  const waiting = counts.waiting - paused
  write(line.children[1], waiting > 0 ? t('{count} scheduled', { count: waiting }) : '')
  write(line.children[2], [
    counts.failed && t('{count} not sent', { count: counts.failed }), paused && t('Paused: {count}', { count: paused }),
  ].filter(Boolean).join(' · '))
  if (!shown) composer.prepend(line)
}
