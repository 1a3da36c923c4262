import { icon } from '../../base/dom.js'
import { t } from '../../base/language.js'

/**
 * Shows how many replies are unread in the threads that the user follows. With none, the element is hidden.
 * @param {HTMLElement} badge
 */
export function drawThreadCount(badge, count = 0) {
  const label = t('{count} unread in threads', { count })
  if (badge.title === label) return
  Object.assign(badge, { hidden: !count, title: label, ariaLabel: label })
  badge.replaceChildren(...count ? [icon('thread'), count > 999 ? '999+' : String(count)] : [])
}
