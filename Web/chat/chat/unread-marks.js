import { listen } from '../dom.js'
import { keep, onDevice, own } from '../storage.js'

// A read mark on the server only rises, so the chats that the user has marked as unread are kept in this browser.

const KEY = own('roost.unread')
/** The oldest mark goes first. */
const MAX_MARKS = 200

const changes = new EventTarget()

/** The ids of the conversations. */
export const markedUnread = () => onDevice.getItem(KEY)?.split(' ') ?? []

/** @param {string} conversationId @param {boolean} isUnread */
export function markUnread(conversationId, isUnread) {
  const marked = markedUnread()
  if (marked.includes(conversationId) === isUnread) return
  store(isUnread ? [...marked, conversationId].slice(-MAX_MARKS) : marked.filter(id => id !== conversationId))
}

export const forgetUnreadMarks = () => store([])

/**
 * Calls the listener after a change in any tab. Returns what ends that.
 * @param {() => void} listener
 */
export const followUnreadMarks = listener => [
  listen(changes, 'change', listener),
  listen(window, 'storage', (/** @type {StorageEvent} */ { key }) => key === KEY && listener()),
]

/** @param {string[]} ids */
function store(ids) {
  if (ids.length) keep(KEY, ids.join(' '))
  else onDevice.removeItem(KEY)
  changes.dispatchEvent(new Event('change'))
}
