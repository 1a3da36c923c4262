import { element, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { nameOf } from '../../base/text/summary.js'
import { dateAndTime } from '../../base/text/time.js'

/** @typedef {import('/client.js').ResetLink} ResetLink */

/** Lists who has made links to reset the user's password, newest first, for as long as it is in the page. */
export class ResetLinks extends HTMLElement {
  /** @type {(() => void)[]} */
  #stops = []
  #stopFollowing = () => {}
  #drawn = ''

  connectedCallback() {
    this.#stopFollowing = roost.on('change', () => this.#draw())
    this.#draw()
  }

  disconnectedCallback() {
    this.#stopFollowing()
    this.#stopWatching()
    this.#drawn = ''
  }

  #stopWatching() {
    for (const stop of this.#stops.splice(0)) stop()
  }

  #draw() {
    const links = roost.me?.resetLinks ?? []
    if (JSON.stringify(links) === this.#drawn) return
    this.#drawn = JSON.stringify(links)
    this.#stopWatching()
    this.replaceChildren(...links.map(link => this.#lineOf(link)).reverse(),
      element('p', {}, t('If you did not ask for it, change your password.')))
  }

  /** @param {ResetLink} link */
  #lineOf({ createdAt, creatorId, used }) {
    const line = element('p')
    const say = (/** @type {string} */ name) => write(line, [
      t('{name} made a link to reset your password ({time}).', { name, time: dateAndTime(createdAt) }),
      used ? t('It has been used.') : '',
    ].join(' '))
    say(creatorId ? t('Somebody') : t('The operator'))
    if (creatorId) this.#stops.push(roost.watchPerson(creatorId, maker => say(nameOf(maker) || t('Somebody'))))
    return line
  }
}

customElements.define('roost-reset-links', ResetLinks)
