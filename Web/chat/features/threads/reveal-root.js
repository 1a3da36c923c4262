import { listen } from '../../base/dom.js'

/** @typedef {import('../../conversation/list/message-list.js').MessageList} MessageList */

/**
 * A thread opens at the top of its root, if its first unread reply is in view from there.
 * @param {MessageList} list
 */
export function revealRoot(list) {
  const first = list.items.querySelector('roost-message')
  if (first && first.message.seq === list.chat.rootSeq) list.revealWithUnread(first)
}

/**
 * A root gets its final height late, for example once its Markdown is parsed. This places it again after each such
 * change, until the user acts or a reply arrives. Returns a function that ends it earlier.
 * @param {HTMLElement} panel @param {MessageList} list
 */
export function keepRootRevealed(panel, list) {
  const lastId = () => list.chat?.messages.at(-1)?.id
  const openedWith = lastId()
  const sizes = new ResizeObserver(() => lastId() === openedWith ? revealRoot(list) : stop())
  const listeners = ['wheel', 'pointerdown', 'keydown']
    .map(event => listen(panel, event, stop, { capture: true, passive: true }))
  for (const part of list.querySelectorAll('.view, [role=list]')) sizes.observe(part)
  return stop

  function stop() {
    sizes.disconnect()
    for (const remove of listeners) remove()
  }
}
