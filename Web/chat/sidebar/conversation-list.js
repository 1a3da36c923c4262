import { hasMention } from './conversation-row.js'
import { arrowKeys, enterAt } from '../arrow-keys.js'
import { show } from '../dialogs/show.js'
import { Follower, arrange, element, icon, write } from '../dom.js'
import { conversationMenu } from '../chat/conversation-menu.js'
import { followUnreadMarks, markedUnread, withPassedMentions } from '../chat/unread-marks.js'
import { t } from '../language.js'
import { placeOf } from '../menu.js'
import { listsPeople } from '../people.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { drawThreadCount } from '../threads/count.js'

const NEAR_END = 600
const PAUSE_AFTER_FAILURE_MS = 3000

/** All conversations, the latest first. People, threads and archived chats are each behind a line at the top. */
export class ConversationList extends Follower {
  #threads = element('button', { type: 'button', className: 'threads', onclick: () => show('../threads/list', this) },
    icon('thread'), t('Threads'), element('b', { className: 'thread-count', role: 'img' }))
  #people = element('button', { type: 'button', className: 'people', hidden: true, onclick: () => show('people') },
    icon('person'), t('People'))
  #filter = element('button', { type: 'button', className: 'filter' }, icon('unread'), t('Unread'))
  #remark = element('p', { className: 'empty', role: 'status', hidden: true })
  #archive = element('button', { type: 'button', className: 'link', hidden: true })
  #rows = element('div', { role: 'list' })
  #empty = this.querySelector('div')
  #archived = false
  #onlyUnread = false
  #isLoading = false

  connectedCallback() {
    this.prepend(this.#filter, this.#people, this.#threads, this.#archive, this.#rows, this.#remark)
    const draw = () => this.draw()
    this.untilRemoved(roost.conversations().subscribe(draw), routeOf(this).follow(draw), ...followUnreadMarks(draw))
    this.#offerPeople()
    this.untilRemoved(roost.on('status', status => status === 'online' && this.#offerPeople()))
    this.addEventListener('scroll', () => this.#loadMore(), { passive: true })
    this.#rows.addEventListener('keydown', event => arrowKeys(event, this.#links))
    this.addEventListener('contextmenu', event => this.#menu(event))
    this.addEventListener('click', event => event.target.closest('.more') && this.#menu(event))
    this.#filter.addEventListener('click', () => {
      this.#onlyUnread = !this.#onlyUnread
      // The open chat stays in the filtered list only if it was unread.
      this.#rows.replaceChildren()
      this.draw()
    })
    this.#archive.addEventListener('click', () => {
      this.#archived = !this.#archived
      this.draw()
    })
  }

  draw() {
    const route = routeOf(this)
    // Without a list to see, nothing ends the loading of more.
    if (!route || route.isFixed) return
    const { items, loaded, hasMore, threadUnread } = roost.conversations()
    const archived = items.filter(conversation => conversation.archived)
    if (!archived.length) this.#archived = false
    const [marked, mentioned] = [new Set(markedUnread()), new Set(withPassedMentions())]
    // A chat that is being read keeps its row until another one is opened.
    const isUnread = ({ id, unread, threadUnread }) => unread + threadUnread > 0 || marked.has(id) ||
      mentioned.has(id) || (id === route.open && [...this.#rows.children].some(row => row.itemId === id))
    const listed = this.#archived ? archived : items.filter(conversation => !conversation.archived)
    const shown = this.#onlyUnread ? listed.filter(isUnread) : listed
    arrange(this.#rows, shown, () => document.createElement('roost-conversation'), (row, conversation) => {
      const { id } = conversation
      row.show(conversation, id === route.open, marked.has(id), mentioned.has(id))
    })
    enterAt(this.#links.find(link => link.ariaCurrent) ?? this.#links[0], this.#links)
    this.#threads.hidden = this.#filter.hidden = !items.length
    this.#filter.ariaPressed = String(this.#onlyUnread)
    this.#remark.hidden = !this.#onlyUnread || shown.length > 0
    write(this.#remark, this.#remark.hidden ? '' : hasMore ? t('Looking for unread chats…') : t('No unread chats'))
    drawThreadCount(this.#threads.lastChild, threadUnread)
    this.#archive.hidden = !archived.length
    const mark = !this.#archived && archived.some(hasMention) ? '@ ' : ''
    const label = this.#archived ? t('Back to all chats') : t('Archived ({count})', { count: archived.length })
    write(this.#archive, mark + label)
    this.#archive.ariaDescription = mark ? t('You are mentioned') : null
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

  /** A filtered list is short, so this goes on through the pages until it has filled the view. */
  async #loadMore() {
    const rest = this.scrollHeight - this.scrollTop - this.clientHeight
    if (this.#isLoading || rest >= NEAR_END || !roost.conversations().hasMore) return
    this.#isLoading = true
    await roost.conversations().loadMore()
      .catch(() => new Promise(resolve => setTimeout(resolve, PAUSE_AFTER_FAILURE_MS)))
    this.#isLoading = false
    if (this.isConnected) this.draw()
  }

  #menu(event) {
    const row = event.target.closest('roost-conversation')
    if (!row) return
    event.preventDefault()
    conversationMenu(row.conversation, placeOf(event))
  }
}

customElements.define('roost-conversations', ConversationList)
