import { Live } from './live.js'

/** @typedef {import('../../client').Person & { readonly blocked: boolean }} Watched */

/** Finds, watches and blocks other users. */
export class Contacts {
  #core
  /** @type {Set<{ changed(): void }>} */
  #watched = new Set()

  /** @param {import('../core/core.js').Core} core */
  constructor(core) { this.#core = core }

  /** @param {string} name @param {{ limit?: number }} options */
  async find(name, { limit } = {}) {
    // One character is a whole name in Chinese, Japanese and Korean.
    if (name.trim().length < 2 && !/[\p{sc=Han}\p{sc=Hangul}\p{sc=Hira}\p{sc=Kana}]/u.test(name)) return []
    return this.#people(await this.#core.http.get('/users', { q: name, limit }))
  }

  /** @param {{ cursor?: string | null, limit?: number }} options */
  async list({ cursor, limit } = {}) {
    const page = await this.#core.http.get('/people', { cursor, limit })
    return { items: this.#people(page.users), cursor: page.next_cursor, incomplete: page.incomplete }
  }

  /** @param {string} id @param {(person: Watched) => void} listener */
  watch(id, listener) {
    const { people, state, views } = this.#core
    /** @type {Live<Watched>} */
    const person = new Live()
    person.snapshot = () => ({ ...views.person(id), blocked: state.blocked.has(id) })
    this.#watched.add(person)
    // Nodes announce a new profile only to those who share a conversation.
    people.refresh(id)
    const stop = person.subscribe(listener)
    return () => {
      stop()
      this.#watched.delete(person)
    }
  }

  changed() { this.#watched.forEach(person => person.changed()) }

  /** @param {string} id */
  async block(id) {
    await this.#core.http.put(`/blocks/${id}`, {})
    await this.#core.blocks.load()
  }

  /** @param {string} id */
  async unblock(id) {
    await this.#core.http.delete(`/blocks/${id}`)
    await this.#core.blocks.load()
  }

  async blocked() { return this.#people(await this.#core.blocks.load()) }

  /** @param {import('../core/people.js').Told[]} users */
  #people(users) { return users.map(user => this.#core.people.learn(user)) }
}
