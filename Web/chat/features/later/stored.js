import { laterDatabase } from '../../conversation/forget-account.js'
import { fitting, keyOf } from './entries.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {object} Stored What a device keeps of Later, so that it opens without a connection.
 * @property {number} checkedTo The seq up to which the notes to oneself have been looked through.
 * @property {import('./entries.js').Note[]} notes
 * @property {boolean} [hasOlderNotes]
 * @property {Message[]} originals
 * @property {import('/client.js').ScheduledMessage[]} scheduled
 */

/**
 * The most characters that the originals take, and the most that the scheduled messages take. The oldest originals and
 * the messages that are due last are left out, and need a connection.
 */
const MAX_CHARACTERS = 2_000_000

/** @param {string} userId @returns {Promise<Stored | undefined>} */
export async function readStored(userId) {
  const [record] = await laterDatabase.read('later', userId, userId).catch(() => [])
  return record && JSON.parse(record[1])
}

/**
 * Errors are ignored, because the nodes have everything.
 * @param {string} userId @param {Stored} state
 */
export function writeStored(userId, { checkedTo, notes, hasOlderNotes, originals, scheduled }) {
  const newest = [...new Set(notes.map(({ place }) => keyOf(place)))]
  const ranks = new Map(newest.map((key, index) => [key, index]))
  const rank = (/** @type {Message} */ message) => ranks.get(keyOf(message)) ?? -1
  const ordered = [...originals].sort((one, other) => rank(one) - rank(other))
  const json = JSON.stringify({
    checkedTo,
    notes,
    hasOlderNotes,
    originals: fitting(ordered.map(withoutQuote), MAX_CHARACTERS),
    scheduled: fitting(scheduled.map(withoutQuote), MAX_CHARACTERS),
  })
  return laterDatabase.write([['later', userId, json]]).catch(() => {})
}

/**
 * Nothing would remove the words of a quoted message when that is deleted.
 * @param {Pick<Message, 'error'>} message
 */
const withoutQuote = message => ({ ...message, replyTo: null, error: message.error && { code: message.error.code } })
