/** If the device's clock jumps by more, the cluster's time is unknown. */
const MAX_JUMP = 2_000
const LOOK_EVERY = 1_000

/**
 * The device's clock, watched for jumps. One backwards means that it was set, and is made up for. One forwards may
 * also be sleep, so it counts until a node has told the time.
 */
export class Clock {
  #core
  /** @type {number | undefined} It is first read when it is needed, because React creates a client as it renders. */
  #drift
  /** @type {any} */
  #timer

  /** @param {import('../core/core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** Milliseconds since 1970. */
  date = () => this.#core.environment.date() - Math.min(0, this.#jump)

  get #jump() {
    const drift = this.#core.environment.drift()
    const jump = drift - (this.#drift ??= drift)
    return Math.abs(jump) > MAX_JUMP ? jump : 0
  }

  /** The difference to the cluster's time is known for the clock as it stands. */
  reset() {
    this.#drift = this.#core.environment.drift()
  }

  /** Tells all tabs of a jump, and asks a node for the time. */
  look() {
    const core = this.#core
    const jump = this.#jump
    if (!jump) return
    core.learn([{ op: 'clock', offset: core.state.clockOffset - Math.min(0, jump) }])
    core.tabs.ask('redial')
  }

  /** Runs until this tab leaves the others, and also has the connection watched while the page is visible. */
  watch() {
    const { environment, tabs } = this.#core
    environment.clearTimer(this.#timer)
    if (!tabs.isJoined) return
    this.#timer = environment.setTimer(() => this.watch(), LOOK_EVERY)
    // It is no reason for a program in Node to go on.
    this.#timer.unref?.()
    this.look()
    if (environment.isVisible()) tabs.ask('look')
  }
}
