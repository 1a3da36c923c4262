import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { commentIn, isReminder, savedIn } from '../../base/text/saved-note.js'
import { nameOf, origin, summary, wordsReady } from '../../base/text/summary.js'
import { isInMain } from '../../conversation/gone.js'
import { fetchOriginal } from '../../conversation/originals.js'
import { close } from './notifications.js'
import { whichAreRead } from './unread-replies.js'

const NAME_TIMEOUT_MS = 10_000

/**
 * Returns the words of a message's notification.
 * @param {import('/client.js').Message} message @param {import('/client.js').Conversation} conversation
 */
export async function notificationOf(message, conversation) {
  await wordsReady(message)
  // The system keeps a notification after the page is closed, when nothing could take its words away in time.
  const body = message.expiresAt ? t('Disappearing message') : summary(message)
  if (isReminder(message, conversation)) return { title: t('Reminder'), body: await reminderText(message) ?? body }
  const sender = message.sender.name ? message.sender : await withName(message.sender)
  return { title: origin({ sender }, conversation), body: isInMain(message) ? body : `${t('In a thread')}: ${body}` }
}

/**
 * Says what a reminder of a saved message is about, as its push does.
 * @param {import('/client.js').Message} note
 */
async function reminderText(note) {
  const place = note.expiresAt ? null : savedIn(note)
  const original = place && await fetchOriginal(place).catch(() => null)
  if (!original || original.expiresAt) return null
  return `${commentIn(note.text)}\n${nameOf(original.sender)}: ${summary(original)}`.trim()
}

/**
 * Waits for the name of a sender who is new to this device, because a notification is not redrawn when it arrives.
 * @param {import('/client.js').User} sender
 */
function withName(sender) {
  let stop = () => {}
  return new Promise(resolve => {
    stop = roost.watchPerson(sender.id, person => person.name && resolve(person))
    setTimeout(resolve, NAME_TIMEOUT_MS, { ...sender, name: t('Somebody') })
  }).finally(stop)
}

/** Closes the notifications of threads that are read. A conversation has only their sum, so a node is asked. */
export async function closeReadThreads() {
  /** @typedef {{ thread: number, seq: number }} Shown */
  const latestSeq = new Map()
  await close((/** @type {string} */ id, /** @type {Shown} */ { thread, seq }) => {
    if (thread) latestSeq.set(`${id}/${thread}`, seq)
    return false
  })
  if (!latestSeq.size) return
  const isRead = await whichAreRead()
  // A notification that was shown while the node was answering may be newer than the answer.
  await close((/** @type {string} */ id, /** @type {Shown} */ { thread, seq }) =>
    seq <= latestSeq.get(`${id}/${thread}`) && isRead(id, thread))
}
