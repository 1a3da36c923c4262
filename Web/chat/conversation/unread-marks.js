import { listen } from '../base/dom.js'
import { keep, onDevice, own } from '../base/storage.js'

// A read mark on the server only rises, so this browser keeps the chats that the user has marked as unread, and the
// mentions that the mark has passed unseen.

const KEY = own('roost.unread')
/** The oldest mark goes first. */
const MAX_MARKS = 200
const MENTIONS = own('roost.mentions')
const MAX_MENTIONS = 1000

const changes = new EventTarget()

/** The ids of the conversations. */
export const markedUnread = () => stored(KEY)

/** @param {string} conversationId @param {boolean} isUnread */
export function markUnread(conversationId, isUnread) {
  const marked = markedUnread()
  if (marked.includes(conversationId) === isUnread) return
  store(KEY, isUnread ? [...marked, conversationId].slice(-MAX_MARKS) : marked.filter(id => id !== conversationId))
}

/**
 * The seqs of the mentions that the read mark has passed unseen.
 * @param {string} id of a chat, or the key of a thread
 */
export const passedMentions = id =>
  stored(MENTIONS).filter(entry => entry.startsWith(`${id}@`)).map(entry => Number(entry.split('@')[1]))

/** The ids of the chats, and the keys of the threads, that have such mentions. */
export const withPassedMentions = () => stored(MENTIONS).map(entry => entry.split('@')[0])

/** @param {string} id @param {number[]} seqs */
export function keepMentions(id, seqs) {
  if (String(seqs) === String(passedMentions(id))) return
  const others = stored(MENTIONS).filter(entry => !entry.startsWith(`${id}@`))
  store(MENTIONS, [...others, ...seqs.map(seq => `${id}@${seq}`)].slice(-MAX_MENTIONS))
}

/**
 * The user does not want to be led to the mentions of a chat and its threads.
 * @param {string} conversationId
 */
export function dismissMentions(conversationId) {
  changes.dispatchEvent(new Event(conversationId))
  store(MENTIONS, stored(MENTIONS).filter(entry => !entry.startsWith(conversationId)))
}

/** @param {string} conversationId @param {() => void} listener */
export const followDismissal = (conversationId, listener) => listen(changes, conversationId, listener)

export function forgetUnreadMarks() {
  for (const key of [KEY, MENTIONS]) store(key, [])
}

/**
 * Calls the listener after a change in any tab. Returns what ends that.
 * @param {() => void} listener
 */
export const followUnreadMarks = listener => [
  listen(changes, 'change', listener),
  listen(window, 'storage', (/** @type {StorageEvent} */ { key }) => (key === KEY || key === MENTIONS) && listener()),
]

/** @param {string} key */
const stored = key => onDevice.getItem(key)?.split(' ') ?? []

/** @param {string} key @param {string[]} entries */
function store(key, entries) {
  if (entries.length) keep(key, entries.join(' '))
  else onDevice.removeItem(key)
  changes.dispatchEvent(new Event('change'))
}
