/** A storage like AsyncStorage. When `writesLeft` is used up, nothing more is written, as after a crash. */
export class FakeStorage {
  writesLeft = Infinity

  constructor(entries = []) { this.items = new Map(entries) }

  async getAllKeys() { return [...this.items.keys()].reverse() }
  async getItem(key) { return this.items.get(key) ?? null }
  async setItem(key, value) { this.#write().set(key, value) }
  async removeItem(key) { this.#write().delete(key) }

  #write() {
    if (this.writesLeft-- <= 0) throw new Error('the storage has failed')
    return this.items
  }
}

/** A storage that holds so many bytes. The default is that of AsyncStorage on Android. */
export class LimitedStorage extends FakeStorage {
  used = 0

  constructor(limit = 6 * 1_024 * 1_024) {
    super()
    this.limit = limit
  }

  async setItem(key, value) {
    const used = this.used - this.#size(key) + Buffer.byteLength(key + value)
    if (used > this.limit) throw new Error('database or disk is full (code 13 SQLITE_FULL)')
    this.used = used
    await super.setItem(key, value)
  }

  async removeItem(key) {
    this.used -= this.#size(key)
    await super.removeItem(key)
  }

  #size(key) { return this.items.has(key) ? Buffer.byteLength(key + this.items.get(key)) : 0 }
}
