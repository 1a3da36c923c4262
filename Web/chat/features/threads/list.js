import { arrowKeys } from '../../base/ui/arrow-keys.js'
// The client loads this when it is first needed, by when the node that served the page may have failed.
import '../../client/thread-list.js'
import { Follower, arrange, element, listen, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { onNewDay } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'
import { addressOf, routeOf } from '../../base/route.js'
import { speaker, summary, titleOf, wordsReady } from '../../base/text/summary.js'
import { openDialog } from '../../base/ui/dialog.js'
import { writeLine } from '../../conversation/rows.js'
import { showInstead } from '../../conversation/search/other-list.js'
import { drawReplies, replyParts } from './marks.js'

/** @typedef {import('/client.js').FollowedThread} FollowedThread */

export const styles = 'features/threads/threads.css'

/**
 * Shows all followed threads in place of the list of chats, or the unread threads of one chat in a dialog.
 * @param {HTMLElement} origin the list of chats, or the open chat @param {string} [conversationId]
 */
export function show(origin, conversationId) {
  const list = new ThreadList(conversationId)
  if (conversationId) return openDialog(t('Threads'), list)
  const onlyUnread = element('input', { type: 'checkbox', onchange: () => list.load(onlyUnread.checked) })
  list.append(
    element('div', { className: 'choices' }, element('label', {}, onlyUnread, t('Only unread')), list.markAll))
  return showInstead(origin, 'threads', list)
}

/** The threads that the user follows, the one with the latest reply first. */
export class ThreadList extends Follower {
  markAll = element('button', { type: 'button', className: 'link' }, t('Mark all as read'))
  #rows = element('ul')
  #remark = element('p', { className: 'empty', role: 'status' })
  #more = element('button', { type: 'button', className: 'link more', hidden: true })
  #conversationId
  #isOnlyUnread = false
  /** @type {import('/client.js').Threads | null} */
  #threads = null
  /** @type {unknown} Why the last request has failed. */
  #problem = null
  /** Counts the calls of `load`, so that an answer to an earlier one is dropped. */
  #loads = 0
  #isLoadingMore = false

  /** @param {string} [conversationId] limits the list to the unread threads of this chat */
  constructor(conversationId) {
    super()
    this.#conversationId = conversationId
  }

  connectedCallback() {
    this.append(this.#rows, this.#remark, this.#more)
    this.markAll.addEventListener('click', () => attempt(this.#threads?.markRead()))
    this.#more.addEventListener('click', () => this.#loadMore())
    this.#rows.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) =>
      arrowKeys(event, [...this.querySelectorAll('a')]))
    this.untilRemoved(
      listen(routeOf(this), 'change', () => this.#draw()),
      onNewDay(() => this.#draw()),
      roost.conversations().on('change', () => this.#draw()),
      roost.on('status', status => status === 'online' && this.#problem && void this.#loadMore()),
      () => this.#threads?.close())
    this.load(Boolean(this.#conversationId))
  }

  /** @param {boolean} isOnlyUnread */
  async load(isOnlyUnread) {
    const number = ++this.#loads
    this.#threads?.close()
    this.#threads = this.#problem = null
    this.#isOnlyUnread = isOnlyUnread
    this.#draw()
    try {
      const threads = await roost.threads({ unread: isOnlyUnread })
      if (number !== this.#loads || !this.isConnected) return threads.close()
      this.#threads = threads
      threads.on('change', () => this.#draw())
    } catch (error) {
      if (number === this.#loads) this.#problem = error
    }
    this.#draw()
  }

  async #loadMore() {
    if (!this.#threads) return this.load(this.#isOnlyUnread)
    if (this.#isLoadingMore) return
    this.#isLoadingMore = true
    this.#problem = await this.#threads.loadMore().then(() => null, error => error)
    this.#isLoadingMore = false
    this.#draw()
  }

  #draw() {
    if (!this.isConnected) return
    const [items, hasMore] = [this.#threads?.items ?? [], this.#threads?.hasMore]
    const { open, thread } = routeOf(this)
    const shown = items.filter(({ conversationId }) => conversationId === (this.#conversationId ?? conversationId))
      .map(item => ({ ...item, id: `${item.conversationId}/${item.seq}` }))
    arrange(this.#rows, shown, emptyRow, (/** @type {HTMLElement} */ row, /** @type {typeof shown[0]} */ item) =>
      drawRow(/** @type {HTMLAnchorElement} */ (row.firstChild), item, item.id === `${open}/${thread}`))
    shown.map(({ root }) => wordsReady(root)).find(Boolean)?.then(() => this.#draw())
    // It is not `disabled`, which would take the focus away.
    this.markAll.ariaDisabled = String(!this.#threads || !(roost.conversations().threadUnread || unreadIn(items)))
    this.#more.hidden = !hasMore && !this.#problem
    write(this.#more, this.#problem ? t('Try again') : t('Show more'))
    write(this.#remark, this.#remarkFor(shown))
    // Nodes list the threads of all chats together, so those of this chat may be on a later page.
    const expected = this.#conversationId && roost.conversations().get(this.#conversationId)?.threadUnread
    if (hasMore && !this.#problem && unreadIn(shown) < (expected || 0)) this.#loadMore()
  }

  /** @param {FollowedThread[]} shown */
  #remarkFor(shown) {
    if (this.#problem) return explain(this.#problem)
    if (this.#threads?.incomplete) return t('Some threads cannot be listed right now.')
    if (!this.#threads || shown.length) return ''
    return this.#isOnlyUnread ? t('No unread replies.') : t('Threads that you start, reply in or follow appear here.')
  }
}

/** @param {FollowedThread[]} threads */
const unreadIn = threads => threads.reduce((sum, { unread }) => sum + unread, 0)

const emptyRow = () => element('li', {}, element('a', { className: 'result' },
  element('roost-avatar'), element('strong', { className: 'clip', dir: 'auto' }),
  element('b', { className: 'count', role: 'img' }), element('span', { className: 'clip', dir: 'auto' }),
  element('span', { className: 'replies' }, ...replyParts())))

/** @param {HTMLAnchorElement} link @param {FollowedThread & { id: string }} thread @param {boolean} isOpen */
function drawRow(link, { id, conversationId, root, replies, unread: count, mentions }, isOpen) {
  const [avatar, title, badge, line, lastLine] = link.children
  const chat = roost.conversations().get(conversationId)
  Object.assign(link, { href: addressOf(id), ariaCurrent: isOpen ? 'page' : null })
  link.toggleAttribute('unread', count > 0)
  if (chat) /** @type {import('../../conversation/people/avatar.js').UserAvatar} */ (avatar).show(chat)
  write(title, chat ? titleOf(chat) : '')
  write(badge, !count ? '' : mentions ? '@' : count > 999 ? '999+' : String(count))
  badge.classList.toggle('mention', mentions > 0)
  badge.ariaLabel = mentions ? t('{count} unread, you are mentioned', { count }) : t('{count} unread', { count })
  writeLine(line, root ? { by: speaker(chat?.type, root), words: [summary(root)] } : { words: [t('Earlier message')] })
  drawReplies(lastLine, replies)
}

customElements.define('roost-threads', ThreadList)
