import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { howMany } from '../../base/text/summary.js'
import { faceOf } from '../../conversation/groups/invitation.js'
import { personRow } from '../../conversation/people/people.js'
import { Teaser } from './teaser.js'

const SHOWN = 4

/** The largest open groups. */
export class OpenGroups extends Teaser {
  /** @override */
  async load() {
    const page = await roost.directory({ limit: SHOWN }).catch(() => null)
    if (page) this.show(t('Open groups'), page.items.map(groupRow), page.cursor || page.incomplete ? 'directory' : null)
  }
}

/**
 * A group of the directory, with the buttons that lead into it. A closed one can only be looked at.
 * @param {import('/client.js').Listing} group
 */
export function groupRow(group) {
  const isMember = () => Boolean(roost.conversations().get(group.id)?.role)
  const button = element('button', { type: 'button', async onclick() {
    const route = routeOf(button)
    if (isMember()) return route.go(group.id)
    const chat = await attempt(roost.join(group.id), 'join')
    if (!chat) return
    route.go(group.id)
    chat.close()
  } }, isMember() ? t('Open chat') : t('Join'))
  const view = element('button', {
    type: 'button', className: 'link', onclick: () => show('conversation/groups/join.js', routeOf(view), group),
  }, t('View'))
  const buttons = isMember() ? [button] : group.closed ? [view] : [view, button]
  const row = personRow(faceOf(group), howMany(group.memberCount), ...buttons)
  row.children[1].append(element('small', { className: 'description', dir: 'auto' }, group.description ?? ''))
  return row
}

customElements.define('roost-open-groups', OpenGroups)
