import { hidePopover } from '../popover.js'
import { roost } from '../roost.js'
import { lookUp } from './gone.js'

/**
 * Closes a dialog or a menu when the message that it is about is deleted, cleared or expires. Returns what ends that.
 * @param {import('/client.js').MessageList} chat @param {import('/client.js').Message} message
 * @param {HTMLElement} shown
 */
export function closeWith(chat, message, shown) {
  const check = () => {
    if (lookUp(chat.getSnapshot(), message, roost.now()) !== null) return
    stop()
    if (shown instanceof HTMLDialogElement) shown.close()
    else if (shown.isConnected) hidePopover()
  }
  const stop = chat.on('change', check)
  shown.addEventListener('close', stop)
  check()
  return stop
}
