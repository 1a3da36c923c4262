import { onDemand } from '../base/environment.js'
import { RoostError } from '../base/errors.js'

/** Loads the code for calls when the first one is made or rings. */
export class Calling {
  #core
  /** @type {import('../calls/calls.js').Calls | undefined} */
  #calls

  /** @param {import('../core/core.js').Core} core */
  constructor(core) {
    this.#core = core
    core.listeners.add(frame => {
      if (this.#calls) this.#calls.hear(frame)
      // If the code cannot be loaded, the user misses the call and finds it in the history.
      else if (frame.op === 'call') this.load().then(calls => calls.hear(frame), () => {})
    })
  }

  get call() { return this.#calls?.view() ?? null }

  async load() {
    const { Calls } = await onDemand.calls()
    return this.#calls ??= new Calls(this.#core, RoostError)
  }
}
