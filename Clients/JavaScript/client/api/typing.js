import { inBackground } from '../base/environment.js'

/** While somebody types, others are told so often. Who does not for so long has stopped. */
const EVERY = 4_000

/** Tells others that the user is typing in a chat. */
export class Typing {
  #core
  #toldAt = -Infinity
  /** @type {any} */
  #ends = null

  /** @param {import('../core/core.js').Core} core @param {string} conversation */
  constructor(core, conversation) {
    this.#core = core
    this.conversation = conversation
  }

  keystroke() {
    const { environment } = this.#core
    environment.clearTimer(this.#ends)
    this.#ends = inBackground(environment.setTimer(() => this.stop(), EVERY))
    if (environment.now() < this.#toldAt + EVERY) return
    this.#toldAt = environment.now()
    this.#tell(true)
  }

  stop() {
    if (this.#toldAt === -Infinity) return
    this.sent()
    this.#tell(false)
  }

  /** The message itself says that one has stopped. */
  sent() {
    this.#core.environment.clearTimer(this.#ends)
    this.#toldAt = -Infinity
  }

  /** @param {boolean} on */
  #tell(on) {
    this.#core.tabs.ask('say', { op: 'typing', conversation_id: this.conversation, on })
  }
}
