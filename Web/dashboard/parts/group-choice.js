import { html } from '../draw/elements.js'
import { several } from '../draw/words.js'
import { findGroups, kindOf, nameOf } from '../model/groups.js'

const { fieldset, legend, label, input, div, p, bdi, small } = html
const pauseMilliseconds = 200

/** @typedef {import('../model/groups.js').Group} Group */

/** A field in which groups are found by name and ticked. Its value is their ids, with commas between them. */
export class GroupChoice {
  /** @type {Map<string, Group>} */
  #chosen
  /**
   * The last search's groups, after those that were chosen before it and that it has not found.
   * @type {Group[]}
   */
  #shown
  #remark = ''
  #requests = 0
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer

  /** @param {import('../model/admin.js').Admin} admin @param {Group[]} chosen @param {() => void} onchange */
  constructor(admin, chosen, onchange) {
    this.admin = admin
    this.onchange = onchange
    this.#chosen = new Map(chosen.map((group) => [group.id, group]))
    this.#shown = chosen
    this.#search('')
  }

  /** @param {string} name @param {string} words */
  draw(name, words) {
    return fieldset(
      { class: 'group-choice' },
      legend(words),
      input({ type: 'hidden', name, value: [...this.#chosen.keys()].join(',') }),
      input({
        type: 'search',
        dir: 'auto',
        autocomplete: 'off',
        placeholder: 'Find a group by name',
        'aria-label': 'Find a group by name',
        oninput: (/** @type {any} */ event) => this.#searchSoon(event.target.value.trim()),
        // Enter would submit the form before a group is ticked.
        onkeydown: (/** @type {KeyboardEvent} */ event) => {
          if (event.key === 'Enter') event.preventDefault()
        },
      }),
      div(this.#shown.map((group) => this.#row(group))),
      p({ class: 'hint', role: 'status' }, this.#remark),
    )
  }

  /** @param {Group} group */
  #row(group) {
    const onchange = () => {
      if (!this.#chosen.delete(group.id)) this.#chosen.set(group.id, group)
      this.onchange()
    }
    return label(
      { 'data-key': group.id },
      input({ type: 'checkbox', checked: this.#chosen.has(group.id), onchange }),
      bdi(nameOf(group)),
      small(`${kindOf(group)}, ${several(group.member_count, 'member')}`),
    )
  }

  /** @param {string} text */
  #searchSoon(text) {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#search(text), pauseMilliseconds)
  }

  /** @param {string} text */
  async #search(text) {
    const request = ++this.#requests
    const page = await findGroups(this.admin, { text }).catch((/** @type {Error} */ error) => error)
    if (request !== this.#requests) return
    if (page instanceof Error) {
      this.#remark = `The groups cannot be listed: ${page.message}`
    } else {
      // Nobody can join a group that everybody has left.
      const found = page.conversations.filter((group) => group.member_count > 0)
      const kept = [...this.#chosen.values()].filter(({ id }) => !found.some((group) => group.id === id))
      const none = text ? 'No group has such a name.' : 'There are no groups yet. Make them in the chat.'
      this.#shown = [...kept, ...found]
      this.#remark = page.next_cursor ? 'There are more: type a part of the name.' : found.length ? '' : none
    }
    this.onchange()
  }
}
