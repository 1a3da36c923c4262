/** @typedef {import('/client.js').Message} Message */

/** The most messages that can be selected. A note tells the user who tries to select more. */
export const MAX_PICKS = 100

/**
 * Whether a message can be selected. One that is not sent yet has no place in the order.
 * @param {Message | undefined} message @returns {message is Message}
 */
export const canPick = message => Boolean(message?.seq && !message.deleted)

/** The selected messages of one chat or thread. They stay selected when they are scrolled out of the page. */
export class Picks {
  /** @type {Map<number | null, Message>} The keys are the messages' `seq`. */
  #picked = new Map()
  /** The `seq` of the message that was chosen last, where a range begins. */
  #anchor = 0

  /** In the order of the chat, whatever the order of the clicks was. */
  get messages() { return [...this.#picked.values()].sort((one, other) => Number(one.seq) - Number(other.seq)) }

  get size() { return this.#picked.size }

  /** @param {Message} message */
  has(message) { return this.#picked.has(message.seq) }

  /**
   * Selects a message. Returns false if there is no room for it.
   * @param {Message} message
   */
  add(message) {
    if (!canPick(message)) return true
    if (!this.has(message) && this.size >= MAX_PICKS) return false
    this.#picked.set(message.seq, message)
    this.#anchor = Number(message.seq)
    return true
  }

  /**
   * Selects or deselects a message. Returns false if there is no room for it.
   * @param {Message} message
   */
  toggle(message) { return this.#picked.delete(message.seq) || this.add(message) }

  /**
   * Selects everything from the message that was chosen last up to this one. Returns false if not all of it fits.
   * @param {Message} message @param {readonly Message[]} loaded the chat's messages, in their order
   */
  extendTo(message, loaded) {
    if (!canPick(message)) return true
    const to = Number(message.seq)
    const from = this.#anchor || to
    const range = loaded.filter(({ seq }) => seq && Math.min(from, to) <= seq && seq <= Math.max(from, to))
    return (from <= to ? range : range.reverse()).every(each => this.add(each))
  }

  /**
   * Follows edits, and drops what is gone.
   * @param {(message: Message) => Message | null | undefined} lookUp gives null for a message that is gone, and
   *   undefined for one that is not loaded
   */
  refresh(lookUp) {
    for (const [seq, message] of this.#picked) {
      const found = lookUp(message)
      if (found === null) this.#picked.delete(seq)
      else if (found) this.#picked.set(seq, found)
    }
  }
}
