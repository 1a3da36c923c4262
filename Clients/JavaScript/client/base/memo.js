/**
 * Remembers what was made of the same things, so that what has not changed stays the same object. Forgotten together
 * with the first of them.
 * @template Value
 */
export class Memo {
  /** @type {WeakMap<object, { rest: unknown[], value: Value }>} */
  #known = new WeakMap()

  /** @param {object} first @param {unknown[]} rest @param {() => Value} make @returns {Value} */
  get(first, rest, make) {
    const known = this.#known.get(first)
    const isSame = known?.rest.length === rest.length && rest.every((each, index) => each === known.rest[index])
    if (known && isSame) return known.value
    const value = make()
    this.#known.set(first, { rest, value })
    return value
  }
}
