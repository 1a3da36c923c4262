/**
 * Copies of messages, as nodes give them. See section 5 of docs/internals/sdk-behaviour.md.
 *
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 */

/**
 * Returns the right one of two copies of a message.
 * @param {MessageRecord} held @param {MessageRecord} told which came later @returns {MessageRecord}
 */
export function newer(held, told) {
  if (rank(told) < rank(held)) return held
  // A node tells nothing of a hidden message but its place.
  return told.hidden ? { ...tombstone(held), revision: told.revision, hidden: true } : told
}

/**
 * A copy that shows an accepted change ranks just below the node's copy of that change.
 * @param {MessageRecord} copy
 */
const rank = ({ seq, revision = seq, accepted_seq = 0 }) => Math.max(revision, accepted_seq - 0.5)

/**
 * Returns what is left of a message without its content.
 * @param {MessageRecord} message @returns {MessageRecord}
 */
export function tombstone({ id, conversation_id, seq, revision, number, sender_id, sent_at, ...rest }) {
  const { thread, also_in_main, reply_to, replies } = rest
  return {
    id, conversation_id, seq, revision, number, sender_id, sent_at, type: 'deleted', content: null, deleted: true,
    ...(thread && { thread, also_in_main, reply_to }), ...(replies && { replies }),
  }
}

/** @param {{ expires_at?: number }} message @param {number} now the cluster's time, in seconds */
export const hasExpired = ({ expires_at: until = Infinity }, now) => now >= until

/**
 * Returns a message without its content once it has expired, and otherwise the same object.
 * @param {MessageRecord} message @param {number} now @returns {MessageRecord}
 */
export function erased(message, now) {
  if (message.deleted || !hasExpired(message, now)) return message
  return { ...tombstone(message), expires_at: message.expires_at }
}

/**
 * Whether it was erased while the device's clock was ahead, and has to be loaded again.
 * @param {MessageRecord | null | undefined} message @param {number} now
 */
export const wasErasedEarly = (message, now) =>
  Boolean(message?.deleted && message.expires_at && !hasExpired(message, now))

/**
 * Whether it is shown, if only as a placeholder.
 * @param {MessageRecord} message
 */
export const isShown = ({ hidden, deleted, expires_at }) => !hidden && !(deleted && expires_at)

/** @param {Record<string, any>} message or a `send` */
export const isInMain = ({ thread, also_in_main }) => !thread || Boolean(also_in_main)

/** @template {object} T @param {T} record @param {string[]} keys @returns {T} */
export const without = (record, keys) =>
  /** @type {T} */ (Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key))))
