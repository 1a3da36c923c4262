const FRAME = 16

/**
 * State to bind to. Subclasses say in `snapshot` what it is, and call `changed` whenever that may be another.
 * @template {Record<string, any>} Snapshot
 */
export class Live {
  /** @type {Map<string, Set<Function>>} */
  #listeners = new Map()
  /** @type {Snapshot | null} */
  #current = null
  /** @type {Snapshot | null} */
  #told = null
  #toldAt = -Infinity
  #isStale = true
  #isTelling = false

  constructor() {
    bindMembers(this)
  }

  /** @returns {Snapshot} */
  snapshot() {
    throw new Error('subclasses say it')
  }

  /** The same object until something changes. */
  getSnapshot = () => {
    if (this.#isStale || !this.#current) {
      this.#isStale = false
      this.#current = reuse(this.#current, this.snapshot())
    }
    return this.#current
  }

  /**
   * Calls the listener at once, as Svelte wants it, and after each change.
   * @param {(snapshot: Snapshot) => void} listener
   */
  subscribe = listener => {
    const end = this.on('change', () => listener(this.getSnapshot()))
    listener(this.getSnapshot())
    return end
  }

  /**
   * Returns what ends it.
   * @param {string} event @param {(...values: any[]) => unknown} listener
   */
  on(event, listener) {
    const listeners = this.#listeners.get(event) ?? new Set()
    this.#listeners.set(event, listeners.add(listener))
    this.#told ??= this.getSnapshot()
    return () => { listeners.delete(listener) }
  }

  /** @param {string} event */
  hasListeners(event) { return Boolean(this.#listeners.get(event)?.size) }

  /**
   * Waits for listeners that return a promise. One that throws is a fault of the application, and told as any other.
   * @param {string} event @param {...any} values
   */
  async emit(event, ...values) {
    const results = [...(this.#listeners.get(event) ?? [])].map(async listener => listener(...values))
    for (const result of await Promise.allSettled(results)) {
      if (result.status === 'rejected') queueMicrotask(() => { throw result.reason })
    }
  }

  /** Told once per frame of the screen at most, and not at all where everything has stayed as it was. */
  changed() {
    this.#isStale = true
    if (this.#isTelling || !this.hasListeners('change')) return
    this.#isTelling = true
    const wait = this.#toldAt + FRAME - performance.now()
    if (wait > 0) setTimeout(this.#tell, wait)
    else queueMicrotask(this.#tell)
  }

  #tell = () => {
    this.#isTelling = false
    if (this.#told === this.getSnapshot()) return
    this.#told = this.getSnapshot()
    this.#toldAt = performance.now()
    this.emit('change')
  }
}

/**
 * Ties an object's methods and accessors to the object itself. Behind a `Proxy`, such as Vue's `ref()` makes, `this`
 * would be the proxy, which has no private fields.
 * @template {object} T @param {T} object
 */
export function bindMembers(object) {
  const prototype = Object.getPrototypeOf(object)
  for (let owner = prototype; owner !== Object.prototype; owner = Object.getPrototypeOf(owner)) {
    for (const [name, { get, set, value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      if (name === 'constructor' || Object.getOwnPropertyDescriptor(object, name)) continue
      const bound = typeof value === 'function'
        ? { value: value.bind(object), writable: true }
        : (get || set) && { get: get?.bind(object), set: set?.bind(object) }
      if (bound) Object.defineProperty(object, name, { ...bound, configurable: true })
    }
  }
  return object
}

/**
 * The new state made of what is still the same of the old.
 * @template {Record<string, any>} T @param {T | null} old @param {T} fresh
 */
function reuse(old, fresh) {
  if (!old) return fresh
  let isSame = true
  for (const key of /** @type {(keyof T)[]} */ (Object.keys(fresh))) {
    if (isAlike(old[key], fresh[key])) fresh[key] = old[key]
    else isSame = false
  }
  return isSame ? old : fresh
}

/** @param {any} a @param {any} b */
function isAlike(a, b) {
  if (!Array.isArray(a) || !Array.isArray(b)) return Object.is(a, b)
  if (a.length !== b.length) return false
  // Most changes are near the end of a chat.
  let index = a.length - 1
  while (index >= 0 && a[index] === b[index]) index--
  return index < 0
}
