/** @typedef {import('../base/wire').Frame} Frame */

/**
 * Finds the operations that errors without an `id` answer. A node refuses what it can't read at once, while it takes
 * its time to accept the rest, so the order of the answers says nothing: the refused ones are those that are left over.
 */
export class Suspects {
  /** @type {Set<string>} under way when such an error came, and not answered since */
  #ids = new Set()
  /** @type {Frame[]} */
  #errors = []
  #notBefore = 0

  /** @param {Frame} error @param {string[]} underWay @param {number} notBefore when to blame them at the earliest */
  add(error, underWay, notBefore) {
    for (const id of underWay) this.#ids.add(id)
    if (this.#errors.length < this.#ids.size) this.#errors.push(error)
    this.#notBefore = Math.max(this.#notBefore, notBefore)
  }

  /** @param {string} id */
  answered(id) {
    this.#ids.delete(id)
    if (this.#ids.size === 0) this.#errors = []
  }

  /** When `errors` has some, unless an answer comes first. */
  get dueAt() {
    return this.#ids.size > 0 && this.#ids.size <= this.#errors.length ? this.#notBefore : Infinity
  }

  /** @param {number} now @returns {Frame[]} those whose operation is known by now, with its id */
  errors(now) {
    return now < this.dueAt ? [] : [...this.#ids].map((id, index) => ({ ...this.#errors[index], id }))
  }
}
