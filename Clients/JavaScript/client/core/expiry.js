/** Timers stand still while a device sleeps, so none runs for longer than this. */
const LOOK_EVERY = 10_000
/** It stands among the ids of conversations for the next status that ends. */
const STATUS = 'status'

/** Erases disappearing messages when their time has come, with or without a connection. */
export class Expiry {
  #core
  /** @type {Map<string, number>} when the next message of each conversation disappears, in seconds */
  #due = new Map()
  /** @type {Set<string>} */
  #changed = new Set()
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer = undefined

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
    core.people.expireAt = seconds => this.note(STATUS, seconds)
  }

  /**
   * This tab may hold other messages of the conversation now.
   * @param {string} id
   */
  watch(id) {
    if (this.#changed.size === 0) queueMicrotask(() => this.#inspect())
    this.#changed.add(id)
  }

  /**
   * Something of the conversation disappears at this time.
   * @param {string} id @param {number} seconds
   */
  note(id, seconds) {
    if (seconds >= (this.#due.get(id) ?? Infinity)) return
    this.#due.set(id, seconds)
    this.plan()
  }

  /** Also for when the clock or the device's sleep may have outdated the timer. */
  plan() {
    const { environment, state, isWanted } = this.#core
    environment.clearTimer(this.#timer)
    if (this.#due.size === 0 || !isWanted) return
    const next = [...this.#due.values()].reduce((a, b) => Math.min(a, b))
    const delay = Math.min(LOOK_EVERY, Math.max(0, Math.ceil((next - state.now) * 1_000)))
    this.#timer = environment.setTimer(() => this.#erase(), delay)
  }

  #inspect() {
    const { conversations, timelines } = this.#core.state
    for (const id of this.#changed) {
      const { last_message: last, silenced_until, muted_until, expiring } = conversations.get(id) ?? {}
      const times = [timelines.get(id)?.expiresAt, silenced_until, muted_until, last?.deleted ? null : last?.expires_at]
      for (const { at } of expiring ?? []) times.push(at)
      this.note(id, Math.min(...times.map(time => time ?? Infinity)))
    }
    this.#changed.clear()
  }

  #erase() {
    const { state, tabs } = this.#core
    const ids = [...this.#due].filter(([, seconds]) => seconds <= state.now).map(([id]) => id)
    for (const id of ids) this.#due.delete(id)
    if (ids.includes(STATUS)) this.#core.people.expire(state.now)
    const frames = ids.filter(id => id !== STATUS).map(id => ({ op: 'expired', conversation_id: id }))
    this.#core.apply(frames)
    if (tabs.isLeader && frames.length > 0) tabs.ask('keep', frames)
    this.plan()
  }
}
