import '../message/chat-event.js'
import '../message/chat-message.js'
import { Follower, arrange, element, icon, listen, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { onNewDay, today } from '../../base/new-day.js'
import { isFirstVisit, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { ALSO_EVERYBODY } from '../../base/text/mentions.js'
import { enterAt } from '../../base/ui/arrow-keys.js'
import { passedMentions } from '../unread-marks.js'
import { HeldHeight } from './held-height.js'
import { listenTo } from './message-gestures.js'
import { MessageWindow } from './message-window.js'
import { keepPlaces } from './places.js'
import { ReadMark, canBeUnread, firstUnread } from './read-mark.js'
import { ScrollAnchor } from './scroll-anchor.js'

const PAUSE_AFTER_FAILURE_MS = 3000
/** The most places that the arrow returns to. When there are more, the oldest is dropped. */
const MAX_ORIGINS = 20
/** This many messages fill a view. */
const MESSAGES_IN_VIEW = 25

/**
 * The messages of a chat or a thread, as far as they are near the view. Tells by `reply` and `edit` what is to be
 * written.
 */
export class MessageList extends Follower {
  chat
  #view = element('div', { className: 'view' })
  #items = element('div', { role: 'list', ariaLabel: t('Messages') })
  #earlier = element('p', { className: 'earlier', hidden: true },
    t('Earlier messages appear when there is a connection.'))
  #below = element('b', { className: 'count' })
  #latest = element('button', { type: 'button', className: 'latest', hidden: true },
    icon('down', t('Go to the latest message')), this.#below)
  #anchor = new ScrollAnchor(this.#view, this.#items)
  #readMark = new ReadMark(this.#view, this.#items)
  #height = new HeldHeight(this.#view)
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
  /** Adds lines to the chat's timeline. */
  #withLines
  /** The button that leads to the mentions, once there has been one. */
  #mentions
  /** The read mark when the first mention was noticed, until that button is there. */
  #mentionedAfter
  /** Counts the jumps. Only the last one moves the view. */
  #jumps = 0
  /** @type {import('./places.js').Place[]} The places below the view that the user has jumped away from. */
  #origins = []
  /** The chat was opened for a jump that has not arrived yet, so the user has had no place in it. */
  #isOpening = false
  /** The floating date, once its code is loaded. */
  #date
  #hasAskedForDate = false
  /** The conversation's last message, which stands in for a history that could not be loaded. */
  #standIn
  #leave
  #frame
  #loading

  connectedCallback() {
    this.#view.append(this.#earlier, this.#items)
    this.append(this.#view, this.#latest)
    this.#view.addEventListener('scroll', () => this.#moved(), { passive: true })
    this.#latest.addEventListener('click', ({ detail }) => this.#goDown(detail === 0))
    this.#items.addEventListener('keydown', event => {
      if (event.key !== 'End' || event.target.parentNode !== this.#items || this.#latest.hidden) return
      event.preventDefault()
      event.stopImmediatePropagation()
      this.#goDown(true)
    })
    this.#items.addEventListener('focusin', () => this.#chooseTabStop())
    this.#items.addEventListener('click', ({ target }) => {
      if (target.matches('.day')) show('features/history/go-to-day.js', this, this.#entryOf(target.parentNode)?.sentAt)
    })
    listenTo(this.#items, this)
    // While it is hidden, it cannot find the place of the first unread message.
    new IntersectionObserver(() => this.#schedule()).observe(this)
    // The connection may be older than this element, and its backlog still on the way.
    this.#liveSince = roost.now()
    const beginAbsence = () => {
      if (!this.chat?.conversation.unread) this.#missed = null
    }
    this.untilRemoved(
      onNewDay(() => this.#schedule()),
      listen(window, 'blur', beginAbsence),
      roost.on('status', () => {
        // The cluster's time comes right behind the status.
        queueMicrotask(() => { this.#liveSince = roost.now() })
        beginAbsence()
        this.#hasAskedForDate = false
        this.#schedule()
      }),
      listen(window, 'roost-reload', () => this.chat && keepPlaces([[this.chat.id, this.place]])),
      listen(this.parentNode, 'sending', () => this.chat && this.#height.hold(this.chat)),
      ...['focus', 'visibilitychange', 'close'].map(event => listen(window, event, () => this.#schedule(), true)),
      listen(this.getRootNode(), 'close', () => this.#schedule(), true),
      () => this.show(null))
  }

  tell(event, detail) { this.dispatchEvent(new CustomEvent(event, { detail })) }

  /** Where the user has scrolled to, for a later `show`. Undefined at the end. */
  get place() {
    const place = this.chat ? this.#anchor.place : undefined
    return place && { ...place, origins: this.#origins }
  }

  /** The place that the arrow returns to after a jump from here. */
  get origin() {
    const place = this.#isOpening ? undefined : this.#anchor.placeInView
    return place && { ...place, focused: this.#focusedItem?.itemId }
  }

  get #focusedItem() { return this.#items.querySelector(':scope > :focus-within') }

  /**
   * Null: none. With `isJumping`, nothing is read before `jumpTo` has arrived.
   * @param {any} chat @param {boolean} [isJumping] @param {import('./places.js').Place} [place]
   */
  show(chat, isJumping = false, place = undefined) {
    this.#leave?.()
    if (chat !== this.chat) {
      this.#mentions?.remove()
      this.#mentions = this.#mentionedAfter = this.#withLines = this.#standIn = undefined
    }
    this.#height.release()
    this.#date?.update()
    this.#isOpening = isJumping
    this.chat = chat
    this.#items.replaceChildren()
    this.#readMark.show(isJumping ? null : chat)
    this.#latest.hidden = this.#earlier.hidden = true
    if (!chat) return
    // Somebody who comes by a link or a search has yet to read from the first unread message on.
    const { unread, readSeq } = chat.conversation
    this.#origins = isJumping && unread ? [{ seq: readSeq + 1 }] : place?.origins ?? []
    this.#unread = this.#missed = firstUnread(chat)
    this.#checkedSeq = 0
    this.#window = new MessageWindow()
    this.#anchor.toEnd()
    this.#noticeMentions()
    this.#draw()
    if (this.#isLoneRoot) this.#anchor.toStart()
    else if (place) this.#returnTo(place)
    else this.revealRoot()
    this.#moved()
    this.#leave = chat.on('change', () => {
      this.#noticeMentions()
      this.#noticeMissed()
      this.#schedule()
    })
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
    this.#anchor.restore(this.#elementOf(message), offset)
  }

  /** A thread opens at the top of its root, if its first unread reply is in view from there. */
  revealRoot() {
    const [root, unread] = [this.#items.firstElementChild, this.#elementOf(this.#unread)]
    if (!unread || !this.chat.rootSeq || root.message.seq !== this.chat.rootSeq) return
    const distance = unread.getBoundingClientRect().top - root.getBoundingClientRect().top
    if (distance < 0.8 * this.#view.clientHeight) this.#anchor.to(root, 1)
  }

  /** `withLines` takes the chat's timeline, and returns it with the lines that belong into it. */
  addLines(withLines) {
    this.#withLines = withLines
    this.#schedule()
  }

  get #timeline() {
    const { timeline } = this.chat
    if (!this.#standIn || timeline.some(({ id }) => id === this.#standIn.id)) {
      return this.#withLines?.(timeline) ?? timeline
    }
    const isEarlier = ({ seq }) => seq && seq < this.#standIn.seq
    return [...timeline.filter(isEarlier), this.#standIn, ...timeline.filter(each => !isEarlier(each))]
  }

  #chooseStandIn() {
    const { messages, hasOlder, rootSeq, conversation: { lastMessage } } = this.chat
    if (!hasOlder || rootSeq || !lastMessage || messages.some(({ seq }) => seq)) this.#standIn = undefined
    // A message that waits to be sent is in the timeline, and the one before it stays.
    else if (!messages.some(({ id }) => id === lastMessage.id)) this.#standIn = lastMessage
  }

  #entryOf(item) { return item && this.#timeline.find(({ id }) => id === item.itemId) }

  /**
   * Shows a message, loaded or not, and marks it for a moment. One that is not sent yet has only its id. `part` is its
   * height in the view, where 1 is the top.
   */
  async jumpTo(seq, id, { part = 0.5, origin = this.origin } = {}) {
    const { chat } = this
    const jump = ++this.#jumps
    const find = () => chat.timeline.find(message => seq ? message.seq === seq : message.id === id)
    try {
      if (!find()) await chat.jumpTo(seq)
      // The chat is told even of a jump that needs nothing loaded, because that ends an earlier one.
      else if (seq) chat.jumpTo(seq).catch(() => {})
    } finally {
      if (chat === this.chat) {
        this.#readMark.show(chat)
        this.#isOpening = false
      }
    }
    if (chat !== this.chat || jump !== this.#jumps) return
    this.#missed = null
    const message = find()
    if (!message) return show('features/threads/locate.js', this, seq)
    this.#window.around(this.#timeline, message.id)
    this.#draw()
    const shown = this.#elementOf(message)
    this.#anchor.to(shown, part)
    if (origin) this.#origins = [...this.#origins, origin].slice(-MAX_ORIGINS)
    this.#moved()
    pointOut(shown)
  }

  /** Returns to where the user has jumped from, or else goes to the end. */
  async #goDown(isByKeyboard) {
    const { chat } = this
    const origin = this.#origins.at(-1)
    await (origin ? attempt(this.#goBack(origin)) : this.toLatest())
    if (chat !== this.chat) return
    const focused = origin?.focused && this.#elementOf({ id: origin.focused })
    if (focused && this.#anchor.isInView(focused)) pointOut(focused)
    // The arrow may be hidden now, and the message that had the focus is out of view.
    else if (isByKeyboard) this.#anchor.lastInView?.focus({ preventScroll: true })
  }

  async #goBack(origin) {
    const { chat } = this
    const jump = ++this.#jumps
    this.#readMark.maySkip = false
    await chat.jumpTo(origin.seq)
    // The place is the top of the view, so the messages after it must be loaded too.
    if (chat.hasNewer && newestSeq(chat) < origin.seq + MESSAGES_IN_VIEW) await chat.loadNewer()
    if (chat !== this.chat || jump !== this.#jumps) return
    this.#origins = this.#origins.filter(other => other !== origin)
    if (!chat.messages.some(({ seq }) => seq >= origin.seq)) return this.toLatest(false)
    if (origin.offset === undefined) this.#unread = firstUnread(chat)
    this.#readMark.maySkip = false
    this.#returnTo(origin)
    this.#moved()
  }

  /** The Tab key enters and leaves the list without scrolling, which would mark unread messages as read. */
  #chooseTabStop() {
    const stop = this.#focusedItem ?? this.#anchor.lastInView
    if (stop?.tabIndex !== 0) enterAt(stop, this.#items.children)
  }

  /** With `maySkip`, the unread messages that this passes over count as read. */
  async toLatest(maySkip = true) {
    const { chat } = this
    const jump = ++this.#jumps
    if (!maySkip) this.#readMark.maySkip = false
    const loading = attempt(chat.jumpToLatest())
    if (chat.hasNewer) await loading
    if (chat !== this.chat || jump !== this.#jumps) return
    this.#missed = null
    this.#readMark.maySkip = maySkip
    this.#window.latest(this.#timeline)
    this.#draw()
    this.#anchor.toEnd()
    this.#moved()
  }

  /** Several changes are one drawing, after the scrolling of the same frame was told. */
  #schedule() {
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
    const arrived = this.chat.messages.filter(each => each.seq > known && canBeUnread(each, this.chat.conversation))
    this.#checkedSeq = Math.max(this.#checkedSeq, newestSeq(this.chat))
    if (!arrived.length) return
    const isLive = this.#readMark.isWatched && arrived[0].sentAt >= this.#liveSince
    if (!isLive) this.#hasUndrawnMissed = true
    if (!this.#hasUndrawnMissed) this.#missed = null
    else if (!this.#missed) this.#unread = this.#missed = arrived[0]
  }

  #noticeMentions() {
    const { chat } = this
    const { mentions, unread, readSeq } = chat.conversation
    // A thread does not count its mentions.
    if (this.#mentions || !((chat.rootSeq ? unread : mentions) || passedMentions(chat.id).length)) return
    this.#mentionedAfter ??= readSeq
    withModule('features/mentions/jump.js', ({ MentionJump }) => {
      if (chat !== this.chat) return
      this.#mentions ??= this.insertBefore(new MentionJump(this, this.#readMark, this.#mentionedAfter), this.#latest)
    })
  }

  #draw() {
    const wasAtEnd = this.#anchor.atEnd
    this.#drawnTimeline = this.chat.timeline
    this.#checkedSeq = Math.max(this.#checkedSeq, newestSeq(this.chat))
    this.#hasUndrawnMissed = false
    this.#arrange()
    if (!wasAtEnd || !this.chat.messages.some(({ id }) => id === this.#missed?.id)) return void (this.#missed = null)
    const top = this.#elementOf(this.#missed)?.getBoundingClientRect().top ?? -Infinity
    if (top >= this.#view.getBoundingClientRect().top && !this.chat.hasNewer) return
    this.#window.around(this.#timeline, this.#missed.id)
    this.#arrange()
    // One that was in view already stops at the top, so that nothing that has been read is pushed out below.
    this.#anchor.to(this.#elementOf(this.#missed), this.#missed.seq <= this.chat.conversation.readSeq ? 1 : 0.9)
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
    write(this.#below, String(conversation.unread || ''))
    this.#anchor.isGrowing = timeline.slice(start, end).some(({ streaming }) => streaming)
    this.#anchor.follows = end === timeline.length && !hasNewer && !this.#isLoneRoot
    this.#anchor.hold()
  }

  /** How those who are mentioned may be written in the text. */
  #namesIn({ mentions, mentioned }) {
    const everybody = mentions.includes('all') ? ['all', ...ALSO_EVERYBODY] : []
    return [...mentioned.flatMap(({ name, username }) => [name, username]), ...everybody]
  }

  /** A thread without replies is read from the top of its root, however long that is. */
  get #isLoneRoot() { return this.chat.timeline.length === 1 && this.chat.timeline[0].seq === this.chat.rootSeq }

  #moved() {
    if (!this.chat) return
    this.#latest.hidden = this.#anchor.atEnd || this.#isLoneRoot
    const first = this.#entryOf(this.#anchor.firstInView())
    this.#drawArrow(first)
    this.#drawDate(first)
    this.#chooseTabStop()
    this.#mentions?.update()
    this.#readMark.update()
    this.#extend()
  }

  /** The arrow points down, so it forgets the places that the view has reached or passed. */
  #drawArrow(first) {
    if (!this.#isOpening) this.#origins = this.#origins.filter(({ seq }) => !this.#anchor.atEnd && !(seq <= first?.seq))
    const label = this.#origins.length ? t('Back to where you were') : t('Go to the latest message')
    this.#latest.title = this.#latest.firstChild.ariaLabel = label
  }

  /** A first visit loads the floating date only once the user leaves the end. */
  #drawDate(first) {
    if (this.#date) return this.#date.update(first?.sentAt, this.#anchor.atEnd)
    if (this.#hasAskedForDate || (isFirstVisit && this.#anchor.atEnd)) return
    this.#hasAskedForDate = true
    withModule('features/history/floating-date.js', ({ FloatingDate }) => {
      if (this.#date) return
      this.#date = new FloatingDate(this)
      this.#date.update()
      this.#view.after(this.#date.button)
      this.#schedule()
    })
  }

  /** Keeps a view's height of messages ready on either side. */
  #extend() {
    // The measurements below describe the last drawing. Applied to other messages, they could move the window past
    // those in view. Every drawing is followed by another call.
    if (this.#frame || this.chat.timeline !== this.#drawnTimeline) return this.#schedule()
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
    this.#schedule()
  }

  async #load(which) {
    const { chat } = this
    if (this.#loading === chat) return
    this.#loading = chat
    await chat[which]().catch(() => new Promise(resolve => setTimeout(resolve, PAUSE_AFTER_FAILURE_MS)))
    if (this.#loading === chat) this.#loading = null
  }

  #elementOf(message) { return message && [...this.#items.children].find(item => item.itemId === message.id) }
}

function pointOut(item) {
  item.focus({ preventScroll: true })
  item.animate([{ backgroundColor: 'var(--chosen)' }, {}], { duration: 1500, easing: 'ease-in' })
}

const newestSeq = ({ messages }) => messages.findLast(({ seq }) => seq)?.seq ?? 0

customElements.define('roost-messages', MessageList)
