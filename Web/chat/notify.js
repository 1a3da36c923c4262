import { isInMain } from './chat/gone.js'
import { t } from './language.js'
import { close } from './notifications.js'
import { roost } from './roost.js'
import { origin, summary, wordsReady } from './text/summary.js'
import { isUnread, whichAreRead } from './threads/unread-replies.js'

/** How old the list of blocked people may be, except for a mention. */
const BLOCKS_MAX_AGE_MS = 60_000
const NAME_TIMEOUT_MS = 10_000

/** @type {{ askedAt: number, people: Promise<{ id: string }[]> }} */
let blocks = { askedAt: -Infinity, people: Promise.resolve([]) }

/**
 * The notification of a message that has arrived, if it makes one by the same rules as the cluster's pushes.
 * @param {import('/client.js').Message} message @param {import('/client.js').Conversation} conversation
 */
export async function notificationOf(message, conversation) {
  if (message.silent || (conversation.muted && !message.mentionsMe)) return
  // It may have been read on another device meanwhile.
  if (isInMain(message) ? (message.seq ?? 0) <= conversation.readSeq : !await isUnread(message)) return
  if (conversation.type !== 'direct' && await isFromBlocked(message)) return
  await wordsReady(message)
  // The system keeps a notification after the page is closed, when nothing could take its words away in time.
  const body = message.expiresAt ? t('Disappearing message') : summary(message)
  const sender = message.sender.name ? message.sender : await withName(message.sender)
  return { title: origin({ sender }, conversation), body: isInMain(message) ? body : `${t('In a thread')}: ${body}` }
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

/**
 * A group delivers the messages of people whom the user has blocked. As with pushes, they make no notification.
 * @param {import('/client.js').Message} message
 */
async function isFromBlocked({ sender, mentions }) {
  if (mentions.length || performance.now() - blocks.askedAt > BLOCKS_MAX_AGE_MS) {
    // Waiting for the earlier answer keeps the notifications in order.
    const people = blocks.people.then(known => roost.blocked().catch(() => known))
    blocks = { askedAt: performance.now(), people }
  }
  return (await blocks.people).some(({ id }) => id === sender.id)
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
