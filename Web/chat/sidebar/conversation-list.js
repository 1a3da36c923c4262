import './conversation-row.js'
import { arrowKeys, enterAt } from '../arrow-keys.js'
import { show } from '../dialogs/show.js'
import { Follower, arrange, element, icon, write } from '../dom.js'
import { conversationMenu } from '../chat/conversation-menu.js'
import { followUnreadMarks, markedUnread } from '../chat/unread-marks.js'
import { t } from '../language.js'
import { placeOf } from '../menu.js'
import { listsPeople } from '../people.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { drawThreadCount } from '../threads/count.js'

const NEAR_END = 600

/** All conversations, the latest first. People, threads and archived chats are each behind a line at the top. */
export class ConversationList extends Follower {
  #threads = element('button', { type: 'button', className: 'threads', onclick: () => show('../threads/list', this) },
    icon('thread'), t('Threads'), element('b', { className: 'thread-count', role: 'img' }))
  #people = element('button', { type: 'button', className: 'people', hidden: true, onclick: () => show('people') },
    icon('person'), t('People'))
  #archive = element('button', { type: 'button', className: 'link', hidden: true })
  #rows = element('div', { role: 'list' })
  #empty = this.querySelector('div')
  #archived = false

  connectedCallback() {
    this.prepend(this.#people, this.#threads, this.#archive, this.#rows)
    const draw = () => this.draw()
    this.untilRemoved(roost.conversations().subscribe(draw), routeOf(this).follow(draw), ...followUnreadMarks(draw))
    this.#offerPeople()
    this.untilRemoved(roost.on('status', status => status === 'online' && this.#offerPeople()))
    this.addEventListener('scroll', () => this.#loadMore(), { passive: true })
    this.#rows.addEventListener('keydown', event => arrowKeys(event, this.#links))
    this.addEventListener('contextmenu', event => this.#menu(event))
    this.addEventListener('click', event => event.target.closest('.more') && this.#menu(event))
    this.#archive.addEventListener('click', () => {
      this.#archived = !this.#archived
      this.draw()
    })
  }

  draw() {
    const route = routeOf(this)
    // Without a list to see, nothing ends the loading of more.
    if (!route || route.isFixed) return
    const { items, loaded, threadUnread } = roost.conversations()
    const archived = items.filter(conversation => conversation.archived)
    if (!archived.length) this.#archived = false
    const shown = this.#archived ? archived : items.filter(conversation => !conversation.archived)
    const marked = new Set(markedUnread())
    arrange(this.#rows, shown, () => document.createElement('roost-conversation'),
      (row, conversation) => row.show(conversation, conversation.id === route.open, marked.has(conversation.id)))
    enterAt(this.#links.find(link => link.ariaCurrent) ?? this.#links[0], this.#links)
    this.#threads.hidden = !items.length
    drawThreadCount(this.#threads.lastChild, threadUnread)
    this.#archive.hidden = !archived.length
    write(this.#archive, this.#archived ? t('Back to all chats') : t('Archived ({count})', { count: archived.length }))
    this.#empty.hidden = !loaded || items.length > 0
    this.#loadMore()
  }

  /** The conversation above or below the open one. */
  neighbour(step) {
    const rows = [...this.#rows.children]
    const index = rows.findIndex(row => row.conversation.id === routeOf(this).open)
    return rows[index + step]?.conversation
  }

  get #links() { return [...this.#rows.querySelectorAll('a')] }

  async #offerPeople() { this.#people.hidden = !await listsPeople() }

  #loadMore() {
    const rest = this.scrollHeight - this.scrollTop - this.clientHeight
    if (rest < NEAR_END && roost.conversations().hasMore) roost.conversations().loadMore().catch(() => {})
  }

  #menu(event) {
    const row = event.target.closest('roost-conversation')
    if (!row) return
    event.preventDefault()
    conversationMenu(row.conversation, placeOf(event))
  }
}

customElements.define('roost-conversations', ConversationList)
