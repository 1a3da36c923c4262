import { arrowKeys } from '../arrow-keys.js'
import { addressFor } from '../chat/unstarted-chat.js'
import { Follower, arrange, element, write } from '../dom.js'
import { explain } from '../errors.js'
import { findPeople } from '../find-people.js'
import { t } from '../language.js'
import { writeName } from '../people.js'
import { roost } from '../roost.js'
import { routeOf, threadOf } from '../route.js'
import { searchable } from '../text/names.js'
import { nearMatch, withoutSigns } from '../text/excerpt.js'
import { handleOf, lastWords, speaker, summary, wordsReady } from '../text/summary.js'
import { brief } from '../text/time.js'
import { writeLine } from './conversation-row.js'
import { Hits } from './hits.js'

const PAUSE_MS = 200
const NOBODY = { people: [], more: '' }

/** The search is loaded like a dialog, when the user begins to type or wants to search one conversation. */
export const show = (results, conversation) => results?.within(conversation)

/** One field finds all: chats by their title, people to write to, and one's own messages. */
export class SearchResults extends Follower {
  #field = /** @type {HTMLInputElement} */ (this.parentElement.querySelector('#search'))
  #everywhere = this.#field.placeholder
  #sections = {
    chats: section(t('Chats'), chatRow),
    people: section(t('People'), personRow),
    messages: section(t('Messages'), messageRow),
  }
  #more = element('button', { type: 'button', className: 'link more' }, t('Show more'))
  #morePeople = element('p', { className: 'empty', role: 'status' })
  #remark = element('p', { className: 'empty' })
  /** The conversation to search in; null: all. */
  #within = null
  #timer
  /** What was found, and for which text. */
  #text = ''
  #people = null
  #hits = null

  connectedCallback() {
    this.append(...Object.values(this.#sections).map(({ root }) => root), this.#more, this.#remark)
    this.#sections.people.root.append(this.#morePeople)
    this.#field.addEventListener('input', () => {
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => this.#search(), PAUSE_MS)
    })
    for (const place of [this.#field, this]) place.addEventListener('keydown', event => this.#key(event))
    // The messages stay, since the first one opened is often not the one that was wanted.
    for (const { root } of [this.#sections.chats, this.#sections.people]) {
      root.addEventListener('click', ({ target }) => target.closest('.result') && this.close())
    }
    this.#more.addEventListener('click', () => this.#hits.loadMore())
    this.untilRemoved(roost.conversations().on('change', () => this.#text && this.#draw()), () => this.#forget())
    if (this.#field.value) this.#search()
  }

  /** Searches the messages of one conversation next. */
  within(conversation) {
    this.close()
    this.#within = conversation
    this.#field.placeholder = t('Search in {chat}', { chat: conversation.title })
    // On a phone the list is another page.
    if (!this.#field.offsetParent) routeOf(this).go(null)
    this.#field.focus()
  }

  close() {
    this.#within = null
    this.#field.value = ''
    this.#field.placeholder = this.#everywhere
    this.#forget()
  }

  #forget() {
    clearTimeout(this.#timer)
    this.#hits?.close()
    this.#text = ''
    this.hidden = true
    for (const { show } of Object.values(this.#sections)) show([])
    write(this.#morePeople, '')
  }

  /** What is known here is there at once; the server's answer comes below it. */
  async #search() {
    const text = this.#field.value.trim()
    if (!text) return this.close()
    if (text === this.#text) return
    this.#hits?.close()
    const conversationId = this.#within?.id
    const ask = page => roost.searchPage(text, { ...page, conversationId, partial: true })
    const hits = new Hits(ask, () => this.#draw())
    this.#text = text
    this.#hits = hits
    this.#people = null
    this.#draw()
    const people = this.#within ? NOBODY : await findPeople(text).catch(() => NOBODY)
    if (hits !== this.#hits || !this.#text) return
    this.#people = people
    this.#draw()
  }

  #draw() {
    const wanted = searchable(this.#text)
    const all = this.#within ? [] : roost.conversations().items
    const chats = all.filter(({ title }) => searchable(title).includes(wanted))
    const known = new Set(chats.map(({ peer }) => peer?.id))
    const found = this.#people ?? NOBODY
    const people = found.people.filter(({ id }) => !known.has(id))
    // Messages wait for the people, who would push them aside under the user's finger.
    const isAnswered = this.#people !== null && this.#hits.isAnswered
    const messages = isAnswered ? this.#hits.messages : []
    const isEmpty = !chats.length && !people.length && !messages.length
    this.#sections.chats.show(chats)
    this.#sections.people.show(people)
    if (found.more) this.#sections.people.root.hidden = false
    write(this.#morePeople, found.more)
    this.#sections.messages.show(messages)
    this.#more.hidden = !isAnswered || !this.#hits.hasMore
    write(this.#remark, isAnswered ? remark(this.#hits, isEmpty) : '')
    this.#remark.hidden = !this.#remark.textContent
    if (isAnswered || !isEmpty) this.hidden = false
  }

  /** The arrows go from the field through the results, Enter takes the first. */
  #key(event) {
    const buttons = [...this.querySelectorAll('button')].filter(button => !button.hidden)
    const isCurrent = this.#text === this.#field.value.trim()
    if (event.key === 'Escape' && (this.#field.value || this.#within)) event.preventDefault()
    if (event.key === 'Escape') this.close()
    else if (event.key === 'Enter' && event.target === this.#field) isCurrent ? buttons[0]?.click() : this.#search()
    else if (event.key.startsWith('Arrow')) arrowKeys(event, [this.#field, ...buttons])
  }
}

function remark({ problem, isIncomplete, isFull, hasMore }, isEmpty) {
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
    arrange(list, items, emptyRow, (row, item) => fill(row.firstChild, describe(item)))
  }
  return { root, show }
}

const chatRow = chat => ({ who: chat, ...lastWords(chat), open: route => route.go(chat.id) })

const personRow = person => ({
  who: person,
  words: [person.id === roost.me.id ? t('Notes to yourself') : handleOf(person)],
  open: route => route.go(addressFor(person)),
})

// A row is drawn only once, so the code for its words loads while the node is asked for the messages.
wordsReady({ type: 'markdown' })

/** The node has already taken the signs out of Markdown. */
const excerptOf = ({ type, excerpt }) => excerpt && type !== 'markdown' ? withoutSigns(excerpt) : excerpt

export function messageRow(message) {
  const chat = roost.conversations().get(message.conversationId)
  const [start, ...rest] = nearMatch(excerptOf(message) ?? [summary(message)])
  return {
    who: chat ?? message.sender,
    by: speaker(chat?.type, message),
    words: [message.poll && message.excerpt ? `📊 ${start}` : start, ...rest],
    time: brief(message.sentAt, roost.now()),
    isReply: Boolean(message.thread),
    open: (route, frame) => message.thread ? route.go(threadOf(message))
      : frame.querySelector('roost-view').jumpTo(message.conversationId, message.seq),
  }
}

export const emptyRow = () => element('li', {}, element('button', { type: 'button', className: 'result' },
  element('roost-avatar'), element('strong', { className: 'clip', dir: 'auto' }), element('time'),
  element('span', { className: 'clip', dir: 'auto' })))

export function fill(button, { who, by, words, isReply = false, time = '', open }) {
  const [avatar, title, when, detail] = button.children
  button.onclick = () => open(routeOf(button), button.closest('#frame'))
  avatar.show(who)
  writeName(title, who.title ?? who.name, who.peer ?? who)
  write(when, time)
  writeLine(detail, { by, words, isReply })
}

customElements.define('roost-results', SearchResults)
