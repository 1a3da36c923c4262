/** The most changes that are remembered. A reader that is further behind has to look at everything. */
const MAX_CHANGES = 1_024

/**
 * Remembers which items of a list have changed lately, so that what is derived from the list can follow item by item.
 * @template Key
 */
export class Journal {
  #count = 0
  /** @type {Key[]} */
  #keys = []

  /** @param {Key} key of an item that was added, replaced or removed */
  note(key) {
    this.#count++
    if (this.#keys.push(key) > MAX_CHANGES) this.#keys.shift()
  }

  noteAll() {
    this.#count++
    this.#keys = []
  }

  /**
   * Returns a function that gives the keys noted since its last call, or null if any item may have changed.
   * @returns {() => Key[] | null}
   */
  reader() {
    let read = -Infinity
    return () => {
      const start = this.#keys.length - (this.#count - read)
      read = this.#count
      return start < 0 ? null : this.#keys.slice(start)
    }
  }
}
