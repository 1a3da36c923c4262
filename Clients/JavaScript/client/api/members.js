import { allOf } from '../core/rosters.js'
import { endOf } from '../state/views.js'

/** Who is in a conversation, and who is kept out of it or silenced. */
export class Members {
  #core
  #id

  /** @param {import('../core/core.js').Core} core @param {string} id */
  constructor(core, id) {
    this.#core = core
    this.#id = id
  }

  /** The first 100, or all once they were asked for. */
  get shown() {
    const conversation = this.#core.state.conversations.get(this.#id)
    const [members, count] = [conversation?.members ?? [], conversation?.member_count]
    const everybody = members.length < Number(count) && this.#core.rosters.everybody.get(this.#id)
    return this.#core.views.members(everybody || members)
  }

  async guests() {
    /** @type {{ users: import('../core/people.js').Told[] }} */
    const { users } = await this.#core.http.get(`/conversations/${this.#id}/guests`)
    return users.map(user => this.#core.people.learn(user))
  }

  /** @returns {Promise<import('../../client').Restriction[]>} */
  async restrictions() {
    const { people, state } = this.#core
    return (await allOf(this.#core, this.#id, 'restrictions')).map(({ banned, silenced_until: until, ...user }) =>
      ({ user: people.learn(user), banned, silencedUntil: until > state.now ? endOf(until) : null }))
  }

  /**
   * Resolves when the conversation shows the change.
   * @param {string} action @param {string[]} users @param {number} [until] seconds
   */
  async change(action, users, until) {
    await this.#core.http.post(`/conversations/${this.#id}/members`, { user_ids: users, action, until })
    // The change is made, and a frame will bring it if this fails.
    const { catalog, rosters } = this.#core
    await Promise.allSettled([catalog.fetch(this.#id), rosters.everybody.has(this.#id) && rosters.load(this.#id)])
  }
}
