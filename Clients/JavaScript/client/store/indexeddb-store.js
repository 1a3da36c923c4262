import { hasBlob, withBlobs, withoutBlobs } from './blob-records.js'
import { RoostError } from '../base/errors.js'
import { memoryStore } from './memory-store.js'

/** Attempts at a transaction, each with a new connection, before the caller hears of the failure. */
const ATTEMPTS = 3
/** Safari sometimes never answers a request to open a database. */
const OPEN_WITHIN = 5_000
/** Chromium counts removed records against the quota for about 15 s. A write waits at most this long for their room. */
const FREED_WITHIN = 30_000
/** Chromium closes an unused database after 2 s, which helps it to free that room. */
const ASK_AGAIN_AFTER = 3_000

/**
 * In the browser. All tables share one object store, their names begin the keys: a new table is no new version of the
 * database. Browsers break connections, Safari those of tabs in the background: then the database is opened again.
 * Only where the browser forbids storage altogether is it memory, and `error` says so.
 * @returns {import('../../client').Store}
 */
export function indexedDBStore(name = 'roost') {
  /** @type {Promise<IDBDatabase> | null} */
  let opening = null
  let wasOpen = false
  /** When the last write ended that only removed records. */
  let removedAt = -Infinity
  /** @type {import('../../client').Store | null} */
  let memory = null
  /** @type {RoostError | null} */
  let denial = null
  /** @type {Map<string, unknown>} by key, the last change that is being written: a repeated one must not undo it */
  const latest = new Map()
  const unfinishedClear = note(`${name}/clear`)

  /** @returns {Promise<IDBDatabase>} */
  const open = () => new Promise((resolve, reject) => {
    const request = indexedDB.open(name, 1)
    const timer = setTimeout(() => reject(new Error('the database does not open')), OPEN_WITHIN)
    request.onupgradeneeded = () => request.result.createObjectStore('records')
    request.onerror = () => reject(request.error)
    request.onsuccess = () => {
      const database = request.result
      clearTimeout(timer)
      wasOpen = true
      // Somebody wants to delete it: the application, or the browser.
      database.onversionchange = () => database.close()
      resolve(database)
    }
  })

  /** @template T @param {IDBTransactionMode} mode @param {(records: IDBObjectStore) => T} work @returns {Promise<T>} */
  async function transaction(mode, work) {
    for (let attempt = 1; ; attempt++) {
      const connection = (opening ??= open())
      try {
        return await complete((await connection).transaction('records', mode), work)
      } catch (error) {
        if (opening === connection) opening = null
        connection.then(database => database.close(), () => {})
        const isFull = /** @type {Error | null} */ (error)?.name === 'QuotaExceededError'
        if (isFull && performance.now() < removedAt + FREED_WITHIN) {
          await new Promise(resolve => setTimeout(resolve, ASK_AGAIN_AFTER))
        } else if (attempt >= ATTEMPTS) {
          throw error
        }
      }
    }
  }

  /** @template T @param {() => Promise<T>} work @param {(store: import('../../client').Store) => Promise<T>} instead */
  async function use(work, instead) {
    if (memory) return instead(memory)
    try {
      if (unfinishedClear.isSet()) {
        await transaction('readwrite', records => unfinishedClear.isSet() && records.clear())
        unfinishedClear.set(false)
      }
      return await work()
    } catch (error) {
      if (wasOpen || /** @type {Error | null} */ (error)?.name !== 'SecurityError') throw error
      denial ??= new RoostError('storage_denied', 'the browser forbids storage here: a reload forgets everything')
      return instead(memory ??= memoryStore())
    }
  }

  /** @param {[table: string, key: string, value: any][]} changes */
  async function write(changes) {
    const byKey = new Map(changes.map(([table, key, value]) => [`${table}/${key}`, value]))
    // Blobs go first. If Safari refuses one while an earlier request is under way, the transaction never ends.
    const keys = [...new Set([...[...byKey.keys()].filter(key => hasBlob(byKey.get(key))), ...byKey.keys()])]
    const values = keys.map(key => byKey.get(key))
    /** @param {unknown[]} stored */
    const put = stored => transaction('readwrite', records => keys.forEach((key, index) => {
      if (latest.get(key) !== changes) return
      if (stored[index] === null) records.delete(key)
      else records.put(stored[index], key)
    }))
    for (const key of keys) latest.set(key, changes)
    try {
      await put(values)
      if (changes.every(([, key, value]) => key && value === null)) removedAt = performance.now()
    } catch (error) {
      if (!/Blob/.test(String(error))) throw error
      await put(await Promise.all(values.map(withoutBlobs)))
    } finally {
      for (const key of keys) if (latest.get(key) === changes) latest.delete(key)
    }
  }

  return {
    name,

    get error() { return denial },

    read: (table, from, to) => use(async () => {
      const range = IDBKeyRange.bound(`${table}/${from}`, `${table}/${to}`)
      const [keys, values] = await transaction('readonly', records =>
        [records.getAllKeys(range), records.getAll(range)])
      return keys.result.map((key, index) => [String(key).slice(table.length + 1), withBlobs(values.result[index])])
    }, store => store.read(table, from, to)),

    write: changes => use(() => write(changes), store => store.write(changes)),

    clear() {
      latest.clear()
      // If the page is closed before this works, the next visitor finishes it before reading anything.
      const isNoted = unfinishedClear.set(true)
      return use(async () => {
        if (!isNoted) await transaction('readwrite', records => records.clear())
      }, store => store.clear())
    },
  }
}

/**
 * All of the work or nothing.
 * @template T @param {IDBTransaction} transaction @param {(records: IDBObjectStore) => T} work @returns {Promise<T>}
 */
function complete(transaction, work) {
  return new Promise((resolve, reject) => {
    transaction.onabort = () => reject(transaction.error ?? new Error('the transaction was aborted'))
    try {
      const result = work(transaction.objectStore('records'))
      transaction.oncomplete = () => resolve(result)
    } catch (error) {
      reject(error)
      transaction.abort()
    }
  })
}

/**
 * A flag that is kept outside the database. `set` says whether that worked.
 * @param {string} key
 */
function note(key) {
  /** @param {() => boolean} access */
  const guarded = access => {
    try {
      return access()
    } catch {
      return false
    }
  }
  return {
    isSet: () => guarded(() => localStorage.getItem(key) !== null),
    set: (/** @type {boolean} */ isSet) => guarded(() => {
      if (isSet) localStorage.setItem(key, '1')
      else localStorage.removeItem(key)
      return true
    }),
  }
}
