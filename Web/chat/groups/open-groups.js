import { Follower, element } from '../dom.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { personRow } from '../people.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { howMany } from '../text/summary.js'
import { faceOf } from './invitation.js'

const SHOWN = 4

/** The largest open groups, for the first screen. It asks each time it comes into view, and is empty without any. */
export class OpenGroups extends Follower {
  connectedCallback() {
    const inView = new IntersectionObserver(entries => entries.at(-1)?.isIntersecting && this.#load())
    inView.observe(this)
    this.untilRemoved(
      roost.on('status', status => status === 'online' && this.offsetParent && this.#load()),
      () => inView.disconnect())
  }

  async #load() {
    const page = await roost.directory({ limit: SHOWN }).catch(() => null)
    if (!page) return
    const all = element('button', { type: 'button', className: 'link', hidden: !page.cursor }, t('Show more'))
    all.dataset.show = 'directory'
    const list = element('ul', {}, ...page.items.map(groupRow))
    this.replaceChildren(...(page.items.length ? [element('h3', {}, t('Open groups')), list, all] : []))
  }
}

/**
 * A group of the directory, with the button that leads into it.
 * @param {import('/client.js').Listing} group
 */
export function groupRow(group) {
  const isMember = () => Boolean(roost.conversations().get(group.id)?.role)
  const button = element('button', { type: 'button', async onclick() {
    const route = routeOf(button)
    if (isMember() || await attempt(roost.join(group.id), 'join')) route.go(group.id)
  } }, isMember() ? t('Open chat') : t('Join'))
  const row = personRow(faceOf(group), howMany(group.memberCount), button)
  row.children[1].append(element('small', { className: 'description', dir: 'auto' }, group.description ?? ''))
  return row
}

customElements.define('roost-open-groups', OpenGroups)
