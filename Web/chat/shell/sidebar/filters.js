import { element, icon } from '../../base/dom.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { chatFilters } from '../../conversation/slots.js'

/** The row above the chats. The filters of features have lists of their own, which take the place of the chats. */
export class Filters {
  #chosen = 'all'
  #list
  #row

  /** @param {HTMLElement} list of chats */
  constructor(list) {
    this.#list = list
    this.#row = /** @type {HTMLElement} */ (list.parentElement?.querySelector('.filters'))
    this.#row.lastElementChild?.before(...chatFilters.map(buttonOf))
    for (const button of this.#row.querySelectorAll('button')) button.onclick = () => this.#choose(button.value)
  }

  /** @returns {string} */
  get chosen() { return routeOf(this.#list).otherList ?? this.#chosen }

  draw() {
    this.#row.hidden = !roost.conversations().items.length
    for (const button of this.#row.querySelectorAll('button')) {
      button.ariaPressed = String(button.value === this.chosen)
      button.title = filterNamed(button.value)?.news() || ''
    }
  }

  /** @param {string} pressed a second press leads back to all chats */
  async #choose(pressed) {
    const [route, name] = [routeOf(this.#list), pressed === this.chosen ? 'all' : pressed]
    const filter = filterNamed(name)
    this.#chosen = filter ? 'all' : name
    route.showList(filter ? name : null)
    if (filter && !await show(filter.module, this.#list) && route.otherList === name) route.showList(null)
  }
}

/** @param {string} name */
const filterNamed = name => chatFilters.find(filter => filter.name === name)

/** @param {import('../../conversation/slots.js').ChatFilter} filter */
const buttonOf = filter => element('button', { type: 'button', value: filter.name },
  element('i', { ariaHidden: true, title: filter.label() }, icon(filter.icon)), filter.label())
