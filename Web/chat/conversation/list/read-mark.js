import { traitsOf } from '../message/traits.js'

/** So much of a message must be in view: its first line. */
export const SEEN_PIXELS = 28
/** No event tells that the page around has uncovered the chat. */
const LOOK_EVERY_MS = 500

export const canBeUnread = (message, chat) =>
  !message.deleted && (!message.mine || traitsOf(message, chat).isNewToSender)

/** The first loaded message that the user has not read, or from which they have marked the chat as unread. */
export const firstUnread = chat => chat.messages.find(each => each.seq >= markedFrom(chat) ||
  (each.seq > chat.conversation.readSeq && canBeUnread(each, chat) && !traitsOf(each, chat).isQuiet))

/** The seq up to which a chat looks read. */
export const looksReadTo = chat => Math.min(chat.conversation.readSeq, markedFrom(chat) - 1)

/** Whether the unread messages may begin before those that are loaded. */
export const hasEarlierUnread = chat =>
  chat.hasOlder && chat.timeline[0]?.seq > looksReadTo(chat) + 1 && firstUnread(chat) !== undefined

const markedFrom = chat => chat.conversation.unreadFrom ?? Infinity

/** Tells the chat how far its messages were seen: on the screen, in a window that somebody uses. */
export class ReadMark {
  /**
   * There is one mark, so it also covers everything above the view. After the chat is opened and after a jump, it
   * moves only once the first unread message has been seen, or the user scrolls on or goes to the end.
   */
  maySkip = false
  #view
  #items
  #chat
  #timer

  constructor(view, items) {
    this.#view = view
    this.#items = items
    for (const event of ['wheel', 'touchmove', 'keydown', 'pointerdown']) {
      view.addEventListener(event, () => { this.maySkip = true }, { passive: true })
    }
  }

  /** Somebody uses this window, and nothing covers the chat. */
  get isWatched() {
    const root = this.#view.getRootNode()
    if (document.hidden || !document.hasFocus() || !root.host || root.querySelector('dialog:modal')) return false
    if (getComputedStyle(this.#view).visibility !== 'visible') return false
    const { left, right, top, bottom } = this.#view.getBoundingClientRect()
    const middle = (from, to, size) => (Math.max(from, 0) + Math.min(to, size)) / 2
    return root.contains(root.elementFromPoint(middle(left, right, innerWidth), middle(top, bottom, innerHeight)))
  }

  /** What is in view counts as seen: it is watched, and no jump is on its way. */
  get isReading() { return Boolean(this.#chat) && this.isWatched }

  show(chat) {
    this.#chat = chat
    this.maySkip = false
  }

  update() {
    const chat = this.#chat
    clearTimeout(this.#timer)
    if (chat?.conversation.unread && !document.hidden) this.#timer = setTimeout(() => this.update(), LOOK_EVERY_MS)
    // Until a chat is loaded, the list shows only its last message, and a mark on that would cover all the others.
    if (!chat?.messages.some(({ seq }) => seq) || !this.isWatched) return
    const { top, bottom } = this.#view.getBoundingClientRect()
    const sent = [...this.#items.children].filter(item => item.message?.seq)
    const begins = item => item.querySelector('.bubble').getBoundingClientRect().top
    const seen = sent.findLast(item => begins(item) + SEEN_PIXELS <= Math.min(bottom, innerHeight))
    if (!seen || seen.message.seq <= (chat.readSeq ?? chat.conversation.readSeq)) return
    if (!this.maySkip) {
      const topmost = sent.find(item => item.getBoundingClientRect().bottom > top) ?? seen
      if (firstUnread(chat)?.seq < topmost.message.seq || (chat.conversation.unread && hasEarlierUnread(chat))) return
    }
    this.maySkip = true
    chat.markRead(seen.message)
  }
}
