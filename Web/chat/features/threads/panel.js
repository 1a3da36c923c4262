import { addToDraft, draftOf, dropDraft, loadDrafts } from '../../conversation/drafts.js'
import { placesBeforeUpdate } from '../../conversation/list/places.js'
import { hasEarlierUnread } from '../../conversation/list/read-mark.js'
import { openChat } from '../../conversation/open-chat.js'
// The client loads this when it is first needed, by when the node that served the page may have failed.
import '../../client/thread.js'
import { Follower, element, icon, listen, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { copy } from '../../base/markup.js'
import { onNewDay } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'
import { addressOf, routeOf } from '../../base/route.js'
import { titleOf } from '../../base/text/summary.js'
import { note } from '../../base/ui/notes.js'
import { keepRootRevealed, revealRoot } from './reveal-root.js'
import { asChat } from './thread-chat.js'

/**
 * @typedef {import('/client.js').Thread} Thread
 * @typedef {import('../../conversation/list/places.js').Place} Place
 * @typedef {import('../../conversation/composer/message-composer.js').MessageComposer} MessageComposer
 */

export const styles = 'features/threads/threads.css'

/** After this long without an answer, the panel says that it is waiting. */
const PATIENCE_MS = 1500
const typesOnGlass = matchMedia('(pointer: coarse)')

/**
 * Shows the thread that the frame's route names, unless it is shown already.
 * @param {HTMLElement} frame @param {HTMLElement | null} opener what had the focus, and gets it back
 */
export function show(frame, opener) {
  const route = routeOf(frame)
  const shown = frame.querySelector('roost-thread')
  if (shown || !route?.thread) return shown
  return frame.querySelector('#talk')?.appendChild(new ThreadPanel(route, opener))
}

/** One thread, beside its chat or in its place. It removes itself when the route leaves it. */
export class ThreadPanel extends Follower {
  #chatLink = element('a', { className: 'clip', dir: 'auto' })
  #follow = element('button', { type: 'button', className: 'link follow', hidden: true })
  #remark = element('p', { className: 'remark', role: 'status' })
  #retry = element('button', { type: 'button', className: 'link', hidden: true }, t('Try again'))
  #list = document.createElement('roost-messages')
  #composer = composerForReplies()
  #route
  #conversationId
  #rootSeq
  #opener
  /** @type {MessageComposer | null | undefined} */
  #chatComposer
  /** @type {Thread | undefined} */
  #thread
  /** Tells a root that has gone from one that could not be loaded. */
  #hasSeenRoot = false
  #stopRevealing = () => {}

  /** @param {import('../../base/route.js').Route} route @param {HTMLElement | null} opener */
  constructor(route, opener) {
    super()
    this.#route = route
    this.#conversationId = String(route.open)
    this.#rootSeq = route.thread
    this.#opener = opener
  }

  connectedCallback() {
    Object.assign(this, { role: 'region', ariaLabel: t('Thread'), tabIndex: -1, part: 'thread' })
    this.#chatComposer = this.parentElement?.querySelector('roost-composer')
    const onclick = () => this.#route.closeThread()
    const close = element('button', { type: 'button', className: 'icon back', ariaLabel: t('Close'), onclick },
      icon('back'), icon('close'))
    const title = element('div', {}, element('h2', {}, t('Thread')), this.#chatLink)
    this.#list.setAttribute('part', 'messages')
    this.#chatLink.hidden = this.#composer.hidden = true
    this.append(element('header', {}, title, this.#follow, close), element('roost-connection', { role: 'status' }),
      this.#remark, this.#retry, this.#list, this.#composer)
    this.#follow.addEventListener('click', () => attempt(this.#thread?.follow(!this.#thread.following)))
    this.#retry.addEventListener('click', () => this.#open())
    this.#composer.addEventListener('sent', () => this.#list.chat && this.#list.toLatest())
    this.#list.addEventListener('opening', () => revealRoot(this.#list))
    this.#list.addEventListener('reply', ({ detail }) => this.#composer.reply(detail))
    this.#list.addEventListener('edit', ({ detail }) => this.#composer.edit(detail))
    this.untilRemoved(
      onNewDay(() => this.#composer.draw()),
      listen(this.#route, 'change', () => this.#routeChanged()),
      roost.on('status', status => status === 'online' && !this.#retry.hidden && void this.#open()))
    // A thread that the page around has opened must not take the focus from it.
    if (this.#route.isInAddress || this.#opener) this.focus({ preventScroll: true })
    this.#open()
  }

  get #focused() { return /** @type {ShadowRoot} */ (this.getRootNode()).activeElement }

  #routeChanged() {
    const { open, thread } = this.#route
    if (open === this.#conversationId && thread === this.#rootSeq) return void this.#jump()
    const hasFocus = this.#focused ? this.contains(this.#focused) : this.#route.isInAddress
    this.remove()
    if (!hasFocus || thread || (open && open !== this.#conversationId)) return
    this.#opener?.focus({ preventScroll: true })
    if (!this.#opener?.matches(':focus') && !typesOnGlass.matches) this.#chatComposer?.focus()
  }

  async #open() {
    this.#retry.hidden = true
    write(this.#remark, '')
    const timer = setTimeout(() => write(this.#remark, t('Connecting…')), PATIENCE_MS)
    /** @type {{ close(): void }[]} What this attempt has opened, until the panel shows it. */
    const opened = []
    try {
      const chat = await openChat(this.#conversationId, this.#route)
      opened.push(chat)
      if (!this.isConnected) return
      const drafts = loadDrafts()
      const thread = await chat.thread(this.#rootSeq)
      opened.push(thread)
      await drafts
      const shown = asChat(chat, thread)
      const place = this.#route.reply ? undefined : placesBeforeUpdate.get(shown.id)
      placesBeforeUpdate.delete(shown.id)
      if (place || (!this.#route.reply && hasEarlierUnread(shown))) {
        await thread.jumpTo(place?.seq ?? shown.conversation.readSeq).catch(() => {})
      }
      if (this.isConnected && thread.seq === this.#rootSeq) {
        this.#show(thread, shown, place)
        return this.untilRemoved(...opened.splice(0).map(each => () => each.close()))
      }
      // The address has named a reply instead of its root.
      if (this.isConnected) this.#route.go(`${thread.id}/${thread.seq}/${this.#rootSeq}`)
    } catch (error) {
      if (this.isConnected) this.#fail(/** @type {import('/client.js').RoostError} */ (error))
    } finally {
      clearTimeout(timer)
      for (const each of opened) each.close()
    }
  }

  /** @param {import('/client.js').RoostError} error */
  #fail(error) {
    if (error.retryable) {
      write(this.#remark, explain(error))
      this.#retry.hidden = false
      return
    }
    // The chat itself says that it cannot be opened, or offers to join it.
    if (!roost.conversations().get(this.#conversationId)) return this.#route.closeThread()
    if (error.code === 'unknown_message') this.#moveDraftToChat()
    note(explain(error))
    this.#route.closeThread()
  }

  /** @param {Thread} thread @param {import('/client.js').Chat} shown @param {Place} [place] */
  #show(thread, shown, place) {
    const isJumping = this.#route.reply > 0
    this.#thread = thread
    this.#chatLink.hidden = false
    this.#composer.hidden = false
    this.#follow.hidden = Boolean(shown.isBrowsed)
    this.#chatLink.href = addressOf(thread.id)
    this.#composer.show(shown, !isJumping && this.#focused === this)
    this.untilRemoved(thread.subscribe(state => this.#draw(state)), () => this.#leave(thread))
    this.#list.show(shown, isJumping, place)
    if (!place) this.#stopRevealing = keepRootRevealed(this, this.#list)
    this.untilRemoved(this.#stopRevealing)
    this.#jump()
  }

  #jump() {
    const { reply } = this.#route
    if (!reply || !this.#thread) return
    this.#route.reply = 0
    this.#stopRevealing()
    attempt(this.#list.jumpTo(reply))
  }

  /** @param {import('/client.js').ThreadState} state */
  #draw({ conversation, root, following }) {
    if (root) this.#hasSeenRoot = true
    write(this.#chatLink, titleOf(conversation))
    write(this.#follow, following ? t('Unfollow') : t('Follow'))
    write(this.#remark, root ? '' : t('The first message of this thread is not available.'))
    this.#composer.draw()
  }

  /** @param {Thread} thread */
  #leave(thread) {
    const { root, replies } = thread
    if (!replies && (root ? root.deleted : this.#hasSeenRoot)) this.#moveDraftToChat()
  }

  /** Nothing leads to a thread whose root is gone and that has no replies, so its draft would be lost. */
  #moveDraftToChat() {
    const key = `${this.#conversationId}/${this.#rootSeq}`
    addToDraft(this.#conversationId, { ...draftOf(key), replyTo: null, alsoInMain: false })
    dropDraft(key)
    this.#chatComposer?.restore()
  }
}

/** A second composer, with its own ids and labels. */
function composerForReplies() {
  const composer = /** @type {MessageComposer} */ (copy('messenger', 'roost-composer'))
  composer.querySelector('#mentions')?.setAttribute('id', 'thread-mentions')
  const field = /** @type {HTMLTextAreaElement} */ (composer.querySelector('textarea'))
  field.setAttribute('aria-controls', 'thread-mentions')
  field.placeholder = field.ariaLabel = t('Reply in thread')
  return composer
}

customElements.define('roost-thread', ThreadPanel)
