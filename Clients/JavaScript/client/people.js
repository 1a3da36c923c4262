/**
 * @typedef {import('../client').User} User
 * @typedef {{
 *   user_id: string, username?: string, name?: string | null, avatar?: string | null, deleted?: boolean
 * }} Told
 */

/** Who is who. Those of whom only the id is known are looked up, many at once. */
export class People {
  /** @type {Map<string, User>} */
  #users = new Map()
  /** @type {Set<string>} */
  #missing = new Set()

  /** @param {(ids: string[]) => Promise<Told[]>} lookUp at most 100 @param {() => void} changed */
  constructor(lookUp, changed) {
    this.lookUp = lookUp
    this.changed = changed
  }

  /**
   * Without a name until that is known.
   * @param {string} id @returns {User}
   */
  get(id) {
    const known = this.#users.get(id)
    if (known) return known
    const nobody = { id, username: '', name: '', avatar: null, deleted: false }
    this.#users.set(id, nobody)
    this.refresh(id)
    return nobody
  }

  /** @param {string} id */
  refresh(id) {
    if (this.#missing.size === 0) queueMicrotask(() => this.#find())
    this.#missing.add(id)
  }

  /** @param {Told} told @returns {User} */
  learn({ user_id: id, username, name, avatar = null, deleted = false }) {
    const known = this.#users.get(id)
    if (!username) return this.get(id)
    const user = { id, username, name: deleted ? 'Deleted account' : name || username, avatar, deleted }
    if (known && JSON.stringify(known) === JSON.stringify(user)) return known
    this.#missing.delete(id)
    this.#users.set(id, user)
    return user
  }

  /** Those who could not be looked up are asked for again: there is a connection now. */
  retry() {
    for (const { id, username } of this.#users.values()) if (!username) this.#missing.add(id)
    this.#find()
  }

  async #find() {
    const ids = [...this.#missing].slice(0, 100)
    if (ids.length === 0) return
    for (const id of ids) this.#missing.delete(id)
    try {
      for (const user of await this.lookUp(ids)) this.learn(user)
      this.changed()
    } catch {
      return // until there is a connection
    }
    await this.#find()
  }
}
