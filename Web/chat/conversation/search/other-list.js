import { listen } from '../../base/dom.js'
import { routeOf } from '../../base/route.js'

/**
 * Shows a list in the place of the chats, for as long as the route names it.
 * @param {HTMLElement} chats @param {string} name @param {import('../../base/dom.js').Follower} list
 */
export function showInstead(chats, name, list) {
  const route = routeOf(chats)
  if (route?.otherList !== name || chats.nextElementSibling?.matches('.instead')) return list
  list.className = 'instead'
  list.untilRemoved(listen(route, 'change', () => route.otherList === name || list.remove()))
  chats.after(list)
  return list
}
