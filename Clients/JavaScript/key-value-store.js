// A store must write several records all or nothing, and a key-value storage promises that only for one key. So the
// changes first go into a journal, and one key commits it. After a crash, a committed journal is applied again.
// Removing a single record needs no room, so that the client can make room in a storage that is full.

/**
 * @typedef {import('./key-value-store').KeyValueStorage} KeyValueStorage
 * @typedef {[key: string, json: string | null]} Change
 */

/** This key holds the number of the journal's parts, or `CLEARING`. */
const COMMIT = 'commit'
const CLEARING = 'clearing'
const JOURNAL = 'journal/'
/** A part of the journal ends after this many characters, because storages limit the size of a value. */
const PART_LENGTH = 100_000
const MAX_CONCURRENT_CALLS = 50

/** @param {KeyValueStorage} storage @returns {import('./client').Store} */
export function keyValueStore(storage, name = 'roost') {
  for (const method of /** @type {const} */ (['getItem', 'setItem', 'removeItem', 'getAllKeys'])) {
    if (typeof storage?.[method] !== 'function') throw new TypeError(`keyValueStore needs a storage with ${method}()`)
  }
  return new KeyValueStore(storage, `${encodeURIComponent(name)}:`)
}

class KeyValueStore {
  #storage
  #prefix
  #isLoaded = false
  /** @type {Set<string>} All of this store's keys, without the prefix. */
  #keys = new Set()
  /** @type {Map<string, string | null>} These changes are committed, but may not have been applied. */
  #committed = new Map()
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve()

  /** @param {KeyValueStorage} storage @param {string} prefix */
  constructor(storage, prefix) {
    this.#storage = storage
    this.#prefix = prefix
    // Behind a `Proxy`, `this` would be the proxy, which has no private fields.
    this.read = this.read.bind(this)
    this.write = this.write.bind(this)
    this.clear = this.clear.bind(this)
  }

  /** @param {string} table @param {string} from @param {string} to @returns {Promise<[string, any][]>} */
  read(table, from, to) {
    return this.#inTurn(async () => {
      const [start, first, last] = ['', from, to].map(key => recordKey(table, key))
      const candidates = from === to ? [first] : [...this.#keys, ...this.#committed.keys()]
      const keys = [...new Set(candidates.filter(key => first <= key && key <= last))].sort()
      const texts = await inBatches(keys, async key =>
        (this.#committed.has(key) ? this.#committed.get(key) : this.#get(key)))
      return texts.flatMap((text, index) => (text ? [[keys[index].slice(start.length), JSON.parse(text)]] : []))
    })
  }

  /** @param {[table: string, key: string, value: any][]} records */
  async write(records) {
    const changes = new Map(records.map(([table, key, value]) =>
      [recordKey(table, key), value == null ? null : JSON.stringify(value)]))
    await this.#inTurn(async () => {
      const [[key, text] = []] = changes
      if (changes.size === 1 && key && text === null) return this.#removeRecord(key)
      await this.#applyJournal()
      if (changes.size <= 1) return this.#setAll([...changes])
      const parts = journalParts([...changes])
      await this.#setAll(parts.map((part, index) => [JOURNAL + index, JSON.stringify(part)]))
      await this.#set(COMMIT, String(parts.length))
      this.#committed = changes
      await this.#applyJournal()
    })
  }

  clear() {
    return this.#inTurn(async () => {
      await this.#set(COMMIT, CLEARING)
      await this.#finishClearing()
    })
  }

  /** @template T @param {() => Promise<T>} work @returns {Promise<T>} */
  #inTurn(work) {
    const result = this.#queue.then(async () => {
      if (!this.#isLoaded) await this.#load()
      return work()
    })
    // After a failure, only the storage knows what was written.
    this.#queue = result.catch(() => { this.#isLoaded = false })
    return result
  }

  /** Leaves a committed journal to the next write, so that a full storage can still be read and cleared. */
  async #load() {
    const keys = (await this.#storage.getAllKeys()).filter(key => key.startsWith(this.#prefix))
    this.#keys = new Set(keys.map(key => key.slice(this.#prefix.length)))
    const commit = await this.#get(COMMIT)
    if (commit === CLEARING) await this.#finishClearing()
    const partKeys = Array.from({ length: Number(commit) || 0 }, (_, index) => JOURNAL + index)
    const parts = await inBatches(partKeys, key => this.#get(key))
    this.#committed = new Map(parts.flatMap(part => JSON.parse(part ?? '[]')))
    if (!commit) await this.#removeWhere(key => key.startsWith(JOURNAL))
    this.#isLoaded = true
  }

  /**
   * Removes a record even if a committed journal does not fit into the storage.
   * @param {string} key
   */
  async #removeRecord(key) {
    for (let index = 0; this.#committed.get(key) && this.#keys.has(JOURNAL + index); index++) {
      const part = new Map(JSON.parse(await this.#get(JOURNAL + index) ?? '[]'))
      if (!part.has(key)) continue
      await this.#set(JOURNAL + index, JSON.stringify([...part.set(key, null)]))
      this.#committed.set(key, null)
    }
    this.#keys.delete(key)
    await this.#storage.removeItem(this.#prefix + key)
    // The next write tries the journal again, and reports the failure.
    await this.#applyJournal().catch(() => { this.#isLoaded = false })
  }

  async #applyJournal() {
    if (!this.#keys.has(COMMIT)) return
    await this.#setAll([...this.#committed])
    await this.#set(COMMIT, null)
    this.#committed.clear()
    for (let index = 0; this.#keys.has(JOURNAL + index); index++) await this.#set(JOURNAL + index, null)
  }

  async #finishClearing() {
    this.#committed.clear()
    await this.#removeWhere(key => key !== COMMIT)
    await this.#set(COMMIT, null)
  }

  /** @param {(key: string) => boolean} matches */
  #removeWhere(matches) {
    return this.#setAll([...this.#keys].filter(matches).map(key => [key, null]))
  }

  /** @param {Change[]} changes */
  async #setAll(changes) {
    await inBatches(changes, ([key, text]) => this.#set(key, text))
  }

  /** @param {string} key @param {string | null} text Null removes the key. */
  async #set(key, text) {
    if (text !== null) {
      await this.#storage.setItem(this.#prefix + key, text)
      this.#keys.add(key)
    } else if (this.#keys.delete(key)) {
      await this.#storage.removeItem(this.#prefix + key)
    }
  }

  /** @param {string} key */
  async #get(key) {
    return this.#keys.has(key) ? this.#storage.getItem(this.#prefix + key) : null
  }
}

/** @param {string} table @param {string} key */
const recordKey = (table, key) => `records/${table}/${key}`

/** @param {Change[]} changes @returns {Change[][]} */
function journalParts(changes) {
  /** @type {Change[][]} */
  const parts = []
  let length = Infinity
  for (const [key, text] of changes) {
    if (length >= PART_LENGTH) {
      parts.push([])
      length = 0
    }
    parts[parts.length - 1].push([key, text])
    length += key.length + (text?.length ?? 0)
  }
  return parts
}

/**
 * Rejects only when all started calls have ended, so that none of them can overwrite a later write.
 * @template Item, Result @param {Item[]} items @param {(item: Item) => Promise<Result>} call
 * @returns {Promise<Result[]>}
 */
async function inBatches(items, call) {
  const results = []
  for (let start = 0; start < items.length; start += MAX_CONCURRENT_CALLS) {
    const calls = items.slice(start, start + MAX_CONCURRENT_CALLS).map(call)
    await Promise.allSettled(calls)
    results.push(...await Promise.all(calls))
  }
  return results
}
