import { roost } from '../base/roost.js'
import { hidePopover } from '../base/ui/popover.js'
import { lookUp } from './gone.js'

/**
 * Closes a dialog or a menu when the message that it is about is deleted, cleared or expires. Returns what ends that.
 * @param {import('/client.js').MessageList} chat @param {import('/client.js').Message} message
 * @param {HTMLElement} shown
 */
export function closeWith(chat, message, shown) {
  const close = () => {
    stop()
    if (shown instanceof HTMLDialogElement) shown.close()
    else if (shown.isConnected) hidePopover()
  }
  const check = () => lookUp(chat.getSnapshot(), message, roost.now()) === null && close()
  // The chat does not hold the replies of its threads, but its photos and files include theirs.
  const stops = [chat.on('change', check), roost.on('gone', ({ conversationId, from, to }) => {
    if (conversationId === message.conversationId && message.seq && from <= message.seq && message.seq <= to) close()
  })]
  const stop = () => stops.forEach(each => each())
  shown.addEventListener('close', stop)
  check()
  return stop
}
