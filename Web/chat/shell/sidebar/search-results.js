import { Follower, arrange, element, icon, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { onNewDay } from '../../base/new-day.js'
import { loaded, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { arrowKeys } from '../../base/ui/arrow-keys.js'
import { findPeople } from '../../conversation/people/find-people.js'
import { Hits } from '../../conversation/search/hits.js'
import { findChats, interpret, loadedChats } from '../../conversation/search/operators.js'
import { parseQuery } from '../../conversation/search/query.js'
import { chatRow, emptyRow, fill, messageRow, openGroupRow, personRow } from '../../conversation/search/result-rows.js'
import { searchSources } from '../../conversation/slots.js'

const PAUSE_MS = 200
const NOBODY = { people: [], more: '' }

/** The search is loaded like a dialog, when the user begins to type or wants to search one conversation. */
export const show = (results, conversation) => results?.within(conversation)

/** One field finds all: chats by their title, people to write to, open groups, and all messages that one may read. */
export class SearchResults extends Follower {
  #field = /** @type {HTMLInputElement} */ (this.parentElement.querySelector('#search'))
  /** This shows the chat to which the search is limited, and lifts the limit. */
  #limit = /** @type {HTMLElement} */ (this.parentElement.querySelector('#within'))
  #everywhere = this.#field.placeholder
  #sections = {
    chats: section(t('Chats'), chatRow),
    people: section(t('People'), personRow),
    groups: section(t('Open groups'), openGroupRow),
    ...Object.fromEntries(searchSources.map(({ title, module }) => [module, section(title(), messageRow)])),
    messages: section(t('Messages'), messageRow),
  }
  #suggestions = element('div', { className: 'suggestions', role: 'group', ariaLabel: t('Narrow the search') })
  #more = element('button', { type: 'button', className: 'link more' }, t('Show more'))
  #morePeople = element('p', { className: 'empty', role: 'status' })
  #groupsRemark = element('p', { className: 'empty', role: 'status' })
  #remark = element('p', { className: 'empty' })
  /** The conversation to search in; null: all. */
  #within = null
  #timer
  /** What was found, and for which text. */
  #text = ''
  /** The same text, unless it is meant only for messages. */
  #name = ''
  #groups = []
  /** Why the open groups that were found are not all. */
  #moreGroups = ''
  #people = null
  #hits = null
  /** The words and filters of the text, once they are worked out. */
  #query = null
  /** Resolves when the chats, people and groups for the text are drawn. */
  #namesFound

  connectedCallback() {
    this.append(this.#suggestions, ...Object.values(this.#sections).map(({ root }) => root), this.#more, this.#remark)
    this.#sections.people.root.append(this.#morePeople)
    this.#sections.groups.root.append(this.#groupsRemark)
    this.#field.addEventListener('input', () => {
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => this.#search(), PAUSE_MS)
    })
    for (const place of [this.#field, this]) place.addEventListener('keydown', event => this.#key(event))
    // The messages stay, since the first one opened is often not the one that was wanted.
    for (const { root } of [this.#sections.chats, this.#sections.people, this.#sections.groups]) {
      root.addEventListener('click', ({ target }) => target.closest('.result') && this.close())
    }
    this.#more.addEventListener('click', () => this.#hits.loadMore())
    this.untilRemoved(roost.conversations().on('change', () => this.#text && this.#draw()), () => this.#forget())
    const redraw = () => this.#text && this.#draw()
    this.untilRemoved(onNewDay(redraw))
    for (const { module } of searchSources) {
      withModule(module, ({ follow }) => {
        if (this.isConnected) this.untilRemoved(follow(redraw))
        redraw()
      })
    }
    this.#limit.addEventListener('click', () => {
      this.#searchEverywhere()
      this.#field.focus()
    })
    this.untilRemoved(routeOf(this).follow(id => id && this.#within && id !== this.#within.id && this.close()))
    if (this.#field.value) this.#search()
  }

  /** Searches the messages of one conversation next. */
  within(conversation) {
    this.close()
    this.#limitTo(conversation)
    // On a phone the list is another page.
    if (!this.#field.offsetParent) routeOf(this).go(null)
    this.#field.focus()
  }

  close() {
    this.#limitTo(null)
    this.#field.value = ''
    this.#forget()
  }

  #searchEverywhere() {
    this.#limitTo(null)
    this.#text = ''
    this.#search()
  }

  #limitTo(conversation) {
    this.#within = conversation
    this.#field.placeholder = conversation ? t('Search in {chat}', { chat: conversation.title }) : this.#everywhere
    this.#limit.hidden = !conversation
    const label = element('span', { className: 'clip' }, this.#field.placeholder)
    this.#limit.replaceChildren(...conversation ? [label, icon('close', t('Search everywhere'))] : [])
  }

  /** Opens the best match for what is in the field now. A message or a suggestion is taken only if it was on screen. */
  async openBest() {
    const text = this.#field.value
    const shown = text === this.#text ? this.#buttons[0] : null
    this.#search()
    if (!this.#text || !this.#name) return shown?.click()
    if (!loadedChats(this.#name).length || roost.conversations().hasMore) await this.#namesFound
    const best = this.#buttons.find(button => button.matches('.result'))
    const { chats, people, groups } = this.#sections
    const isMessage = ![chats, people, groups].some(({ root }) => root.contains(best ?? null))
    if (text === this.#field.value && (shown || !isMessage)) best?.click()
  }

  get #buttons() { return [...this.querySelectorAll('button')].filter(each => !each.matches('[hidden], .operator')) }

  #forget() {
    clearTimeout(this.#timer)
    this.#hits?.close()
    this.#text = ''
    this.hidden = true
    for (const { show } of Object.values(this.#sections)) show([])
    write(this.#morePeople, '')
  }

  /** What is known here is there at once; the server's answer comes below it. */
  #search() {
    const text = this.#field.value
    if (!text.trim()) return this.#forget()
    if (text === this.#text) return
    this.#hits?.close()
    const { words, operators } = parseQuery(text)
    const meaning = interpret(text)
    const hits = new Hits(async page => {
      const { words, options, problem } = await meaning
      if (problem !== undefined) throw new Error(problem)
      // A node lists messages without words only if there is a filter, and a chat does not count as one.
      const after = words ? undefined : 0
      /** @type {import('/client.js').SearchOptions} */
      const where = { conversationId: this.#within?.id, scope: roost.me?.guest ? undefined : 'open' }
      return roost.searchPage(words, { ...page, after, ...where, ...options, partial: true })
    }, () => this.#draw())
    const name = this.#name = this.#within || operators.length ? '' : words
    this.#text = text
    this.#hits = hits
    this.#people = null
    this.#groups = []
    this.#moreGroups = ''
    this.#query = null
    this.#draw()
    meaning.then(({ suggestions, words, options, problem }) => {
      if (hits !== this.#hits) return
      if (problem === undefined) this.#query = { words, options: { conversationId: this.#within?.id, ...options } }
      this.#suggest(suggestions)
    })
    this.#namesFound = this.#findNames(name, hits)
  }

  async #findNames(name, hits) {
    const [people = NOBODY, groups] = !name ? [] : await Promise.all([
      findPeople(name).catch(error => error.retryable && roost.status === 'online'
        ? { people: [], more: t('Some people cannot be listed right now.') } : NOBODY),
      roost.me?.guest ? null : roost.directory({ query: name }).catch(() => null), findChats(name),
    ])
    if (hits !== this.#hits || !this.#text) return
    this.#people = people
    this.#groups = groups?.items ?? []
    this.#moreGroups = groups?.incomplete ? t('Some groups cannot be listed right now.')
      : groups?.cursor ? t('There are more groups. Type more of the name.') : ''
    this.#draw()
  }

  #suggest(suggestions) {
    const choose = ({ text, take }) => {
      take?.()
      this.#field.value = text
      this.#field.focus()
      this.#text = ''
      this.#search()
    }
    this.#suggestions.replaceChildren(...suggestions.map(suggestion => element('button', {
      type: 'button', dir: 'auto', className: suggestion.take ? '' : 'operator', onclick: () => choose(suggestion),
    }, suggestion.label)))
  }

  #draw() {
    const chats = this.#name ? loadedChats(this.#name) : []
    const groups = this.#groups.filter(({ id }) => !roost.conversations().get(id)?.role)
    const known = new Set(chats.map(({ peer }) => peer?.id))
    const found = this.#people ?? NOBODY
    const people = found.people.filter(({ id }) => !known.has(id))
    // Messages wait for the people, who would push them aside under the user's finger.
    const isAnswered = this.#people !== null && this.#hits.isAnswered
    const local = searchSources.flatMap(({ module }) => {
      const own = isAnswered && this.#query && loaded.get(module)?.find(this.#query.words, this.#query.options) || []
      this.#sections[module].show(own)
      return own
    })
    const messages = isAnswered ? this.#hits.messages.filter(({ id }) => !local.some(each => each.id === id)) : []
    const isEmpty = !chats.length && !people.length && !groups.length && !local.length && !messages.length
    this.#sections.chats.show(chats)
    this.#sections.people.show(people)
    this.#sections.groups.show(groups)
    if (found.more) this.#sections.people.root.hidden = false
    write(this.#morePeople, found.more)
    if (this.#moreGroups) this.#sections.groups.root.hidden = false
    write(this.#groupsRemark, this.#moreGroups)
    this.#sections.messages.show(messages)
    this.#more.hidden = !isAnswered || !this.#hits.hasMore
    write(this.#remark, isAnswered ? remark(this.#hits, isEmpty) : '')
    this.#remark.hidden = !this.#remark.textContent
    if (isAnswered || !isEmpty) this.hidden = false
  }

  /** The arrows go from the field through the results, and Enter opens the best match. */
  #key(event) {
    if (event.key === 'Escape' && (this.#field.value || this.#within)) event.preventDefault()
    const opensBest = event.key === 'Enter' && event.target === this.#field
    // The chat's field may have the focus before the key is typed, and would take it for a line break.
    if (opensBest) event.preventDefault()
    if (event.key === 'Escape') this.close()
    else if (opensBest) this.openBest()
    else if (event.key.startsWith('Arrow')) arrowKeys(event, [this.#field, ...this.#buttons])
  }
}

function remark({ problem, isIncomplete, isFull, hasMore }, isEmpty) {
  // A node refuses a text that has no words, or too many.
  if (problem?.status === 400) return isEmpty ? t('Nothing found.') : ''
  if (problem && (isEmpty || problem.retryable)) return explain(problem)
  if (isIncomplete) return t('Some chats cannot be searched right now.')
  if (isFull) return t('There are more. Add a word to find older ones.')
  return isEmpty && !hasMore ? t('Nothing found.') : ''
}

/** A heading with what was found; nothing where there is nothing. `describe` says what stands in a row. */
function section(title, describe) {
  const list = element('ul')
  const root = element('section', { hidden: true }, element('h2', {}, title), list)
  const show = items => {
    root.hidden = !items.length
    arrange(list, items, emptyRow, (row, item) => fill(row, describe(item)))
  }
  return { root, show }
}

customElements.define('roost-results', SearchResults)
