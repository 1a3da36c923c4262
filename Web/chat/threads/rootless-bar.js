import { element, icon } from '../dom.js'
import { t } from '../language.js'
import { openMenu, placeOf } from '../menu.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { nameOf } from '../text/summary.js'
import { when } from '../text/time.js'

export const styles = 'threads'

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
