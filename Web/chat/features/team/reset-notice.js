import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { ResetLinks } from '../../conversation/dialogs/reset-links.js'

const DISMISSED = own('roost.reset-link.dismissed')

/** @type {HTMLElement | undefined} */
let notice
/** The keys of the links that were there when the notice was last closed. */
let dismissed = onDevice.getItem(DISMISSED) ?? ''

const keysOfLinks = () => (roost.me?.resetLinks ?? []).map(({ createdAt, used }) => `${createdAt} ${used}`)

/**
 * Tells the user who has made links to reset their password, and tells them again once one is added or used.
 * @param {HTMLElement} chat
 */
export function draw(chat) {
  if (keysOfLinks().every(key => dismissed.split(',').includes(key))) return notice?.remove()
  if (notice?.isConnected) return
  const close = element('button', { type: 'button', className: 'link', onclick() {
    dismissed = keysOfLinks().join()
    keep(DISMISSED, dismissed)
    notice?.remove()
    chat.focus()
  } }, t('Close'))
  // The list may scroll, so the keyboard has to reach it.
  const links = Object.assign(new ResetLinks(), { role: 'alert', tabIndex: 0 })
  notice = chat.appendChild(element('aside', { className: 'offer', slot: 'list-notice' }, links, close))
}
