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
