import { arrange, element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { handleOf } from '../../base/text/summary.js'
import { searchField } from '../../base/ui/dialog.js'
import { MAX_SHOWN, findPeople } from './find-people.js'
import { PeoplePages } from './people-pages.js'
import { personRow } from './people.js'

/** Finds people by their names; a click takes one in, another takes them out again. */
export class PeoplePicker extends HTMLElement {
  chosen = new Map()
  /** @type {((person: import('/client.js').User) => void) | null} Gets who is clicked, instead of taking them in. */
  pick = null
  /** What the button beside each person says. */
  action = t('Add')
  /** @type {import('/client.js').Chat | null} The members of this group are not offered. */
  group = null
  /** Those one writes with already come before the list of people. */
  suggestsPeers = true
  #everybody = new PeoplePages()
  #more = element('button', { type: 'button', className: 'link', hidden: true, onclick: () => this.#loadMore() },
    t('Show more'))
  #chosenList = element('ul', { className: 'chosen', ariaLabel: t('Chosen people') })
  #field = searchField(t('Find people'), () => this.#find())
  #found = element('ul', { ariaLabel: t('People found') })
  #remark = element('p', { className: 'empty', role: 'status' })
  /** The text that the list is for. Enter must not take somebody who was found for an earlier one. */
  #foundFor = ''

  connectedCallback() {
    this.append(this.#chosenList, this.#field, element('div', {}, this.#found, this.#more, this.#remark))
    this.#field.addEventListener('keydown', event => {
      if (event.key !== 'Enter') return
      event.preventDefault()
      if (this.#foundFor && this.#foundFor === this.#field.value.trim()) this.#found.querySelector('button')?.click()
    })
    this.#suggest()
    this.#loadMore()
  }

  /** Looks again, after the group's members have changed. */
  refresh() { this.#find() }

  /** Empties the field for the next name. */
  reset() {
    this.#field.value = ''
    this.#field.focus()
    this.#suggest()
  }

  #suggest() {
    const { items, hasMore, problem } = this.#everybody
    const peers = this.suggestsPeers ? roost.conversations().items.map(({ peer }) => peer).filter(Boolean) : []
    const offered = list => list.filter(person => this.#isOffered(person))
    // A peer is in the list too, and somebody who has changed their name meanwhile can be on two pages.
    const people = new Map([...offered(peers).slice(0, MAX_SHOWN), ...offered(items)].map(each => [each.id, each]))
    this.#show({ people: [...people.values()], more: problem }, hasMore)
  }

  async #loadMore() {
    await this.#everybody.loadMore()
    if (this.#field.value.trim()) return
    const [wasAsked, count] = [this.#more.matches(':focus'), this.#found.children.length]
    this.#suggest()
    if (wasAsked) this.#found.children[count]?.querySelector('[role=button]').focus()
  }

  async #find() {
    const name = this.#field.value.trim()
    if (!name) return this.#suggest()
    const found = await attempt(findPeople(name, person => this.#isOffered(person)))
    if (found && name === this.#field.value.trim()) this.#show(found)
  }

  #isOffered({ id, deleted, disabled }) {
    if (deleted || disabled) return false
    return id !== roost.me.id && !this.chosen.has(id) && !this.group?.members.some(each => each.id === id)
  }

  #show({ people, more }, hasNextPage = false) {
    // The second click of a double click would hit whoever has moved up.
    const choose = (person, { detail }) => detail > 1 || (this.pick ? this.pick(person) : this.#take(person))
    this.#foundFor = this.#field.value.trim()
    // Rows stay when a page arrives, or they would lose the focus or a click.
    arrange(this.#found, people, person => personRow(person, handleOf(person),
      element('button', { type: 'button', onclick: event => choose(person, event) }, this.action)), () => {})
    this.#more.hidden = !hasNextPage
    const nobody = this.group ? t('Nobody was found who is not a member yet.') : t('Nothing found.')
    const isEverybody = this.#everybody.isWhole && !this.#foundFor
    const hint = isEverybody ? t('There is nobody else.') : t('Type a name to find somebody.')
    const why = this.#foundFor.length > 1 ? nobody : hint
    write(this.#remark, more || (people.length ? '' : why))
  }

  #take(person) {
    this.chosen.set(person.id, person)
    const { name } = person
    const chip = element('button', { type: 'button', ariaLabel: t('Remove {name}', { name }) }, `${name} ×`)
    const item = element('li', {}, chip)
    chip.addEventListener('click', () => {
      this.chosen.delete(person.id)
      item.remove()
      this.#field.focus()
    })
    this.#chosenList.append(item)
    this.reset()
  }
}

customElements.define('roost-people', PeoplePicker)
