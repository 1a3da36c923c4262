/**
 * Scrolls the list to the open chat when it is opened, and when the user's own message moves it to the top. At other
 * times the list stays where the user has scrolled it.
 */
export class OpenRow {
  #list
  /** @type {import('/client.js').Conversation | undefined} */
  #open
  /** The id of the chat whose row has yet to be brought into view. */
  #wanted = ''

  /** @param {HTMLElement} list */
  constructor(list) { this.#list = list }

  /** A list that a search or a chat covers cannot scroll, so this waits for it to appear. Returns what ends that. */
  watch() {
    const observer = new ResizeObserver(() => this.#reveal())
    observer.observe(this.#list)
    return () => observer.disconnect()
  }

  /** @param {import('/client.js').Conversation | undefined} open */
  follow(open) {
    const hasWritten = open?.lastMessage?.mine && open.lastMessage.id !== this.#open?.lastMessage?.id
    if (open && (open.id !== this.#open?.id || hasWritten)) this.#wanted = open.id
    this.#open = open
    this.#reveal()
  }

  #reveal() {
    if (!this.#wanted || !this.#list.clientHeight) return
    const row = this.#list.querySelector(`[href="#${this.#wanted}"]`)?.parentElement?.getBoundingClientRect()
    const view = this.#list.getBoundingClientRect()
    this.#wanted = ''
    // `scrollIntoView` would also scroll the page around the element.
    if (row) this.#list.scrollTop += Math.min(0, row.top - view.top) || Math.max(0, row.bottom - view.bottom)
  }
}
