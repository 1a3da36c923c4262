import { repeater } from '../base/repeater.js'

/**
 * Whether a node has sent the user's own profile, as it does after each change of their account.
 * @param {import('../base/wire').Frame} frame @param {string} me
 */
export const isOwnProfile = ({ op, user, isAnswer }, me) => op === 'user' && !isAnswer && user.user_id === me

/** Keeps up with whom the user has blocked, on any of their devices. */
export class Blocks {
  #core
  #asked = 0
  #answered = 0
  #retry

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
    this.#retry = repeater(core, () => this.load())
  }

  /**
   * When the user blocks or unblocks somebody, their own profile comes again and does not say why.
   * @param {import('../base/wire').Frame} frame of the session
   */
  hear(frame) {
    if (isOwnProfile(frame, this.#core.state.me)) this.load().catch(this.#retry)
  }

  async load() {
    const number = ++this.#asked
    /** @type {import('./people.js').Told[]} */
    const blocked = await this.#core.http.get('/blocks')
    this.#keep(blocked.map(user => user.user_id), number)
    return blocked
  }

  /** @param {Promise<import('./overview.js').Overview>} [overview] which spares the request if it has the blocks */
  async update(overview) {
    const number = ++this.#asked
    const blocked = overview && (await overview).blocked
    if (blocked) this.#keep(blocked, number)
    else await this.load()
  }

  /** @param {string[]} user_ids @param {number} number that of their request, which a later one may overtake */
  #keep(user_ids, number) {
    if (number <= this.#answered) return
    this.#answered = number
    this.#core.tell([{ op: 'blocked', user_ids }])
  }
}
