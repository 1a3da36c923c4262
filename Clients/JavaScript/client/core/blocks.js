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

  /** @param {import('./refresh.js').Overview} [overview] which spares the request, but has only the users' ids */
  async load(overview) {
    const number = ++this.#asked
    /** @type {import('./people.js').Told[]} */
    const blocked = (await overview)?.blocked?.map(user_id => ({ user_id })) ?? await this.#core.http.get('/blocks')
    if (number > this.#answered) {
      this.#answered = number
      this.#core.tell([{ op: 'blocked', user_ids: blocked.map(user => user.user_id) }])
    }
    return blocked
  }
}
