/** Keeps up with whom the user has blocked, on any of their devices. */
export class Blocks {
  #core
  #asked = 0
  #answered = 0

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * When the user blocks or unblocks somebody, their own profile comes again and does not say why. Nodes before version
   * 1.2 send only the direct conversation again.
   * @param {import('./wire').Frame} frame of the session
   */
  hear({ op, user, conversation }) {
    const isOwn = op === 'user' && user.user_id === this.#core.state.me
    const isDirect = op === 'conversation' && conversation.members && conversation.type === 'direct'
    if (isOwn || isDirect) this.load().catch(() => {})
  }

  async load() {
    const number = ++this.#asked
    /** @type {import('./people.js').Told[]} */
    const blocked = await this.#core.http.get('/blocks')
    if (number > this.#answered) {
      this.#answered = number
      this.#core.tell([{ op: 'blocked', user_ids: blocked.map(user => user.user_id) }])
    }
    return blocked
  }
}
