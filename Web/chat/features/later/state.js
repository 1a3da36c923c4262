import { roost } from '../../base/roost.js'
import { savedIn } from '../../base/text/saved-note.js'
import { wordsReady } from '../../base/text/summary.js'
import { accessOf, hasLapsed } from '../../conversation/gone.js'
import { MAX_DELAY_MS, fetchOriginal } from '../../conversation/originals.js'
import { MAX_NOTES, MAX_SCANNED, keyOf, noteIn, seqsAfter } from './entries.js'
import { readStored, writeStored } from './stored.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('./entries.js').Note} Note
 * @typedef {import('../../base/text/saved-note.js').Place} Place
 */

/** After a failure, the nodes are asked again this much later. */
const RETRY_MS = 10_000

/** @type {Later | undefined} */
let shared

/** Returns the state of the user who is signed in. */
export function later() {
  if (!shared?.isCurrent) {
    shared?.close()
    shared = new Later()
  }
  return shared
}

const notesChat = () => roost.conversations().items.find(({ type }) => type === 'self')

/**
 * What the user has saved and scheduled, with a copy of each message that a note or a reminder points to. It follows
 * the nodes, and is stored on the device.
 */
class Later {
  /** @type {Note[]} The newest comes first. */
  notes = []
  /** Whether the notes to oneself may have more than `notes`, because a limit was reached. */
  hasOlderNotes = false
  /** @type {import('/client.js').ScheduledMessages} */
  scheduled = []
  /** @type {unknown} Why the last update has failed. */
  problem = null
  /** Whether the nodes have been asked since the page was loaded. */
  hasAsked = false
  #client = roost
  #userId = roost.me?.id ?? ''
  /** @type {Map<string, Message | null>} A message that is gone is null. */
  #originals = new Map()
  /** @type {Map<string, string>} For each original that is up to date, the user's access to its chat at that time. */
  #verified = new Map()
  /** @type {Map<string, symbol>} The running request for each original. Removing it makes its response count no more. */
  #requests = new Map()
  #checkedTo = 0
  #areNotesVerified = false
  /** @type {string | null} The counts of scheduled messages for which the list was fetched. Null asks for it again. */
  #scheduledVersion = ''
  /** @type {Set<() => void>} */
  #listeners = new Set()
  #isQueued = false
  #isClosed = false
  #expiryTimer = 0
  #retryTimer = 0
  /** It resolves once what the device has stored is here. */
  restored = this.#restore()
  #updates = this.restored
  #stops = [
    roost.conversations().on('change', () => void this.update()),
    roost.on('status', () => this.#statusChanged()),
    roost.on('gone', gone => void this.restored.then(() => this.#drop(gone))),
    roost.on('edited', edited => this.#edited(edited)),
  ]

  constructor() { this.update() }

  get isCurrent() { return !this.#isClosed && this.#client === roost && this.#userId === (roost.me?.id ?? '') }

  /** The reminders that have yet to come, each with the message that it is about. */
  get reminders() {
    return this.scheduled.flatMap(item => {
      const place = savedIn(item)
      return place ? { item, place } : []
    })
  }

  /**
   * Returns the device's copy of a message: null if the message is gone, and undefined if there is no copy.
   * @param {Place} place
   */
  originalOf(place) { return this.#originals.get(keyOf(place)) }

  /** @param {{ conversationId: string, seq: number | null }} place */
  isSaved(place) { return this.notes.some(note => !note.isReminder && keyOf(note.place) === keyOf(place)) }

  /** @param {{ conversationId: string, seq: number | null }} place */
  reminderOf(place) { return this.reminders.find(reminder => keyOf(reminder.place) === keyOf(place))?.item }

  /**
   * Calls the listener after each change, until the returned function is called.
   * @param {() => void} listener
   */
  follow(listener) {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /**
   * Adds a note that waits to be sent.
   * @param {Note} note @param {Message} original
   */
  add(note, original) {
    this.notes = [note, ...this.notes]
    this.#originals.set(keyOf(note.place), original)
    this.#changed()
  }

  /** @param {Note[]} notes */
  remove(notes) {
    this.notes = this.notes.filter(note => !notes.some(({ id }) => id === note.id))
    this.#changed()
  }

  /** Asks for the scheduled messages although no count has changed, as in a chat that the user has left. */
  reloadScheduled() {
    this.#scheduledVersion = null
    return this.update()
  }

  /** Fetches whatever is outdated. Updates run one at a time, and at most one waits. */
  update() {
    if (this.#isQueued) return this.#updates
    this.#isQueued = true
    this.#updates = this.#updates.then(() => {
      this.#isQueued = false
      return this.#fetchOutdated()
    })
    return this.#updates
  }

  close() {
    this.#isClosed = true
    clearTimeout(this.#expiryTimer)
    clearTimeout(this.#retryTimer)
    for (const stop of this.#stops) stop()
  }

  async #restore() {
    const stored = await readStored(this.#userId)
    if (!stored) return
    await Promise.allSettled(stored.originals.map(wordsReady))
    this.notes = stored.notes
    this.hasOlderNotes = stored.hasOlderNotes ?? stored.notes.length >= MAX_NOTES
    this.scheduled = stored.scheduled
    this.#checkedTo = stored.checkedTo
    this.#originals = new Map(stored.originals.map(original => [keyOf(original), original]))
    if (stored.scheduled.length) this.#scheduledVersion = null
    this.#changed()
  }

  async #fetchOutdated() {
    if (!this.isCurrent || roost.status !== 'online') return
    const results = await Promise.allSettled([this.#fetchNotes(), this.#fetchScheduled()])
    results.push(...await Promise.allSettled(this.#places.map(place => this.#fetchOriginal(place))))
    const [problem = null] = results.flatMap(result => result.status === 'rejected' ? [result.reason] : [])
    const isNews = !this.hasAsked || problem !== this.problem ||
      results.some(result => result.status === 'fulfilled' && result.value)
    this.problem = problem
    this.hasAsked = true
    clearTimeout(this.#retryTimer)
    if (problem?.retryable) this.#retryTimer = window.setTimeout(() => this.update(), RETRY_MS)
    if (isNews) this.#changed()
  }

  /** Like the next two methods, this resolves to true if it has asked a node. */
  async #fetchNotes() {
    const chat = notesChat()
    if (!chat) return false
    const last = Math.max(chat.lastMessage?.seq ?? 0, chat.readSeq)
    const known = this.#areNotesVerified ? [] : this.notes.flatMap(({ seq }) => seq ?? [])
    // After a restore from a backup, seqs are used a second time.
    if (!this.#areNotesVerified && chat.lastMessage?.seq) this.#checkedTo = Math.min(this.#checkedTo, last - 1)
    const seqs = new Set([...known, ...seqsAfter(this.#checkedTo, last)])
    const isOutboxEmpty = !this.#areNotesVerified && roost.pending === 0
    const refused = isOutboxEmpty ? this.notes.filter(({ seq }) => !seq) : []
    this.#areNotesVerified = true
    if (!seqs.size && !refused.length) return false
    const messages = await roost.fetchMessages(chat.id, [...seqs]).catch(error => {
      this.#areNotesVerified = false
      throw error
    })
    const found = messages.flatMap(noteIn)
    const isReplaced = (/** @type {Note} */ note) => note.seq ? seqs.has(note.seq)
      : refused.includes(note) || found.some(each => !each.isReminder && keyOf(each.place) === keyOf(note.place))
    const all = [...this.notes.filter(note => !isReplaced(note)), ...found]
    this.notes = all.sort((one, other) => other.sentAt - one.sentAt).slice(0, MAX_NOTES)
    this.hasOlderNotes ||= all.length > MAX_NOTES || last - Math.max(this.#checkedTo, chat.clearedTo) > MAX_SCANNED
    this.#checkedTo = Math.max(this.#checkedTo, last)
    return true
  }

  async #fetchScheduled() {
    const version = roost.conversations().items
      .flatMap(({ id, scheduled, role }) => scheduled ? JSON.stringify([id, scheduled, role]) : []).sort().join()
    if (version === this.#scheduledVersion) return false
    this.#scheduledVersion = version
    this.scheduled = await roost.scheduled().catch(error => {
      this.#scheduledVersion = null
      throw error
    })
    return true
  }

  /** @param {Place} place */
  async #fetchOriginal(place) {
    const key = keyOf(place)
    const access = accessOf(roost.conversations().get(place.conversationId))
    if (this.#verified.get(key) === access) return false
    const request = Symbol()
    this.#requests.set(key, request)
    const original = await fetchOriginal(place)
    if (this.#requests.get(key) !== request) return false
    this.#originals.set(key, original)
    this.#verified.set(key, access)
    return true
  }

  get #places() {
    const places = [...this.notes, ...this.reminders].map(({ place }) => place)
    return [...new Map(places.map(place => [keyOf(place), place])).values()]
  }

  #statusChanged() {
    this.#areNotesVerified = false
    this.#verified.clear()
    for (const listener of this.#listeners) listener()
    this.update()
  }

  /** @param {import('/client.js').Edited} edited */
  #edited(edited) {
    const isNote = edited.conversationId === notesChat()?.id && this.notes.some(({ seq }) => seq === edited.seq)
    if (isNote) this.#areNotesVerified = false
    this.#requests.delete(keyOf(edited))
    this.#verified.delete(keyOf(edited))
    this.update()
  }

  /** @param {import('/client.js').Gone} gone */
  #drop({ conversationId, from, to }) {
    const isGone = (/** @type {number | null} */ seq) => seq !== null && from <= seq && seq <= to
    const places = this.#places.filter(place => place.conversationId === conversationId && isGone(place.seq))
    const notes = conversationId === notesChat()?.id ? this.notes.filter(({ seq }) => isGone(seq)) : []
    for (const key of places.map(keyOf)) {
      this.#requests.delete(key)
      this.#originals.set(key, null)
    }
    if (places.length || notes.length) this.remove(notes)
  }

  /** Drops what has expired, and the copies that nothing points to. */
  #prune() {
    const now = roost.now()
    this.notes = this.notes.filter(({ expiresAt }) => (expiresAt ?? Infinity) > now)
    const wanted = new Set(this.#places.map(keyOf))
    for (const [key, original] of this.#originals) {
      const chat = original ? roost.conversations().get(original.conversationId) : undefined
      if (original && hasLapsed(original, chat, now)) this.#originals.set(key, null)
      if (!wanted.has(key)) for (const map of [this.#originals, this.#verified, this.#requests]) map.delete(key)
    }
    const next = Math.min(...[...this.notes, ...this.#originals.values()].map(each => each?.expiresAt ?? Infinity))
    clearTimeout(this.#expiryTimer)
    if (next - now < MAX_DELAY_MS) this.#expiryTimer = window.setTimeout(() => this.#changed(), next - now)
  }

  #changed() {
    // Nothing may be stored again after a sign-out has emptied the store.
    if (!this.isCurrent || !this.#userId || roost.status === 'signedOut') return
    this.#prune()
    const originals = [...this.#originals.values()].flatMap(original => original ?? [])
    const { notes, hasOlderNotes, scheduled } = this
    writeStored(this.#userId, { checkedTo: this.#checkedTo, notes, hasOlderNotes, originals, scheduled })
    for (const listener of this.#listeners) listener()
  }
}
