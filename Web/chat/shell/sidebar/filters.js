import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { hasMention } from './conversation-row.js'

/** The row above the chats. Mentions and threads have lists of their own, which take the place of the chats. */
export class Filters {
  #chosen = 'all'
  #list
  #row

  /** @param {HTMLElement} list of chats */
  constructor(list) {
    this.#list = list
    this.#row = /** @type {HTMLElement} */ (list.parentElement?.querySelector('.filters'))
    for (const button of this.#row.querySelectorAll('button')) button.onclick = () => this.#choose(button.value)
  }

  /** @returns {string} */
  get chosen() { return routeOf(this.#list).otherList ?? this.#chosen }

  draw() {
    const { items, threadUnread: count } = roost.conversations()
    /** @type {Record<string, string | false>} */
    const news = {
      mentions: items.some(hasMention) && t('You are mentioned'),
      threads: count > 0 && t('{count} unread in threads', { count }),
    }
    this.#row.hidden = !items.length
    for (const button of this.#row.querySelectorAll('button')) {
      Object.assign(button, { ariaPressed: String(button.value === this.chosen), title: news[button.value] || '' })
    }
  }

  /** @param {string} pressed a second press leads back to all chats */
  async #choose(pressed) {
    const [route, name] = [routeOf(this.#list), pressed === this.chosen ? 'all' : pressed]
    const hasOwnList = name === 'mentions' || name === 'threads'
    this.#chosen = hasOwnList ? 'all' : name
    route.showList(hasOwnList ? name : null)
    if (hasOwnList && !await show(`features/${name}/list.js`, this.#list) && route.otherList === name) route.showList(null)
  }
}
