import { keep, onDevice } from '../../base/storage.js'
import { forgetPictures, pictureDatabase, PICTURES_OWNER } from '../forget-account.js'
import { accessOf } from '../gone.js'
import { isAmong, isLapsed, isShownBy, overLimit } from './picture-rules.js'

/** @typedef {import('./picture-rules.js').Entry} Entry */

/** The pause between two conversations' checks leaves the user's rate limit to what the user does. */
const CHECK_PAUSE_MS = 200
/** A longer delay would overflow the timer, which would then fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1

/**
 * Keeps one user's pictures in the browser's database, and removes each when its message goes. The table `entries`
 * describes the pictures and `blobs` has their bytes, both by the file's id. All tabs share the database.
 */
export class PictureStore {
  #client
  #onRemoved
  /** The last of this tab's changes of the database, which run one after the other. */
  #lastChange = Promise.resolve()
  /** @type {Set<Entry>} The pictures that are being downloaded, and whose messages are still there. */
  #awaited = new Set()
  /** @type {Map<string, string>} The user's access to each conversation that has pictures here, as last seen. */
  #access = new Map()
  #expiryTimer = 0
  /** Counts the checks of all pictures, so that a new one ends the one before. */
  #checks = 0
  #isClosed = false
  /** @type {(() => void)[]} */
  #stops

  /** @param {import('/client.js').Roost} client @param {(id: string) => void} onRemoved */
  constructor(client, onRemoved) {
    this.#client = client
    this.#onRemoved = onRemoved
    this.owner = client.me?.id ?? ''
    // A page with its own sign-in does not say when somebody else takes over the browser.
    if (onDevice.getItem(PICTURES_OWNER) !== this.owner) forgetPictures()
    keep(PICTURES_OWNER, this.owner)
    this.#stops = [
      client.on('gone', gone => this.#remove(entry => isAmong(entry, gone))),
      client.on('edited', ({ conversationId, seq }) => this.#check(conversationId, seq)),
      client.on('status', status => status === 'online' && this.#checkAll()),
      client.conversations().on('change', () => this.#checkChangedAccess()),
    ]
    this.#removeLapsed()
    if (client.status === 'online') this.#checkAll()
  }

  /** Ends all work. Downloads that are under way are not stored. */
  close() {
    this.#isClosed = true
    clearTimeout(this.#expiryTimer)
    for (const stop of this.#stops) stop()
  }

  /** @param {string} id @returns {Promise<Blob | undefined>} */
  async get(id) {
    const [found] = await pictureDatabase.read('blobs', id, id).catch(() => [])
    return found?.[1].blob
  }

  /**
   * Notes that a picture was shown just now.
   * @param {string} id
   */
  touch(id) {
    return this.#change(async () => {
      const [found] = await pictureDatabase.read('entries', id, id)
      if (found) await this.#write([['entries', id, { ...found[1], usedAt: this.#client.now() }]])
    })
  }

  /**
   * Stores a picture once it has arrived, unless its message has gone meanwhile.
   * @param {string} id @param {Entry['source']} source @param {Promise<Blob | undefined>} download
   */
  async add(id, source, download) {
    const entry = { id, source, size: 0, usedAt: this.#client.now() }
    this.#awaited.add(entry)
    const blob = await download.catch(() => undefined)
    await this.#change(async () => {
      if (!blob || !this.#awaited.has(entry)) return
      entry.size = blob.size
      const entries = [...(await this.#entries()).filter(other => other.id !== id), entry]
      // Making room comes first, so that it also happens when the disk is too full for the new picture.
      await this.#delete(overLimit(entries))
      await this.#write([['entries', id, entry], ['blobs', id, { blob }]])
      this.#watch(entries)
    })
    this.#awaited.delete(entry)
  }

  /** Errors are ignored: a picture that was not stored is downloaded again, and the next check repeats a removal. */
  #change(/** @type {() => Promise<void>} */ work) {
    this.#lastChange = this.#lastChange.then(work).catch(() => {})
    return this.#lastChange
  }

  /**
   * Another tab may have signed out, or signed in somebody else.
   * @param {[string, string, unknown][]} changes
   */
  async #write(changes) {
    if (!this.#isClosed && onDevice.getItem(PICTURES_OWNER) === this.owner) await pictureDatabase.write(changes)
  }

  /** @returns {Promise<Entry[]>} */
  async #entries() {
    return (await pictureDatabase.read('entries', '', '~').catch(() => [])).map(([, entry]) => entry)
  }

  /** @param {Entry[]} entries */
  async #delete(entries) {
    if (!entries.length) return
    await pictureDatabase.write(entries.flatMap(({ id }) => [['entries', id, null], ['blobs', id, null]]))
    for (const { id } of entries) this.#onRemoved(id)
  }

  /** @param {(entry: Entry) => boolean} hasToGo */
  #remove(hasToGo) {
    for (const entry of this.#awaited) if (hasToGo(entry)) this.#awaited.delete(entry)
    return this.#change(async () => {
      const entries = await this.#entries()
      await this.#delete(entries.filter(hasToGo))
      this.#watch(entries.filter(entry => !hasToGo(entry)))
    })
  }

  #removeLapsed() {
    const now = this.#client.now()
    return this.#remove(entry => isLapsed(entry, this.#client.conversations(), now))
  }

  /**
   * Sets the timer for the next expiry, and notes the conversations to watch.
   * @param {Entry[]} entries
   */
  #watch(entries) {
    if (this.#isClosed) return
    const sources = entries.flatMap(({ source }) => source ?? [])
    const delayMs = Math.min(...sources.map(({ expiresAt }) => expiresAt ?? Infinity)) - this.#client.now()
    clearTimeout(this.#expiryTimer)
    this.#expiryTimer = window.setTimeout(() => this.#removeLapsed(), Math.min(delayMs, MAX_DELAY_MS))
    this.#access = new Map(sources.map(({ conversationId: id }) => [id, this.#access.get(id) ?? this.#accessTo(id)]))
  }

  /** @param {string} conversationId */
  #accessTo(conversationId) {
    return accessOf(this.#client.conversations().get(conversationId))
  }

  #checkChangedAccess() {
    for (const [conversationId, before] of this.#access) {
      const access = this.#accessTo(conversationId)
      if (access === before) continue
      this.#access.set(conversationId, access)
      this.#removeLapsed().then(() => this.#check(conversationId))
    }
  }

  /** No event tells of every message that went while the page was closed or had no connection, so a node is asked. */
  async #checkAll() {
    const check = ++this.#checks
    await this.#removeLapsed()
    for (const conversationId of [...this.#access.keys()]) {
      if (check !== this.#checks) return
      await this.#check(conversationId)
      await new Promise(resolve => setTimeout(resolve, CHECK_PAUSE_MS))
    }
  }

  /**
   * Asks a node for the messages of a conversation's pictures, and removes those that no readable message shows.
   * @param {string} conversationId @param {number} [seq] limits the check to one message
   */
  async #check(conversationId, seq) {
    if (this.#isClosed || this.#client.status !== 'online') return
    const range = { conversationId, from: seq ?? 0, to: seq ?? Infinity }
    const entries = [...this.#awaited, ...await this.#entries()].filter(entry => isAmong(entry, range))
    const seqs = [...new Set(entries.flatMap(({ source }) => source?.seq ?? []))]
    if (!seqs.length) return
    const messages = await this.#client.fetchMessages(conversationId, seqs)
      .catch(error => [403, 404].includes(error.status) ? [] : null)
    if (!messages) return
    const ids = new Set(entries.filter(entry => !isShownBy(entry, messages)).map(({ id }) => id))
    if (ids.size) await this.#remove(({ id }) => ids.has(id))
  }
}
