/** The longest time that the view waits for a message, which may be refused before it is ever drawn. */
const PATIENCE_MS = 5000

/** @param {import('/client.js').Chat} chat */
const lastOwnId = ({ messages }) => messages.filter(({ mine }) => mine).at(-1)?.id

/**
 * The composer shrinks as soon as the user sends, but a message with a photo is drawn some frames later. This keeps the
 * height of the view until then, so that the messages move only once.
 */
export class HeldHeight {
  #view
  /** @type {number | undefined} It runs while the height is held. */
  #timer
  /** @type {string | undefined} The id of the user's last message before the one that is being sent. */
  #formerId

  /** @param {HTMLElement} view */
  constructor(view) { this.#view = view }

  /** @param {import('/client.js').Chat} chat */
  hold(chat) {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.release(), PATIENCE_MS)
    this.#formerId = lastOwnId(chat)
    this.#view.style.maxBlockSize = `${this.#view.getBoundingClientRect().height}px`
  }

  /**
   * Call it when the chat has been drawn.
   * @param {import('/client.js').Chat} chat
   */
  releaseIfSent(chat) {
    if (this.#timer && lastOwnId(chat) !== this.#formerId) this.release()
  }

  release() {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#view.style.maxBlockSize = ''
  }
}
