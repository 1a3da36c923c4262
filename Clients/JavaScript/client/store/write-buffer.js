import { RoostError } from '../base/errors.js'
import { conversationOf, oldCopies } from './old-copies.js'

/**
 * @typedef {[table: string, key: string, value: any]} Write
 * @typedef {Pick<WriteBuffer, 'put' | 'flush' | 'get' | 'range' | 'evictedTo'>
 *   & { isCurrent: () => boolean }} UsersBuffer
 */

const RETRY_AFTER = 1_000
/** So many failed attempts to empty the store are reported to the caller. They go on all the same. */
const CLEAR_ATTEMPTS = 3

/**
 * Gathers what is to be written to the store, and writes all that came meanwhile at once. What fails is tried again
 * until it works. Nothing is acknowledged or sent meanwhile, so nothing is lost by a store that fails for a while.
 * In a store that is full, old copies make room.
 */
export class WriteBuffer {
  /** @type {Map<string, Write>} */
  #waiting = new Map()
  /** @type {Write[]} */
  #writing = []
  /** @type {Promise<void>} */
  #written = Promise.resolve()
  /** How many calls of `clear` are not done yet. */
  #clearing = 0
  /** @type {Set<object>} the calls that failed at their last attempt */
  #failing = new Set()
  /** Counts how often the store has changed hands. */
  #era = 0
  /** @type {import('../../client').RoostError | null} */
  error = null
  /**
   * The last key of each conversation whose messages have made room. Messages up to it are not stored again, because
   * work that began earlier could leave a gap with them. The next page of history removes the entry.
   * @type {Map<string, string>}
   */
  evictedTo = new Map()

  /**
   * @param {import('../../client').Store} store @param {import('../base/environment.js').Environment} environment
   * @param {() => void} errorChanged
   */
  constructor(store, environment, errorChanged = () => {}) {
    this.store = store
    this.environment = environment
    this.errorChanged = errorChanged
  }

  /** @param {string} table @param {string} key @param {any} value null removes it */
  put(table, key, value) {
    if (value && table === 'messages' && key <= (this.evictedTo.get(conversationOf(key)) ?? '')) return
    this.#waiting.set(`${table}/${key}`, [table, key, value])
  }

  /**
   * The same buffer for work that may outlast its user: it writes nothing after `clear` or `abandon`.
   * @returns {UsersBuffer}
   */
  forThisUser() {
    const era = this.#era
    return {
      isCurrent: () => era === this.#era,
      put: (table, key, value) => { if (era === this.#era) this.put(table, key, value) },
      evictedTo: this.evictedTo,
      flush: () => this.flush(),
      get: (table, key) => this.get(table, key),
      range: (table, from, to) => this.range(table, from, to),
    }
  }

  /** Drops what is not written yet: the store is somebody else's now. */
  abandon() {
    this.#era++
    this.evictedTo.clear()
    this.#waiting.clear()
    this.#writing = []
  }

  /** @returns {Promise<void>} */
  clear() {
    this.abandon()
    this.#clearing++
    return new Promise((resolve, reject) => {
      this.#written = this.#written.then(async () => {
        const clear = () => this.#withRoom(() => this.store.clear())
        await this.#insist(clear, failures => failures >= CLEAR_ATTEMPTS && reject(this.error))
        this.#clearing--
        resolve()
      })
    })
  }

  /** Resolves when all that was put before is safe. */
  flush() {
    const era = this.#era
    return (this.#written = this.#written.then(async () => {
      if (this.#waiting.size === 0 || era !== this.#era) return
      this.#writing = [...this.#waiting.values()]
      this.#waiting.clear()
      await this.#insist(() => this.#withRoom(async () => this.#writing.length > 0 && this.store.write(this.#writing)))
      this.#writing = []
    }))
  }

  /** @param {string} table @param {string} key */
  async get(table, key) {
    const [record] = await this.range(table, key, key)
    return record?.[1]
  }

  /**
   * Includes what is not written yet, so that a store that is full can still be read.
   * @param {string} table @param {string} from @param {string} to both included @returns {Promise<[string, any][]>}
   */
  async range(table, from, to) {
    const unwritten = () => [...this.#writing, ...this.#waiting.values()]
      .filter(([where, key]) => where === table && from <= key && key <= to)
    const [era, before] = [this.#era, unwritten()]
    const stored = this.#clearing ? [] : await this.#insist(() => this.store.read(table, from, to))
    if (era !== this.#era) return this.range(table, from, to)
    const records = new Map(stored)
    for (const [, key, value] of [...before, ...unwritten()]) records.set(key, value)
    return [...records].filter(([, value]) => value !== null).sort(([a], [b]) => (a < b ? -1 : 1))
  }

  /**
   * Each kind of store has its own error for being full. So a store counts as full if it can remove a record, and
   * `change` fails both before and after that. An error that does not sound like it is reported and retried first.
   * @param {() => Promise<unknown>} change
   */
  async #withRoom(change) {
    for (let isFull = false; ; isFull = true) {
      try {
        return await change()
      } catch (error) {
        if (!isFull && !this.error && !/quota|full|space/i.test(String(error))) throw error
        if (!isFull) await this.store.write([['messages', '', null]])
        else if (!(await this.#evict())) throw error
      }
    }
  }

  /** Removes some old copies, both stored and unwritten ones, and returns whether it has found any. */
  async #evict() {
    const era = this.#era
    const tables = ['messages', 'conversations', 'outbox']
    const stored = await Promise.all(tables.map(table => this.store.read(table, '', '~')))
    if (era !== this.#era) return true
    const records = stored.map(entries => new Map(entries))
    for (const [table, key, value] of [...this.#writing, ...this.#waiting.values()]) {
      if (value) records[tables.indexOf(table)]?.set(key, value)
    }
    const { table, keys } = oldCopies(records)
    const evicted = new Set(keys)
    const isKept = (/** @type {Write} */ [where, key]) => where !== table || !evicted.has(key)
    for (const key of keys) {
      this.#waiting.delete(`${table}/${key}`)
      if (table === 'messages') this.evictedTo.set(conversationOf(key), key)
    }
    // Until the records are removed, these entries hide them from readers.
    const removals = keys.map(key => /** @type {Write} */ ([table, key, null]))
    this.#writing = [...this.#writing.filter(isKept), ...removals]
    await this.store.write(removals).catch(async () => {
      // A store may need room to change several records at once. The oldest goes first, so a crash leaves no gap.
      for (const removal of removals) if (era === this.#era) await this.store.write([removal])
    })
    this.#writing = this.#writing.filter(isKept)
    return keys.length > 0
  }

  /**
   * @template T @param {() => Promise<T>} call @param {(failures: number) => unknown} [failed]
   * @returns {Promise<T>}
   */
  async #insist(call, failed) {
    for (let failures = 1; ; failures++) {
      try {
        const result = await call()
        this.#failing.delete(call)
        if (this.#failing.size === 0) this.#report(this.store.error ?? null)
        return result
      } catch (error) {
        this.#failing.add(call)
        const detail = `the store on this device has failed and is tried again: ${error}`
        this.#report(this.error ?? new RoostError('storage', detail, { retryable: true }))
        failed?.(failures)
        await this.environment.pause(RETRY_AFTER)
      }
    }
  }

  /** @param {import('../../client').RoostError | null} error */
  #report(error) {
    if (error === this.error) return
    if (error) console.error('Roost:', error.message)
    this.error = error
    this.errorChanged()
  }
}
