import { element, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { SavedCard } from './saved/card.js'
import { removeNotes } from './saved/save.js'
import { dueTime } from './scheduled/words.js'
import { later } from './state.js'

/** A saved message, or one of which a reminder has come, and what the user can do with it. */
export class SavedRow extends HTMLElement {
  #time = element('small')
  #comment = element('p', { className: 'text', dir: 'auto' })
  #remind

  /** @param {import('./entries.js').Note} note */
  constructor({ place, isReminder }) {
    super()
    this.role = 'listitem'
    this.#remind = element('button', {
      type: 'button', onclick: () => show('features/later/scheduled/remind.js', later().originalOf(place)),
    }, t('Remind me'))
    const remove = element('button', { type: 'button', onclick: () => removeNotes(place, isReminder) },
      isReminder ? t('Done') : t('Remove'))
    this.append(new SavedCard(place, 0), this.#comment,
      element('div', { className: 'actions' }, this.#remind, remove, this.#time))
  }

  /** @param {import('./entries.js').Note} note */
  show({ place, comment, seq, sentAt, isReminder }) {
    const time = seq ? dueTime(sentAt, roost.now()) : t('Waiting to be sent')
    write(this.#time, isReminder ? `🔔 ${time}` : time)
    write(this.#comment, comment)
    this.#remind.hidden = !later().originalOf(place)
  }
}

customElements.define('roost-saved-row', SavedRow)
