/**
 * @typedef {import('./leader.js').Leader} Leader
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {{
 *   lead: () => Leader, onFrames: (frames: Frame[]) => void, onNewLeader: () => void,
 *   onEvicted: (reason?: import('../../client').AccountEnd) => void
 * }} Tab
 */

/** A leader that says nothing for so long is taken for suspended. */
const PATIENCE = 5_000
/** A leader with such a status does not connect by itself. */
const STOPPED = ['idle', 'signedOut', 'replaced']

/**
 * The tabs of a browser are one device, and a device has one connection. So one tab leads, by a lock that the browser
 * passes on when the tab is closed, and the others ask it. Elsewhere there is one tab only, which leads.
 */
export class Tabs {
  /** @type {Leader | null} */
  #leader = null
  /** @type {BroadcastChannel | null} */
  #channel = null
  /** Gives the lock back, or does not wait for it any more. */
  #leave = () => {}
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #patience = undefined
  #takeOver = () => {}
  /** This tab wants a connection, and has not heard yet whether the leader has one. */
  #isEager = false

  /**
   * @param {string | undefined} name of the store that the tabs have in common
   * @param {import('../base/environment.js').Environment} environment
   */
  constructor(name, environment) {
    this.name = name ?? ''
    this.locks = name && environment.locks
    this.environment = environment
  }

  get isJoined() {
    return this.#leader !== null || this.#channel !== null
  }

  get isLeader() {
    return this.#leader !== null
  }

  /** @param {Tab} tab */
  join(tab) {
    if (!this.locks) return void this.#lead(tab)
    this.#channel = new this.environment.BroadcastChannel(this.name)
    this.#channel.onmessage = ({ data }) => this.#hear(data, tab)
    this.#takeOver = () => {
      this.#leave()
      this.#waitForLock(tab, { steal: true })
    }
    this.#waitForLock(tab)
    this.wake()
  }

  /** Sees to it that there is a connection. A leader that has stopped may have no token, so this tab takes over. */
  wake() {
    this.#isEager = !this.#leader
    return this.ask(this.#leader ? 'start' : 'greet')
  }

  /**
   * Signs the other tabs out. Resolves when none of them leads any more; this one has to leave as well.
   * @param {import('../../client').AccountEnd} [reason]
   */
  async evict(reason) {
    if (!this.locks) return
    const { BroadcastChannel, setTimer, clearTimer } = this.environment
    const channel = this.#channel ?? new BroadcastChannel(this.name)
    channel.postMessage({ isEvicted: true, reason })
    if (channel !== this.#channel) channel.close()
    const late = new AbortController()
    const timer = setTimer(() => late.abort(), PATIENCE)
    const { locks, name } = this
    await locks.request(name, { signal: late.signal }, () => {})
      .catch(() => locks.request(name, { steal: true }, () => {}))
    clearTimer(timer)
  }

  leave() {
    this.#leader?.retire()
    this.#leader = null
    this.#leave()
    this.#isAnswered()
    this.#channel?.close()
    this.#channel = null
  }

  /**
   * Calls a method of the leader, wherever that is.
   * @template {keyof Leader} Method @param {Method} method
   * @param {Leader[Method] extends (...values: infer Values) => any ? Values : never} values
   */
  ask(method, ...values) {
    const leader = /** @type {any} */ (this.#leader)
    if (leader) return leader[method](...values)
    // A closed tab hears no answer, so it would take over.
    if (!this.#channel) return
    this.#channel.postMessage({ ask: method, values })
    // Browsers suspend tabs in the background, and with them their locks.
    this.#patience ??= this.environment.setTimer(() => this.#takeOver(), PATIENCE)
  }

  /**
   * Tells the other tabs.
   * @param {Frame[]} frames
   */
  publish(frames) {
    this.#channel?.postMessage({ frames })
  }

  /** @param {Tab} tab */
  #lead(tab) {
    this.#isAnswered()
    this.#isEager = false
    this.#leader = tab.lead()
    this.#leader.start()
    return this.#leader
  }

  /** @param {Tab} tab @param {import('../lease.js').LockOptions} [options] */
  #waitForLock(tab, options) {
    const giveUp = new AbortController()
    this.#leave = () => giveUp.abort()
    /** @type {Leader | null} */
    let leader = null
    const locks = /** @type {import('../lease.js').Locks} */ (this.locks)
    const held = locks.request(this.name, options ?? { signal: giveUp.signal }, () => {
      if (giveUp.signal.aborted) return null // closed while the lock was being granted
      leader = this.#lead(tab)
      this.#channel?.postMessage({ isLeader: true, isNewLeader: true })
      return new Promise(resolve => { this.#leave = () => resolve(null) })
    })
    held.catch(() => {
      if (!leader || leader !== this.#leader) return // it was not waited for
      // Another tab has taken over while this one was suspended.
      leader.retire()
      this.#leader = null
      this.#waitForLock(tab)
      this.ask('greet')
    })
  }

  #isAnswered() {
    this.environment.clearTimer(this.#patience)
    this.#patience = undefined
  }

  /** @param {any} said by another tab @param {Tab} tab */
  #hear({ frames, ask, values, isNewLeader, isLeader, isEvicted, reason }, tab) {
    if (isEvicted) return tab.onEvicted(reason)
    if (isLeader) this.#isAnswered()
    if (isNewLeader) tab.onNewLeader()
    if (frames) this.#hearFrames(frames, tab)
    if (!ask || !this.#leader) return
    this.#channel?.postMessage({ isLeader: true })
    this.ask(ask, ...values)
  }

  /** @param {Frame[]} frames @param {Tab} tab */
  #hearFrames(frames, tab) {
    const status = frames.find(({ op }) => op === 'status')?.status
    const isSignOut = frames[0]?.op === 'cleared'
    const isNeeded = this.#isEager && !isSignOut && STOPPED.includes(status)
    if (status) this.#isEager = false
    if (isNeeded) return this.#takeOver()
    if (isSignOut) this.#leader?.stop()
    tab.onFrames(frames)
    // One that has just woken up does not know yet that it does not lead any more.
    if (status && !isSignOut) this.#leader?.greet()
  }
}
