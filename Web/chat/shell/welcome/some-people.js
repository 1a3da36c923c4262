import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { handleOf } from '../../base/text/summary.js'
import { listsPeople, personRow } from '../../conversation/people/people.js'
import { addressFor } from '../../conversation/unstarted-chat.js'
import { Teaser } from './teaser.js'

const SHOWN = 4

/** The first of the list of people, so that a newcomer has somebody to write to. */
export class SomePeople extends Teaser {
  /** @override */
  async load() {
    // One of them may be the user.
    const page = await listsPeople() && await roost.listPeople({ limit: SHOWN + 1 }).catch(() => null)
    if (!page) return
    const others = page.items.filter(({ id }) => id !== roost.me?.id)
    const rows = others.slice(0, SHOWN).map(person => personRow(person, handleOf(person),
      element('button', { type: 'button', onclick: () => routeOf(this).go(addressFor(person)) }, t('Write'))))
    this.show(t('People'), rows, page.cursor || page.incomplete || others.length > SHOWN ? 'people' : null)
  }
}

customElements.define('roost-some-people', SomePeople)
