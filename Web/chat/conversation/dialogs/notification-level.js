import { Follower, element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { openDialog, option } from '../../base/ui/dialog.js'
import { usualLevel } from '../rows.js'

/** @typedef {import('/client.js').NotifyLevel} NotifyLevel */

/** Lets the user choose which messages of a group notify them. Each choice is saved at once. */
export class GroupLevel extends Follower {
  #id
  #saving = Promise.resolve()

  /** @param {string} id of the group */
  constructor(id) {
    super()
    this.#id = id
  }

  connectedCallback() {
    const names = { all: t('All messages'), mentions: t('Only mentions') }
    const group = roost.conversations().get(this.#id)
    Object.assign(this, { role: 'radiogroup', ariaLabel: t('Notifications') })
    this.append(this.#choice(null, t('As in my settings'), names[usualLevel(group)]),
      this.#choice('all', names.all), this.#choice('mentions', names.mentions, t('Threads that you follow count too.')))
    this.untilRemoved(roost.conversations().subscribe(() => this.#draw()))
  }

  /** @param {NotifyLevel | null} level @param {string} label @param {string} [detail] */
  #choice(level, label, detail) {
    const save = () => attempt(roost.conversations().setNotify(this.#id, level)).then(() => this.#draw())
    // Arrow keys choose faster than a node responds, and requests could overtake each other.
    const onchange = () => { this.#saving = this.#saving.then(save) }
    return option(label, { type: 'radio', name: 'notify', value: level ?? '', onchange }, detail)
  }

  #draw() {
    const level = roost.conversations().get(this.#id)?.notify ?? ''
    for (const input of this.querySelectorAll('input')) input.checked = input.value === level
  }
}

/** @param {import('/client.js').Conversation} group */
export function show({ id, title }) {
  openDialog(t('Notifications'), element('h3', {}, element('bdi', {}, title)), new GroupLevel(id))
    .querySelector(':checked')?.focus()
}

customElements.define('roost-group-level', GroupLevel)
