import { changes } from './changes.js'
import { History } from './history.js'
import { logged } from './log.js'
import { lookAt } from './look.js'
import { readOverview } from './overview.js'

/**
 * Looks at the cluster twice a second while the page is seen, and not at all while it is hidden.
 * What it knows stands in its fields; `onchange` is called when they are new.
 */
export class Watch {
  static period = 500
  static maxChanges = 200

  history = new History()
  /** @type {import('./look.js').Look | null} */
  look = null
  /**
   * The newest first.
   * @type {import('./changes.js').Change[]}
   */
  changes = []
  /**
   * Since when there is no answer, and why.
   * @type {{ since: number, status: number, reason: string } | null}
   */
  trouble = null

  #isLooking = false
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer

  /** @param {import('./admin.js').Admin} admin @param {() => void} onchange */
  constructor(admin, onchange) {
    this.admin = admin
    this.onchange = onchange
  }

  start() {
    document.addEventListener('visibilitychange', () => this.lookNow())
    this.lookNow()
  }

  /** Begins a turn at once, and with it those that follow. */
  async lookNow() {
    clearTimeout(this.#timer)
    if (this.#isLooking || document.hidden) return
    this.#isLooking = true
    const began = performance.now()
    try {
      this.#take(lookAt(await readOverview(this.admin), this.look))
    } catch (error) {
      this.#lose(/** @type {import('./admin.js').Refusal} */ (error))
    }
    this.#isLooking = false
    // Without a token there is no use in asking again, and each time would be a line of the audit log.
    if (this.trouble?.status !== 401)
      this.#timer = setTimeout(() => this.lookNow(), Math.max(100, Watch.period - (performance.now() - began)))
    this.onchange()
  }

  /** @param {import('./look.js').Look} look */
  #take(look) {
    if (this.trouble && this.look)
      this.#tell([{ at: look.at, key: `${look.at}`, text: `${look.asked} answers again`, isGood: true }])
    // What a node knows while it starts is no news of the cluster.
    if (this.look && look.cluster.status === 'serving') this.#tell(changes(this.look, look))
    if (!this.look) this.#recall(look.at)
    this.history.add(look)
    this.look = look
    this.trouble = null
  }

  /**
   * What happened before the first look is in the node's log.
   * @param {number} until
   */
  async #recall(until) {
    const lines = await this.admin.getIfThere('/admin/log')
    this.changes = [...this.changes, ...logged(lines ?? [], until)]
  }

  /** @param {import('./admin.js').Refusal} error */
  #lose({ status = 0, message }) {
    const since = this.trouble?.since ?? Date.now() / 1000
    if (!this.trouble && this.look)
      this.#tell([{ at: since, key: `${since}`, text: `${this.look.asked} no longer answers`, isGood: false }])
    this.trouble = { since, status, reason: message }
  }

  /** @param {import('./changes.js').Change[]} news */
  #tell(news) {
    this.changes = [...news.reverse(), ...this.changes].slice(0, Watch.maxChanges)
  }
}
