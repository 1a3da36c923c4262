import { Follower, arrange, element, listen, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { onNewDay, today } from '../../base/new-day.js'
import { preloads, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { currentTeam, followTeam } from '../../base/team.js'
import { isGroup } from '../../base/text/summary.js'
import { arrowKeys, enterAt } from '../../base/ui/arrow-keys.js'
import { placeOf } from '../../base/ui/menu.js'
import { conversationMenu } from '../../conversation/conversation-menu.js'
import { followDrafts, loadDrafts, threadsWithDrafts } from '../../conversation/drafts.js'
import { listsPeople } from '../../conversation/people/people.js'
import { followUnreadMarks, migrateUnreadMarks, withPassedMentions } from '../../conversation/unread-marks.js'
import './conversation-row.js'
import { hasFailure, hasMention, hasNews } from '../../conversation/rows.js'
import { Filters } from './filters.js'
import { OpenRow } from './open-row.js'
import { SectionHeading, inSections, withFixedPins } from './sections.js'

const NEAR_END = 600
/** So many chats are loaded without any scrolling, so that counts and choices have them all. */
const LOADED_AHEAD = 1000
const PAUSE_AFTER_FAILURE_MS = 3000

preloads.push('shell/sidebar/mark-all-read.js')

/**
 * All conversations, the latest first, or those of a filter. A team has them in sections. Archived chats are behind a
 * line at the top.
 */
export class ConversationList extends Follower {
  #filters = new Filters(this)
  #openRow = new OpenRow(this)
  #remark = element('p', { className: 'empty', role: 'status', hidden: true })
  #archive = element('button', { type: 'button', className: 'link', hidden: true })
  #markAll = element('button', { type: 'button', className: 'link', hidden: true }, t('Mark all as read'))
  #rows = element('div', { role: 'list' })
  #empty = this.querySelector('div')
  #archived = false
  #drawnFilter
  #isLoading = false
  /** The last page has failed, or lacked the chats of a partition that is down. */
  #isIncomplete = false
  #hasDrawnWaiting = false

  connectedCallback() {
    this.#markAll.dataset.show = 'shell/sidebar/mark-all-read.js'
    this.prepend(this.#archive, this.#markAll, this.#rows, this.#remark)
    const draw = () => this.draw()
    this.untilRemoved(roost.conversations().subscribe(draw), listen(routeOf(this), 'change', draw),
      ...followUnreadMarks(draw), ...followDrafts(draw))
    this.untilRemoved(this.#openRow.watch(), onNewDay(draw), followTeam(draw))
    loadDrafts().then(draw)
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
    const { items, loaded, hasMore } = roost.conversations()
    const archived = items.filter(conversation => conversation.archived)
    const mayHaveArchived = archived.length > 0 || (hasMore && items.length >= LOADED_AHEAD)
    if (!mayHaveArchived) this.#archived = false
    const mentioned = new Set(withPassedMentions())
    const isWaiting = chat => hasNews(chat) || hasFailure(chat) || chat.unreadFrom || mentioned.has(chat.id)
    // A chat that is being read keeps its row until another one is opened.
    const isUnread = chat => isWaiting(chat) ||
      (chat.id === route.open && [...this.#rows.children].some(row => row.itemId === chat.id))
    const listed = this.#archived ? archived : items.filter(conversation => !conversation.archived)
    const { chosen } = this.#filters
    // The open chat stays in the filtered list only if it was unread.
    if (chosen !== this.#drawnFilter) this.#rows.replaceChildren()
    this.#drawnFilter = chosen
    const shown = withFixedPins(listed.filter({ unread: isUnread, groups: isGroup }[chosen] ?? Boolean))
    const hasSections = currentTeam() && !this.#archived && chosen !== 'groups'
    const drafted = threadsWithDrafts().filter(key => key !== `${route.open}/${route.thread}`)
    const date = today()
    const make = ({ chats }) => chats ? new SectionHeading() : document.createElement('roost-conversation')
    arrange(this.#rows, hasSections ? inSections(shown, route.open) : shown, make, (row, item) => {
      if (item.chats) return row.show(item, () => this.draw())
      const { id } = item
      row.show(item, {
        open: id === route.open, hasPassedMention: mentioned.has(id),
        draftedThread: drafted.find(key => key.startsWith(id)), today: date,
      })
    })
    this.#openRow.follow(items.find(({ id }) => id === route.open))
    this.#drawWaiting(items.filter(chat => !chat.archived && isWaiting(chat)), mentioned)
    enterAt(this.#links.find(link => link.matches('button:focus')) ?? this.#links.find(link => link.ariaCurrent) ??
      this.#links[0], this.#links)
    this.#filters.draw()
    this.#markAll.hidden = chosen !== 'unread' || this.#archived || !listed.some(isWaiting)
    const nothing = { unread: hasMore ? t('Looking for unread chats…') : t('No unread chats'), groups: t('No groups') }
    const lacksChats = this.#isIncomplete && hasMore && roost.status === 'online'
    const ifEmpty = shown.length ? '' : nothing[chosen] ?? ''
    write(this.#remark, lacksChats ? t('Some chats cannot be listed right now.') : ifEmpty)
    this.#remark.hidden = !this.#remark.textContent
    this.#archive.hidden = !mayHaveArchived
    const mark = !this.#archived && archived.some(hasMention) ? '@ ' : ''
    const count = hasMore ? `${archived.length}+` : archived.length
    const label = this.#archived ? t('Back to all chats') : t('Archived ({count})', { count })
    write(this.#archive, mark + label)
    this.#archive.ariaDescription = mark ? t('You are mentioned') : null
    this.#empty.hidden = !loaded || items.length > 0 || lacksChats
    this.#loadMore()
    queueMicrotask(migrateUnreadMarks)
  }

  /** The conversation above or below the open one. */
  neighbour(step, mustBeUnread) {
    const rows = [...this.#rows.children].filter(row => row.conversation)
    const index = rows.findIndex(row => row.conversation.id === routeOf(this).open)
    const ahead = step > 0 ? rows.slice(index + 1) : rows.slice(0, Math.max(index, 0)).reverse()
    return ahead.find(row => !mustBeUnread || row.hasAttribute('unread'))?.conversation
  }

  get #links() { return [...this.#rows.querySelectorAll('a, roost-section button')] }

  /** The code for the start screen loads only once that screen has something to show. */
  #drawWaiting(chats, mentioned) {
    const welcome = /** @type {HTMLElement} */ (this.closest('#app').querySelector('#nothing-open'))
    this.#hasDrawnWaiting ||= chats.length > 0 && !routeOf(this).open
    if (!this.#hasDrawnWaiting) return
    withModule('shell/welcome/waiting.js', module => module.drawWaiting(welcome, chats, mentioned))
  }

  async #offerPeople() { this.parentElement.querySelector('.people').toggleAttribute('hidden', !await listsPeople()) }

  /** A filtered list is short, so this goes on through the pages until it has filled the view. */
  async #loadMore() {
    const rest = this.scrollHeight - this.scrollTop - this.clientHeight
    const { items, hasMore } = roost.conversations()
    const isNeeded = items.length < LOADED_AHEAD || (rest < NEAR_END && this.clientHeight > 0)
    if (this.#isLoading || !hasMore || !isNeeded) return
    this.#isLoading = true
    this.#isIncomplete = await roost.conversations().loadMore().then(() => false, () => true)
    if (this.#isIncomplete) await new Promise(resolve => setTimeout(resolve, PAUSE_AFTER_FAILURE_MS))
    this.#isLoading = false
    if (this.isConnected) this.draw()
  }

  #menu(event) {
    const row = event.target.closest('roost-conversation')
    if (!row) return
    event.preventDefault()
    conversationMenu(row.conversation, placeOf(event),
      [row.draftedThread && ['edit', t('Show the draft'), () => routeOf(this).go(row.draftedThread)]])
  }
}

customElements.define('roost-conversations', ConversationList)
