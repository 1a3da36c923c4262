import { Follower, write } from '../../../base/dom.js'
import { summary } from '../../../base/text/summary.js'
import { followSaved } from '../follow-saved.js'

/** The words of the message that a note points to, for a line in a list. It is empty while they are not known. */
export class SavedWords extends Follower {
  #place

  /** @param {import('../../../base/text/saved-note.js').Place} place */
  constructor(place) {
    super()
    this.#place = place
  }

  connectedCallback() {
    this.untilRemoved(followSaved(this.#place, original => write(this, original ? `: ${summary(original)}` : '')))
  }
}

customElements.define('roost-saved-words', SavedWords)
