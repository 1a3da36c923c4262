import { isFirstVisit, loaded, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'

const BAR = 'features/pins/bar.js'

/**
 * Puts the bar for pinned messages above a list. A first visit loads its code only if something was pinned.
 * Returns what takes it away.
 * @param {import('/client.js').Chat} chat @param {import('../../conversation/list/message-list.js').MessageList} list
 */
export function followPins(chat, list) {
  /** @type {HTMLElement | undefined} */
  let bar
  let isOver = false
  const add = () => withModule(BAR, (/** @type {typeof import('./bar.js')} */ { PinBar }) => {
    if (!bar && !isOver) list.before(bar = new PinBar(chat, list))
  })
  async function look() {
    if (!isFirstVisit || loaded.has(BAR)) return add()
    const counts = await Promise.all([
      chat.pinned({ limit: 1 }).then(({ messages }) => messages.length, () => 0),
      chat.pinChanges({ limit: 1 }).then(({ changes }) => changes.length, () => 0),
    ])
    if (counts.some(Boolean)) add()
  }
  const stops = [
    roost.on('pinned', ({ conversationId }) => conversationId === chat.id && void add()),
    roost.on('status', status => status === 'online' && void look()),
  ]
  look()
  return () => {
    isOver = true
    bar?.remove()
    for (const stop of stops) stop()
  }
}
