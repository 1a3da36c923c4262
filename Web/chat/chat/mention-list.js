import { element } from '../dom.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { spelling } from '../text/mentions.js'
import { lastSign, searchable } from '../text/names.js'

const SHOWN = 6

/** Offers members while a name is typed behind an @. Who is mentioned depends on the text alone. */
export class MentionList {
  #input
  #list
  #people

  constructor(input, list, people) {
    this.#input = input
    this.#list = list
    this.#people = people
    // The field keeps the focus. The list stays until the click, which would otherwise hit the message below it.
    list.addEventListener('mousedown', event => event.preventDefault())
    list.addEventListener('click', ({ target }) => this.#choose(target.closest('li')))
  }

  update() {
    const before = this.#beforeCaret
    const sign = lastSign(before)
    const found = sign < 0 ? [] : this.#find(before.slice(sign + 1))
    this.#list.replaceChildren(...found.map((person, index) =>
      element('li', { id: `${this.#list.id}-${index}`, role: 'option', person, ariaSelected: index === 0 },
        element('bdi', {}, person.name), person.name === person.username ? '' : element('small', {}, person.username),
        person.bot ? element('small', { className: 'bot' }, t('Bot')) : '')))
    this.#list.hidden = !found.length
    this.#tell()
  }

  /** True where the key was for the list. */
  key(event) {
    if (this.#list.hidden) return false
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
    if (step) this.#select(step)
    else if (event.key === 'Enter' || event.key === 'Tab') this.#choose(this.#selected)
    else if (event.key === 'Escape') this.close()
    else return false
    event.preventDefault()
    this.#tell()
    return true
  }

  close() {
    this.#list.hidden = true
    this.#tell()
  }

  get #selected() { return this.#list.querySelector('[aria-selected=true]') }

  #select(step) {
    const options = [...this.#list.children]
    const chosen = options.at((options.indexOf(this.#selected) + step) % options.length)
    for (const option of options) option.ariaSelected = String(option === chosen)
  }

  get #beforeCaret() { return this.#input.value.slice(0, this.#input.selectionStart) }

  /** Those with a word in their name that begins so. After a space, the name may be complete and Enter must send. */
  #find(begun) {
    const people = this.#people().filter(({ id }) => id !== roost.me.id)
    if (people.length < 2 || begun.length > 64 || /\s/.test(begun)) return []
    const words = ({ name, username }) => [name, username, ...`${name} ${username}`.split(/[\s._-]/)]
    const wanted = searchable(begun)
    return people.filter(person => words(person).some(word => searchable(word).startsWith(wanted))).slice(0, SHOWN)
  }

  #choose(option) {
    const start = lastSign(this.#beforeCaret)
    if (!option || start < 0) return this.close()
    this.#input.setRangeText(`@${spelling(option.person, this.#people())} `, start, this.#input.selectionStart, 'end')
    this.#input.dispatchEvent(new Event('input', { bubbles: true }))
    this.close()
  }

  #tell() {
    if (this.#list.hidden) this.#input.removeAttribute('aria-activedescendant')
    else this.#input.setAttribute('aria-activedescendant', this.#selected.id)
  }
}
