import { element, icon, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'

/**
 * @typedef {import('../slots.js').Chat} Chat
 * @typedef {import('./places.js').Place} Place
 *
 * @typedef {object} Drawing What the list does for its navigator.
 * @property {(message?: { id: string }) => HTMLElement | undefined} reveal draws a message, and returns its element
 * @property {() => void} revealLatest draws the latest messages
 * @property {(place: Place) => void} returnTo
 * @property {() => void} markFirstUnread puts the line "New messages" above the first unread one
 * @property {(seq: number) => Promise<unknown>} locate looks elsewhere for a message that the chat lacks
 * @property {() => void} moved is called after the view has moved
 */

/** The most places that the arrow returns to. When there are more, the oldest is dropped. */
const MAX_ORIGINS = 20
/** This many messages fill a view. */
const MESSAGES_IN_VIEW = 25

/** Moves the view of a list: to a message, to the end, and by its arrow back to where the user has jumped from. */
export class ListNavigator {
  #unread = element('b', { className: 'count' })
  arrow = element('button', { type: 'button', className: 'latest', hidden: true },
    icon('down', t('Go to the latest message')), this.#unread)
  /** @type {Place[]} The places below the view that the user has jumped away from. */
  origins = []
  /** This counts the jumps, because only the last one moves the view. */
  #jumps = 0
  /** The chat was opened for a jump that has not arrived yet, so the user has had no place in it. */
  #isOpening = false
  #list
  #anchor
  #readMark
  #drawing

  /**
   * @param {import('./message-list.js').MessageList} list @param {import('./scroll-anchor.js').ScrollAnchor} anchor
   * @param {import('./read-mark.js').ReadMark} readMark @param {Drawing} drawing
   */
  constructor(list, anchor, readMark, drawing) {
    this.#list = list
    this.#anchor = anchor
    this.#readMark = readMark
    this.#drawing = drawing
    this.arrow.addEventListener('click', (/** @type {MouseEvent} */ { detail }) => this.#goDown(detail === 0))
  }

  /** @returns {Place | undefined} The place that the arrow returns to after a jump from here. */
  get origin() {
    const place = this.#isOpening ? undefined : this.#anchor.placeInView
    return place && { ...place, focused: this.#list.focusedItem?.itemId }
  }

  /** @param {Chat | null} chat @param {boolean} isJumping @param {Place} [place] */
  show(chat, isJumping, place) {
    this.#isOpening = isJumping
    this.arrow.hidden = true
    if (!chat) return
    // Somebody who comes by a link or a search has yet to read from the first unread message on.
    const { unread, readSeq } = chat.conversation
    this.origins = isJumping && unread ? [{ seq: readSeq + 1 }] : place?.origins ?? []
  }

  /**
   * The End key on a message does what the arrow does.
   * @param {KeyboardEvent} event
   */
  key(event) {
    const isOnMessage = /** @type {Node} */ (event.target).parentNode === this.#list.items
    if (event.key !== 'End' || !isOnMessage || this.arrow.hidden) return
    event.preventDefault()
    event.stopImmediatePropagation()
    this.#goDown(true)
  }

  /** @param {number} count */
  drawUnread(count) { write(this.#unread, String(count || '')) }

  /**
   * The arrow points down, so it forgets the places that the view has reached or passed.
   * @param {number | undefined} firstSeq of the first message in view @param {boolean} isNeedless
   */
  drawArrow(firstSeq, isNeedless) {
    const { atEnd } = this.#anchor
    this.arrow.hidden = atEnd || isNeedless
    if (!this.#isOpening) this.origins = this.origins.filter(({ seq }) => !atEnd && seq > (firstSeq ?? -Infinity))
    const label = this.origins.length ? t('Back to where you were') : t('Go to the latest message')
    this.arrow.title = label
    this.arrow.firstChild.ariaLabel = label
  }

  /**
   * Shows a message, loaded or not, and highlights it for a moment.
   * @param {number} seq @param {string} [id] names a message that is not sent yet, and so has no `seq`
   * @param {{ part?: number, origin?: Place }} options `part` is the message's height in the view, where 1 is the top.
   */
  async jumpTo(seq, id, { part = 0.5, origin = this.origin } = {}) {
    /** @type {Chat} */
    const chat = this.#list.chat
    const isCurrent = this.#beginJump()
    const find = () => chat.timeline.find(message => seq ? message.seq === seq : message.id === id)
    try {
      if (!find()) await chat.jumpTo(seq)
      // The chat is told even of a jump that needs nothing loaded, because that ends an earlier one.
      else if (seq) chat.jumpTo(seq).catch(() => {})
    } finally {
      if (chat === this.#list.chat) {
        this.#readMark.show(chat)
        this.#isOpening = false
      }
    }
    if (!isCurrent()) return
    const item = this.#drawing.reveal(find())
    if (!item) return void await this.#drawing.locate(seq)
    this.#anchor.to(item, part)
    if (origin) this.origins = [...this.origins, origin].slice(-MAX_ORIGINS)
    this.#drawing.moved()
    highlight(item)
  }

  async toFirst() {
    /** @type {Chat} */
    const chat = this.#list.chat
    const { origin } = this
    if (chat.hasOlder) await chat.jumpTo(1)
    const seq = chat.timeline[0]?.seq
    if (seq && chat === this.#list.chat) await this.jumpTo(seq, undefined, { part: 1, origin })
  }

  /** @param {boolean} maySkip whether the unread messages that this passes over count as read */
  async toLatest(maySkip) {
    const { chat } = this.#list
    const isCurrent = this.#beginJump()
    if (!maySkip) this.#readMark.maySkip = false
    const loading = attempt(chat.jumpToLatest())
    if (chat.hasNewer) await loading
    if (!isCurrent()) return
    this.#readMark.maySkip = maySkip
    this.#drawing.revealLatest()
    this.#anchor.toEnd()
    this.#drawing.moved()
  }

  /** Returns a function that tells whether this is still the last jump, and the list still shows the same chat. */
  #beginJump() {
    const { chat } = this.#list
    const jump = ++this.#jumps
    return () => chat === this.#list.chat && jump === this.#jumps
  }

  /**
   * Returns to where the user has jumped from, or else goes to the end.
   * @param {boolean} isByKeyboard
   */
  async #goDown(isByKeyboard) {
    const { chat } = this.#list
    const origin = this.origins.at(-1)
    await (origin ? attempt(this.#goBack(origin)) : this.toLatest(true))
    if (chat !== this.#list.chat) return
    const focused = origin?.focused && this.#list.elementOf({ id: origin.focused })
    if (focused && this.#anchor.isInView(focused)) highlight(focused)
    // The arrow may be hidden now, and the message that had the focus is out of view.
    else if (isByKeyboard) this.#anchor.lastInView?.focus({ preventScroll: true })
  }

  /** @param {Place} origin */
  async #goBack(origin) {
    /** @type {Chat} */
    const chat = this.#list.chat
    const isCurrent = this.#beginJump()
    this.#readMark.maySkip = false
    await chat.jumpTo(origin.seq)
    // The place is the top of the view, so the messages after it must be loaded too.
    if (chat.hasNewer && newestSeq(chat) < origin.seq + MESSAGES_IN_VIEW) await chat.loadNewer()
    if (!isCurrent()) return
    this.origins = this.origins.filter(other => other !== origin)
    if (newestSeq(chat) < origin.seq) return this.toLatest(false)
    if (origin.offset === undefined) this.#drawing.markFirstUnread()
    this.#readMark.maySkip = false
    this.#drawing.returnTo(origin)
    this.#drawing.moved()
  }
}

/** @param {HTMLElement} item */
function highlight(item) {
  item.focus({ preventScroll: true })
  item.animate([{ backgroundColor: 'var(--chosen)' }, {}], { duration: 1500, easing: 'ease-in' })
}

/**
 * The `seq` of the newest loaded message that is sent, or 0.
 * @param {Chat} chat
 */
export const newestSeq = ({ messages }) => messages.findLast(({ seq }) => Boolean(seq))?.seq ?? 0
