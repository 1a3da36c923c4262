import '../message/chat-event.js'
import '../message/chat-message.js'
import { Follower, arrange, element, listen } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { onNewDay, today } from '../../base/new-day.js'
import { roost } from '../../base/roost.js'
import { ALSO_EVERYBODY } from '../../base/text/mentions.js'
import { enterAt } from '../../base/ui/arrow-keys.js'
import { listExtensions } from '../slots.js'
import { HeldHeight } from './held-height.js'
import { withJoiningsFolded } from './joinings.js'
import { ListNavigator, newestSeq } from './list-navigator.js'
import { listenTo } from './message-gestures.js'
import { MessageWindow } from './message-window.js'
import { keepPlaces } from './places.js'
import { ReadMark, canBeUnread, firstUnread } from './read-mark.js'
import { ScrollAnchor } from './scroll-anchor.js'

const PAUSE_AFTER_FAILURE_MS = 3000

/**
 * The messages of a chat, as far as they are near the view. Tells by `reply` and `edit` what is to be written, and by
 * `opening` that a listener may still choose where a chat opens. `ListNavigator` moves the view to other messages.
 */
export class MessageList extends Follower {
  chat
  #view = element('div', { className: 'view' })
  #items = element('div', { role: 'list', ariaLabel: t('Messages') })
  #earlier = element('p', { className: 'earlier', hidden: true },
    t('Earlier messages appear when there is a connection.'))
  #anchor = new ScrollAnchor(this.#view, this.#items)
  #readMark = new ReadMark(this.#view, this.#items)
  #height = new HeldHeight(this.#view)
  #navigator = new ListNavigator(this, this.#anchor, this.#readMark, {
    reveal: message => this.#reveal(message),
    revealLatest: () => this.#revealLatest(),
    returnTo: place => this.#returnTo(place),
    markFirstUnread: () => { this.#unread = firstUnread(this.chat) },
    locate: seq => Promise.all(this.#extensions.map(each => each.locate?.(seq))),
    moved: () => this.#moved(),
  })
  #extensions = []
  #window
  /** Where the line "New messages" stands. */
  #unread
  /** The first message that the user had no chance to see. The view follows the end only while this stays in it. */
  #missed
  /** Since when messages arrive as they are written. Earlier ones are a backlog. */
  #liveSince = 0
  /** Up to here, messages have been checked for being missed. */
  #checkedSeq = 0
  /** Whether messages were missed since the last drawing. */
  #hasUndrawnMissed = false
  /** The chat's timeline at the last drawing. The chat may have a newer one before it reports a change. */
  #drawnTimeline
  /** The chat's timeline with its "joined" lines folded, and the timeline that this was made `of`. */
  #folded
  /** Adds lines to the chat's timeline. */
  #withLines
  /** The conversation's last message, which stands in for a history that could not be loaded. */
  #standIn
  #leave
  #frame
  #loading

  connectedCallback() {
    this.#view.append(this.#earlier, this.#items)
    this.append(this.#view, this.#navigator.arrow)
    this.#view.addEventListener('scroll', () => this.#moved(), { passive: true })
    this.#items.addEventListener('keydown', event => this.#navigator.key(event))
    this.#items.addEventListener('focusin', () => this.#chooseTabStop())
    this.#extensions = listExtensions.map(extend => extend(this))
    listenTo(this.#items, this)
    // While it is hidden, it cannot find the place of the first unread message.
    new IntersectionObserver(() => this.redraw()).observe(this)
    // The connection may be older than this element, and its backlog still on the way.
    this.#liveSince = roost.now()
    const beginAbsence = () => {
      if (!this.chat?.conversation.unread) this.#missed = null
    }
    this.untilRemoved(
      onNewDay(() => this.redraw()),
      listen(window, 'blur', beginAbsence),
      roost.on('status', () => {
        // The cluster's time comes right behind the status.
        queueMicrotask(() => { this.#liveSince = roost.now() })
        beginAbsence()
        this.redraw()
      }),
      listen(window, 'roost-reload', () => this.chat && keepPlaces([[this.chat.id, this.place]])),
      listen(this.parentNode, 'sending', () => this.chat && this.#height.hold(this.chat)),
      ...['focus', 'visibilitychange', 'close'].map(event => listen(window, event, () => this.redraw(), true)),
      listen(this.getRootNode(), 'close', () => this.redraw(), true),
      () => this.show(null))
  }

  tell(event, detail) { this.dispatchEvent(new CustomEvent(event, { detail })) }

  /** Where the user has scrolled to, for a later `show`. Undefined at the end. */
  get place() {
    const place = this.chat ? this.#anchor.place : undefined
    return place && { ...place, origins: this.#navigator.origins }
  }

  /** The place that the arrow returns to after a jump from here. */
  get origin() { return this.#navigator.origin }

  /** The element whose children are the messages. */
  get items() { return this.#items }

  get readMark() { return this.#readMark }

  get focusedItem() { return this.#items.querySelector(':scope > :focus-within') }

  /**
   * Null: none. With `isJumping`, nothing is read before `jumpTo` has arrived.
   * @param {any} chat @param {boolean} [isJumping] @param {import('./places.js').Place} [place]
   */
  show(chat, isJumping = false, place = undefined) {
    this.#leave?.()
    if (chat !== this.chat) this.#withLines = this.#standIn = undefined
    this.#height.release()
    for (const each of this.#extensions) each.clear?.(chat !== this.chat)
    this.chat = chat
    this.#items.replaceChildren()
    this.#readMark.show(isJumping ? null : chat)
    this.#navigator.show(chat, isJumping, place)
    this.#earlier.hidden = true
    if (!chat) return
    this.#unread = this.#missed = firstUnread(chat)
    this.#checkedSeq = 0
    this.#window = new MessageWindow()
    this.#anchor.toEnd()
    this.#reportChange()
    this.#draw()
    if (chat.isReadFromTop) this.#anchor.toStart()
    else if (place) this.#returnTo(place)
    else this.tell('opening')
    this.#moved()
    this.#leave = chat.on('change', () => {
      this.#reportChange()
      this.#noticeMissed()
      this.redraw()
    })
  }

  #reportChange() {
    for (const each of this.#extensions) each.change?.(this.chat)
  }

  /** If the message has gone meanwhile, the next one takes its place. */
  #returnTo({ seq, offset = -0.9 * this.#view.clientHeight }) {
    const { messages, timeline, hasOlder } = this.chat
    const message = messages.find(each => each.seq >= seq)
    if (!message || (hasOlder && timeline[0].seq > seq)) return
    this.#missed = null
    this.#window.around(this.#timeline, message.id)
    // The message is at the top of the view, so those after it must fill even a tall one.
    this.#window.newer(this.#timeline)
    this.#arrange()
    this.#anchor.restore(this.elementOf(message), offset)
  }

  /**
   * Puts an item at the top of the view, if the first unread message is in view from there.
   * @param {Element} item
   */
  revealWithUnread(item) {
    const unread = this.elementOf(this.#unread)
    if (!unread) return
    const distance = unread.getBoundingClientRect().top - item.getBoundingClientRect().top
    if (distance < 0.8 * this.#view.clientHeight) this.#anchor.to(item, 1)
  }

  /** `withLines` takes the chat's timeline, and returns it with the lines that belong into it. */
  addLines(withLines) {
    this.#withLines = withLines
    this.redraw()
  }

  get #timeline() {
    if (this.#folded?.of !== this.chat.timeline) {
      this.#folded = { of: this.chat.timeline, timeline: withJoiningsFolded(this.chat.timeline, roost.me?.id) }
    }
    const { timeline } = this.#folded
    if (!this.#standIn || timeline.some(({ id }) => id === this.#standIn.id)) {
      return this.#withLines?.(timeline) ?? timeline
    }
    const isEarlier = ({ seq }) => seq && seq < this.#standIn.seq
    return [...timeline.filter(isEarlier), this.#standIn, ...timeline.filter(each => !isEarlier(each))]
  }

  #chooseStandIn() {
    const { messages, hasOlder, isPartial, conversation: { lastMessage } } = this.chat
    if (!hasOlder || isPartial || !lastMessage || messages.some(({ seq }) => seq)) this.#standIn = undefined
    // A message that waits to be sent is in the timeline, and the one before it stays.
    else if (!messages.some(({ id }) => id === lastMessage.id)) this.#standIn = lastMessage
  }

  /** The message or event that a child of `items` shows. */
  entryOf(item) { return item && this.#timeline.find(({ id }) => id === item.itemId) }

  /** See `ListNavigator`. */
  jumpTo(seq, id, options) { return this.#navigator.jumpTo(seq, id, options) }

  toLatest(maySkip = true) { return this.#navigator.toLatest(maySkip) }

  /** Scrolls by this many heights of the view. An infinite number goes to the first or the latest message. */
  scrollPages(count) {
    if (count === Infinity) return this.toLatest()
    if (count === -Infinity) return attempt(this.#navigator.toFirst())
    this.#readMark.maySkip = true
    this.#view.scrollBy({ top: 0.85 * count * this.#view.clientHeight })
  }

  #reveal(message) {
    this.#missed = null
    if (!message) return undefined
    this.#window.around(this.#timeline, message.id)
    this.#draw()
    return this.elementOf(message)
  }

  #revealLatest() {
    this.#missed = null
    this.#window.latest(this.#timeline)
    this.#draw()
  }

  /** The Tab key enters and leaves the list without scrolling, which would mark unread messages as read. */
  #chooseTabStop() {
    const stop = this.focusedItem ?? this.#anchor.lastInView
    if (stop?.tabIndex !== 0) enterAt(stop, this.#items.children)
  }

  /** Several changes are one drawing, after the scrolling of the same frame was told. */
  redraw() {
    this.#frame ??= requestAnimationFrame(() => {
      this.#frame = null
      if (!this.chat) return
      // The drawing includes messages that the chat has not reported yet.
      this.#noticeMissed()
      this.#draw()
      this.#moved()
    })
  }

  /** What comes while one looks on is not marked as new. What comes while one is away or offline is. */
  #noticeMissed() {
    // The view may still reach the end before the next drawing, so the messages stay unchecked until then.
    if (!this.#anchor.atEnd) return
    // A chat that was opened without a connection gets its history late, and what is read of that is not new.
    const known = this.#checkedSeq || (this.chat.readSeq ?? this.chat.conversation.readSeq)
    const arrived = this.chat.messages.filter(each => each.seq > known && canBeUnread(each, this.chat))
    this.#checkedSeq = Math.max(this.#checkedSeq, newestSeq(this.chat))
    if (!arrived.length) return
    const isLive = this.#readMark.isWatched && arrived[0].sentAt >= this.#liveSince
    if (!isLive) this.#hasUndrawnMissed = true
    if (!this.#hasUndrawnMissed) this.#missed = null
    else if (!this.#missed) this.#unread = this.#missed = arrived[0]
  }

  #draw() {
    const wasAtEnd = this.#anchor.atEnd
    this.#drawnTimeline = this.chat.timeline
    this.#checkedSeq = Math.max(this.#checkedSeq, newestSeq(this.chat))
    this.#hasUndrawnMissed = false
    this.#arrange()
    if (!wasAtEnd || !this.chat.messages.some(({ id }) => id === this.#missed?.id)) return void (this.#missed = null)
    const top = this.elementOf(this.#missed)?.getBoundingClientRect().top ?? -Infinity
    if (top >= this.#view.getBoundingClientRect().top && !this.chat.hasNewer) return
    this.#window.around(this.#timeline, this.#missed.id)
    this.#arrange()
    // One that was in view already stops at the top, so that nothing that has been read is pushed out below.
    this.#anchor.to(this.elementOf(this.#missed), this.#missed.seq <= this.chat.conversation.readSeq ? 1 : 0.9)
    if (!this.#anchor.atEnd) this.#missed = null
  }

  #arrange() {
    const { conversation, hasOlder, hasNewer } = this.chat
    this.#chooseStandIn()
    const timeline = this.#timeline
    const { start, end } = this.#window.of(timeline, this.#anchor.atEnd)
    const group = conversation.type !== 'direct' && conversation.type !== 'self'
    const names = message => this.#namesIn(message)
    const date = today()
    const draw = (item, message, index) => item.show(message, {
      // What goes on above is not known yet: no day begins here until it is.
      before: timeline[start + index - 1] ?? (hasOlder && !this.#standIn ? message : null),
      unread: message.id === this.#unread?.id, group, canSend: conversation.canSend, names, chat: this.chat, date,
    })
    const make = ({ kind }) => document.createElement(kind ? 'roost-event' : 'roost-message')
    arrange(this.#items, timeline.slice(start, end), make, draw)
    this.#earlier.hidden = !hasOlder || start > 0 || roost.status === 'online'
    this.#height.releaseIfSent(this.chat)
    this.#navigator.drawUnread(conversation.unread)
    this.#anchor.isGrowing = timeline.slice(start, end).some(({ streaming }) => streaming)
    this.#anchor.follows = end === timeline.length && !hasNewer && !this.chat.isReadFromTop
    this.#anchor.hold()
  }

  /** How those who are mentioned may be written in the text. */
  #namesIn({ mentions, mentioned }) {
    const everybody = mentions.includes('all') ? ['all', ...ALSO_EVERYBODY] : []
    return [...mentioned.flatMap(({ name, username }) => [name, username]), ...everybody]
  }

  #moved() {
    if (!this.chat) return
    const first = this.entryOf(this.#anchor.firstInView())
    this.#navigator.drawArrow(first?.seq, Boolean(this.chat.isReadFromTop))
    for (const each of this.#extensions) each.move?.(first?.sentAt, this.#anchor.atEnd)
    this.#chooseTabStop()
    this.#readMark.update()
    this.#extend()
  }

  /** Keeps a view's height of messages ready on either side. */
  #extend() {
    // The measurements below describe the last drawing. Applied to other messages, they could move the window past
    // those in view. Every drawing is followed by another call.
    if (this.#frame || this.chat.timeline !== this.#drawnTimeline) return this.redraw()
    const { scrollTop, scrollHeight, clientHeight } = this.#view
    const { hasOlder, hasNewer } = this.chat
    const timeline = this.#timeline
    const { start, end } = this.#window.of(timeline, this.#anchor.atEnd)
    if (scrollTop < clientHeight) {
      if (start > 0) return this.#grow('older')
      if (hasOlder) return this.#load('loadOlder')
    }
    if (scrollHeight - scrollTop - clientHeight < clientHeight) {
      if (end < timeline.length) return this.#grow('newer')
      if (hasNewer) return this.#load('loadNewer')
    }
  }

  #grow(direction) {
    this.#window[direction](this.#timeline)
    this.redraw()
  }

  async #load(which) {
    const { chat } = this
    if (this.#loading === chat) return
    this.#loading = chat
    const hasFailed = await chat[which]().then(() => false, () => true)
    if (hasFailed) await new Promise(resolve => setTimeout(resolve, PAUSE_AFTER_FAILURE_MS))
    if (this.#loading === chat) this.#loading = null
    // The connection may have returned in the pause, when no drawing could load anything.
    if (hasFailed && roost.status === 'online') this.redraw()
  }

  elementOf(message) { return message && [...this.#items.children].find(item => item.itemId === message.id) }
}

customElements.define('roost-messages', MessageList)
