/** `start=now` begins so many seconds ago. */
const NOW = 10
/** A message may arrive so many seconds after its `sent_at`. */
const LATE = 60

/**
 * Up to when this device has everything, in the cluster's seconds. Should the cluster have forgotten the device by the
 * next session, it begins there.
 */
export class Bookmark {
  /** @type {number | undefined} */
  #welcomedAt = undefined
  #isCaughtUp = false

  /** @param {'now' | 'all'} start what the application wants of a new device @param {number} [since] as stored */
  constructor(start, since) {
    this.wanted = start
    this.since = since
  }

  /** For the address of a session. */
  get start() {
    return this.since ?? this.wanted
  }

  /**
   * Give it the frames in the order of their arrival, and store `since` together with them.
   * @param {import('../base/wire').Frame} frame
   */
  receive({ op, time, incomplete, sent_at }) {
    if (op === 'welcome') {
      this.#welcomedAt = time
      this.#isCaughtUp = false
      if (time && this.wanted === 'now') this.since ??= time - NOW
    }
    if (op === 'caught_up') this.#isCaughtUp = !incomplete
    const complete = op === 'caught_up' ? this.#welcomedAt : sent_at
    if (this.#isCaughtUp && complete) this.since = Math.max(this.since ?? 0, complete - LATE)
  }

  /**
   * For a device that has had a session but no time from it: the newest message it knows of is one.
   * @param {import('../base/wire').ConversationRecord[]} stored
   */
  guess(stored) {
    if (this.since !== undefined || this.wanted !== 'now') return
    this.since = stored.reduce((since, { last_message: last }) => Math.max(since, (last?.sent_at ?? 0) - LATE), 0)
  }
}
