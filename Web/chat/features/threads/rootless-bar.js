import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { nameOf } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { openMenu, placeOf } from '../../base/ui/menu.js'

export const styles = 'features/threads/threads.css'

/**
 * Makes a button lead to threads whose root the user cannot read: straight to one, and through a menu to several.
 * @param {HTMLElement} bar @param {import('/client.js').Message[]} replies the latest of each thread
 */
export function draw(bar, replies) {
  const label = t('Recent replies to earlier messages')
  /** @param {import('/client.js').Message} reply */
  const open = ({ conversationId, thread }) => routeOf(bar).go(`${conversationId}/${thread}`)
  const entries = () => replies.map(reply =>
    ['thread', `\u2068${nameOf(reply.sender)}\u2069 · ${when(reply.sentAt, roost.now())}`, () => open(reply)])
  bar.hidden = !replies.length
  bar.ariaHasPopup = replies.length > 1 ? 'menu' : null
  bar.replaceChildren(icon('thread'), element('span', { className: 'clip' }, label))
  bar.onclick = event => replies.length > 1 ? openMenu(label, entries(), placeOf(event)) : open(replies[0])
}
