import { element, icon } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { nameOf } from '../../base/text/summary.js'
import { note } from '../../base/ui/notes.js'
import { mayRespond } from '../../conversation/rights.js'
import { webAddress } from '../previews/link.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {HTMLElement & { drawing?: string, message?: Message }} Place
 */

export const styles = 'features/programs/buttons.css'

/**
 * Draws a message's buttons, or who has decided by them.
 * @param {Place} place @param {import('/client.js').Chat} chat @param {Message} message
 */
export function draw(place, chat, message) {
  place.message = message
  if (!message.buttons) return place.replaceChildren(place.drawing = '')
  const { items, pressed, for: meant } = message.buttons
  const isForOthers = meant.length > 0 && !meant.includes(String(roost.me?.id))
  const disabled = isForOthers || !mayRespond(chat.conversation) || chat.conversation.blocked
  const drawing = JSON.stringify([items, pressed, disabled])
  if (drawing === place.drawing) return
  place.drawing = drawing
  if (place.matches(':focus-within')) place.closest('roost-message')?.focus({ preventScroll: true })
  const controls = items.flatMap(({ id = '', label, url, style = '' }) => {
    if (url) return webAddress(url) ? link(url, label) : []
    const onclick = () => press(place, chat, id, label)
    return pressed ? [] : element('button', { type: 'button', className: style, dir: 'auto', disabled, onclick }, label)
  })
  const choice = items.find(({ id }) => id === pressed?.button)?.label ?? ''
  const outcome = pressed ? [icon('sent'), t('{choice}, by {name}', { choice, name: nameOf(pressed.user) })]
    : isForOthers ? [t('These buttons are for somebody else.')] : []
  place.replaceChildren(...controls, element('small', {}, ...outcome))
}

/** @param {string} href @param {string} label */
const link = (href, label) =>
  element('a', { href, title: href, target: '_blank', rel: 'noopener noreferrer', dir: 'auto' }, label, icon('link'))

/** @param {Place} place @param {import('/client.js').Chat} chat @param {string} id @param {string} choice */
async function press(place, chat, id, choice) {
  const { message } = place
  if (place.ariaBusy || !message) return
  place.ariaBusy = 'true'
  const state = place.querySelector('small')
  state?.replaceChildren(icon('sending', t('Waiting to be sent')), choice)
  try {
    await chat.press(message, id)
    state?.replaceChildren(icon('sent', t('Sent')), choice)
  } catch (/** @type {any} */ error) {
    state?.replaceChildren()
    note(error.code !== 'not_allowed' ? explain(error) : /^revision/.test(error.message)
      ? t('The message has changed. Read it again, then choose.') : t('Somebody has decided already.'))
  }
  // The second half of a double click is no second press.
  setTimeout(() => { place.ariaBusy = null }, 500)
}
