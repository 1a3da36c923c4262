import { listen } from '../base/dom.js'
import { attempt } from '../base/errors.js'
import { roost } from '../base/roost.js'
import { routeOf } from '../base/route.js'
import { keep, onDevice, own } from '../base/storage.js'

// A read mark on the server only rises, so this browser keeps the mentions that the mark has passed unseen.

/** Roost 1 has stored here which chats the user had marked as unread. */
const FORMER_MARKS = own('roost.unread')
const MENTIONS = own('roost.mentions')
const MAX_MENTIONS = 1000

const changes = new EventTarget()
/** @type {Set<string>} The mentions that have been on screen since the page was loaded. The read mark may lag. */
const seen = new Set()

/**
 * Makes a chat look unread from a message on. Opening a chat ends that, so it must not stay open.
 * @param {string} conversationId @param {number} seq
 */
export function markUnread(conversationId, seq) {
  if (routeOf().open === conversationId) routeOf().go(null)
  return attempt(roost.conversations().markUnread(conversationId, seq))
}

/** Hands the marks of Roost 1 to a node, once the list has their chats. */
export function migrateUnreadMarks() {
  const list = roost.conversations()
  if (!onDevice.getItem(FORMER_MARKS) || roost.status !== 'online' || !list.loaded || list.hasMore) return
  const ids = stored(FORMER_MARKS)
  onDevice.removeItem(FORMER_MARKS)
  for (const id of ids) {
    const seq = list.get(id)?.lastMessage?.seq
    if (seq) list.markUnread(id, seq).catch(() => {})
  }
}

/** @param {import('/client.js').Conversation} chat */
export const hasUnread = ({ id, unread, threadUnread, unreadFrom }) =>
  unread + threadUnread + passedMentions(id).length > 0 || unreadFrom !== null

/**
 * Marks a chat as read, with its threads and the mentions that the user has skipped.
 * @param {import('/client.js').Conversation} chat
 */
export function markRead({ id, threadUnread }) {
  dismissMentions(id)
  roost.conversations().markRead(id, { threads: threadUnread > 0 })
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

/** @param {string} conversationId @param {number} seq */
export const wasSeen = (conversationId, seq) => seen.has(`${conversationId}@${seq}`)

/** @param {string} conversationId @param {number} seq of a mention that is on screen */
export function noteSeen(conversationId, seq) {
  if (seen.size >= MAX_MENTIONS) seen.clear()
  seen.add(`${conversationId}@${seq}`)
  queueMicrotask(() => changes.dispatchEvent(new Event('change')))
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
  for (const key of [FORMER_MARKS, MENTIONS]) store(key, [])
}

/**
 * Calls the listener after a change in any tab. Returns what ends that.
 * @param {() => void} listener
 */
export const followUnreadMarks = listener => [
  listen(changes, 'change', listener),
  listen(window, 'storage', (/** @type {StorageEvent} */ { key }) => key === MENTIONS && listener()),
]

/** @param {string} key */
const stored = key => onDevice.getItem(key)?.split(' ') ?? []

/** @param {string} key @param {string[]} entries */
function store(key, entries) {
  if (entries.length) keep(key, entries.join(' '))
  else onDevice.removeItem(key)
  changes.dispatchEvent(new Event('change'))
}
