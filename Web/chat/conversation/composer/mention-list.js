import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { load } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { groupsBeginning, lastTag, tagOf } from '../../base/text/chat-links.js'
import { ALSO_EVERYBODY, EVERYBODY, spelling } from '../../base/text/mentions.js'
import { beginsNameOf, fold, lastSign, spellingsOf } from '../../base/text/names.js'
import { lastShortcode } from '../../base/text/parse.js'
import { handleOf, howMany } from '../../base/text/summary.js'
import { isInCodeBlock } from './formatting.js'

const SHOWN = 6

function detailOf(person) {
  if (person.id === EVERYBODY.id) return t('Notify everybody')
  return person.name === person.username ? '' : person.username.includes(':') ? handleOf(person) : person.username
}

const markOf = ({ bot, guest, joined }) =>
  guest ? t('Guest') : bot ? t('Bot') : joined === false && t('Not joined yet')

/** Offers members behind an @, groups behind a #, and emoji behind a colon. Who is mentioned depends on the text alone. */
export class MentionList {
  #input
  #list
  #people
  /** The text before the caret for which the list is meant, or null if it was closed. */
  #offered = null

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
    const shortcode = lastShortcode(before)
    if (shortcode) return void this.#offerEmoji(before, shortcode)
    const tag = !isInCodeBlock(this.#input) && lastTag(before)
    if (tag) return void this.#offerGroups(before, tag)
    const sign = lastSign(before)
    const found = sign < 0 || isInCodeBlock(this.#input) ? [] : this.#find(before.slice(sign + 1))
    this.#offer(t('People to mention'), before, sign, found.map(person => ({
      label: person.name, detail: detailOf(person), mark: markOf(person),
      take: () => `@${spelling(person, this.#people())} `,
    })))
  }

  /** The user's own groups are offered at once, and the other open ones when a node has listed them. */
  #offerGroups(before, { word, start }) {
    this.#offered = before
    groupsBeginning(word, groups => this.#offered === before && this.#offer(t('Groups'), before, start,
      groups.slice(0, SHOWN).map(({ name, memberCount }) =>
        ({ label: name, detail: howMany(memberCount), take: () => `#${tagOf(name)} ` }))))
  }

  /** The emoji are loaded with the first colon that begins a word. Without them nothing is offered. */
  async #offerEmoji(before, { word, start }) {
    this.#offered = before
    const choices = await load('conversation/composer/emoji-completion.js')
      .then(({ emojiChoices }) => emojiChoices(word, SHOWN)).catch(() => [])
    // A closing colon completes an exact name, also if more was typed while the emoji were loaded.
    const exact = before.endsWith(':') && this.#input.value.startsWith(before) && choices.find(each => each.isExact)
    if (exact) this.#replace(exact.take(), start, before.length)
    else if (/^\d/.test(word)) this.close()
    else if (this.#offered === before) this.#offer(t('Emoji'), before, start, choices)
  }

  /** A choice's `take` gives the text that replaces what was typed from `start` on. */
  #offer(title, before, start, choices) {
    this.#offered = before
    this.#list.ariaLabel = title
    this.#list.replaceChildren(...choices.map(({ label, detail, mark, take }, index) =>
      element('li', { id: `${this.#list.id}-${index}`, role: 'option', start, take, ariaSelected: index === 0 },
        element('bdi', {}, label), detail && element('small', {}, detail),
        mark ? element('small', { className: 'bot' }, mark) : '')))
    this.#list.hidden = !choices.length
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
    this.#offered = null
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
    if (people.length < 2 || begun.length > 64 || /^\s|\n/.test(begun)) return []
    const isComplete = ({ name, username }) =>
      [name, username].flatMap(spellingsOf).some(each => fold(each) === fold(begun.trim()))
    if (/\s/.test(begun) && people.some(isComplete)) return []
    const others = begun && people.includes(EVERYBODY) ? ALSO_EVERYBODY : []
    return [...people, ...others.map(name => ({ ...EVERYBODY, name, username: name }))]
      .filter(person => !person.disabled && beginsNameOf(begun, person)).slice(0, SHOWN)
  }

  #choose(option) {
    // The caret may have been moved since.
    if (!option || this.#offered !== this.#beforeCaret) return this.close()
    this.#replace(option.take(), option.start, this.#input.selectionStart)
  }

  /** The caret stays with the text that follows. */
  #replace(text, start, end) {
    const caret = this.#input.selectionStart + text.length - (end - start)
    this.#input.setRangeText(text, start, end)
    this.#input.setSelectionRange(caret, caret)
    this.#input.dispatchEvent(new Event('input', { bubbles: true }))
    this.close()
  }

  #tell() {
    if (this.#list.hidden) this.#input.removeAttribute('aria-activedescendant')
    else this.#input.setAttribute('aria-activedescendant', this.#selected.id)
  }
}
