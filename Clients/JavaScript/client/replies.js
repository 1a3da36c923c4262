/**
 * Keeps a root's `replies` live. A node gives the numbers, and `added` lists the replies that have come since.
 *
 * @typedef {import('./wire').MessageRecord} MessageRecord
 * @typedef {import('./wire').RepliesRecord} RepliesRecord
 * @typedef {import('./wire').Change} Change
 */

const MAX_ADDED = 32
const MAX_FACES = 5
/** @type {RepliesRecord} */
const NONE = { count: 0, last_seq: 0, last_at: 0, user_ids: [] }

/** @param {Record<string, any>} message or a `send`, or a change of a message */
export const isInMain = ({ thread, also_in_main }) => !thread || Boolean(also_in_main)

/**
 * Returns what a reply, or its deletion, does to its root: a change of the kind `reply` or `unreply`.
 * @param {Record<string, any>} frame a message, a change or `skipped` @returns {Change | undefined}
 */
export function rootChange({ conversation_id, thread, kind, seq, from = seq, target = from, ...rest }) {
  if (!thread || (kind && kind !== 'delete')) return undefined
  const place = { conversation_id, target: thread, reply: target }
  if (kind || !seq || rest.deleted) return { ...place, kind: 'unreply' }
  return { ...place, kind: 'reply', sender_id: rest.sender_id, sent_at: rest.sent_at, expires_at: rest.expires_at }
}

/**
 * Returns the root after such a change, or the same object if it has it already.
 * @param {MessageRecord} root @param {Change} change @returns {MessageRecord}
 */
export function withReply(root, { kind, reply: seq, sender_id, sent_at = 0 }) {
  const { added = [], ...told } = root.replies ?? NONE
  if (kind === 'unreply') {
    return { ...root, replies: { ...told, added: added.filter(each => each.seq !== seq), unsure: true } }
  }
  if (seq <= told.last_seq || added.some(each => each.seq === seq)) return root
  const all = [...added, { seq, sender_id, sent_at }].sort((a, b) => a.seq - b.seq)
  return { ...root, replies: { ...all.slice(0, -MAX_ADDED).reduce(counted, told), added: all.slice(-MAX_ADDED) } }
}

/** @param {RepliesRecord} replies @param {import('./wire').AddedReply} reply @returns {RepliesRecord} */
function counted(replies, { seq, sender_id, sent_at }) {
  const user_ids = [...new Set([sender_id, ...replies.user_ids])].slice(0, MAX_FACES)
  return { ...replies, count: replies.count + 1, last_seq: seq, last_at: sent_at, user_ids }
}

/**
 * Returns the numbers with all added replies in them, or null if there are no replies.
 * @param {Pick<MessageRecord, 'replies'>} root
 */
export function repliesOf({ replies }) {
  const all = replies?.added?.reduce(counted, replies) ?? replies
  return all?.count ? all : null
}

/**
 * Returns a held message with the `replies` of a newer copy, or the same object if they agree.
 * @param {MessageRecord} held @param {MessageRecord} told
 */
export const withRepliesOf = (held, { replies }) =>
  (JSON.stringify(held.replies) === JSON.stringify(replies) ? held : { ...held, replies })
