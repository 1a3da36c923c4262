import { endOf } from './views.js'

/** Who is in a conversation, and who is kept out of it or silenced. */
export class Members {
  #core
  #id
  /** @type {import('./wire').MemberRecord[]} */
  #everybody = []

  /** @param {import('./core.js').Core} core @param {string} id */
  constructor(core, id) {
    this.#core = core
    this.#id = id
  }

  /** The first 100, or all once they were asked for, as long as there are as many. */
  get shown() {
    const conversation = this.#core.state.conversations.get(this.#id)
    const [members, count] = [conversation?.members ?? [], conversation?.member_count]
    const isCurrent = this.#everybody.length === count && members.length < count
    return this.#core.views.members(isCurrent ? this.#everybody : members)
  }

  async load() {
    this.#everybody = await this.#all('members')
    for (const member of this.#everybody) this.#core.people.learn(member)
  }

  /** @returns {Promise<import('../client').Restriction[]>} */
  async restrictions() {
    const { people, state } = this.#core
    return (await this.#all('restrictions')).map(({ banned, silenced_until: until, ...user }) =>
      ({ user: people.learn(user), banned, silencedUntil: until > state.now ? endOf(until) : null }))
  }

  /**
   * Resolves when the conversation shows the change.
   * @param {string} action @param {string[]} users @param {number} [until] seconds
   */
  async change(action, users, until) {
    await this.#core.http.post(`/conversations/${this.#id}/members`, { user_ids: users, action, until })
    // The change is made, and a frame will bring it if this fails.
    await this.#core.catalog.fetch(this.#id).catch(() => {})
  }

  /** @param {'members' | 'restrictions'} list @returns {Promise<any[]>} */
  async #all(list) {
    const all = []
    let after = null
    do {
      /** @type {Record<string, any>} */
      const page = await this.#core.http.get(`/conversations/${this.#id}/${list}`, { after, limit: 1_000 })
      all.push(...page[list])
      after = page.next_cursor
    } while (after)
    return all
  }
}
