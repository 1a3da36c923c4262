const STEP = 20
const LIMIT = 160

/**
 * Which messages of a conversation are in the page: a run that follows the view, so that ten thousand of them cost what
 * a hundred do. It is held by the ids at its ends, since what is loaded before them moves all others.
 */
export class MessageWindow {
  #first = null
  /** Null: up to the newest, whatever comes. */
  #last = null
  #size = 2 * STEP

  /** What to show now. Where new ones are too many, the end stays that the user looks at. */
  of(messages, atEnd = true) {
    const end = this.#last === null ? messages.length : indexOf(messages, this.#last, messages.length - 1) + 1
    const start = indexOf(messages, this.#first, end - this.#size)
    if (end - start <= LIMIT) return this.#hold(messages, start, end)
    return atEnd ? this.#hold(messages, end - LIMIT, end) : this.#hold(messages, start, start + LIMIT)
  }

  older(messages) {
    const { start, end } = this.of(messages, false)
    return this.#hold(messages, start - STEP, Math.min(end, Math.max(0, start - STEP) + LIMIT))
  }

  newer(messages) {
    const { start, end } = this.of(messages)
    return this.#hold(messages, Math.max(start, Math.min(messages.length, end + STEP) - LIMIT), end + STEP)
  }

  latest(messages) {
    return this.#hold(messages, messages.length - 2 * STEP, messages.length)
  }

  /** With one message in the middle. */
  around(messages, id) {
    const middle = indexOf(messages, id, messages.length)
    return this.#hold(messages, middle - STEP, middle + STEP)
  }

  #hold(messages, from, to) {
    const start = Math.max(0, from)
    const end = Math.min(messages.length, to)
    this.#first = messages[start]?.id ?? null
    this.#last = end < messages.length ? messages[end - 1].id : null
    this.#size = Math.max(STEP, end - start)
    return { start, end }
  }
}

function indexOf(messages, id, otherwise) {
  const index = id === null ? -1 : messages.findIndex(message => message.id === id)
  return index < 0 ? Math.max(0, otherwise) : index
}
