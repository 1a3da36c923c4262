import { timeOf } from './ids.js'
import { isOfPoll, withPollChange } from './polls.js'
import { keptPreview } from './previews.js'
import { withRepliesOf, withReply } from './replies.js'

/**
 * @typedef {import('./wire').MessageRecord} MessageRecord
 * @typedef {import('./wire').Change} Change
 * @typedef {import('./wire').Operation} Operation
 */

/**
 * A message after a change; the same object where that changes nothing. Changes come in any order, and again: of each
 * kind the newest counts, and a deleted message stays deleted.
 * @param {MessageRecord} message @param {Change} change @param {string | undefined} me @returns {MessageRecord}
 */
export function withChange(message, change, me) {
  const { kind, seq } = change
  if (change.reply) return withReply(message, change)
  if (isOfPoll(kind)) return withPollChange(message, change, me)
  const endsExpired = kind === 'delete' && (change.expired || hasExpired(message, change.sent_at ?? 0))
  if (change.for === 'me') return hidden(message)
  if (endsExpired) return message.hidden ? message : { ...hidden(message), expired: true }
  // It was deleted before it would have expired, while this device was away.
  if (kind === 'delete' && wasErased(message)) return tombstone(message)
  if (message.deleted || (seq && seq <= (message.changes?.[kind] ?? 0))) return message
  const changed = seq ? { ...message, changes: { ...message.changes, [kind]: seq } } : { ...message }
  switch (kind) {
    case 'edit': {
      const { type, content, sent_at = 0 } = change
      // A page of history may have a newer edit already.
      if (seq && sent_at < (message.edited_at ?? 0)) return message
      const mentions = change.mentions ? { mentions: [change.mentions].flat() } : {}
      const { streaming, done, interrupted, preview: _, ...ended } = changed
      // Only the frames of a node have a sender.
      const preview = change.sender_id ? change.preview : keptPreview(message, content)
      const stage = change.done && { done: true, interrupted: change.interrupted ?? false }
      return { ...ended, type, content, ...mentions, ...stage, ...(preview && { preview }), edited_at: sent_at }
    }
    case 'delete': return tombstone(message)
    case 'pin': return { ...changed, pinned: change.pinned }
    case 'react': {
      const isCounted = seq && seq <= (message.changes?.reactions ?? 0)
      const counted = isCounted ? change.emoji : message.counted ?? message.my_reactions ?? []
      return { ...changed, counted, my_reactions: change.emoji }
    }
    case 'reactions': return { ...changed, ...reactions(changed, change, me) }
    default: return message
  }
}

/** @param {MessageRecord} message @returns {MessageRecord} */
function tombstone({ id, conversation_id, seq, number, sender_id, sent_at, thread, also_in_main, reply_to, replies }) {
  return {
    id, conversation_id, seq, number, sender_id, sent_at, type: 'deleted', content: null, deleted: true,
    ...(thread && { thread, also_in_main, reply_to }), ...(replies && { replies }),
  }
}

/**
 * Gone without a placeholder.
 * @param {MessageRecord} message @returns {MessageRecord}
 */
const hidden = message => ({ ...tombstone(message), hidden: true })

/** @param {MessageRecord} message */
const wasErased = ({ deleted, expires_at }) => deleted && expires_at

/**
 * Whether it is shown, if only as a placeholder.
 * @param {MessageRecord | null | undefined} message
 */
export const isShown = message => Boolean(message && !message.hidden && !wasErased(message))

/**
 * Whether a node gave this streamed message without its end, because the user had left or had blocked its sender.
 * @param {MessageRecord} message
 */
export const lacksEnd = ({ interrupted, edited_at }) => Boolean(interrupted && !edited_at)

/**
 * Whether it was deleted or edited, either of which may have changed how it is counted.
 * @param {Record<string, any>} message
 */
export const isAltered = ({ deleted, edited_at }) => Boolean(deleted || edited_at)

/** @param {{ expires_at?: number }} message @param {number} now the cluster's time, in seconds */
export const hasExpired = ({ expires_at: until = Infinity }, now) => now >= until

/**
 * Without its content once it has expired; otherwise the same object. It keeps `expires_at` until a node confirms the
 * deletion: that hides it, and tells that it has to be loaded again should the device's clock have been ahead.
 * @param {MessageRecord} message @param {number} now @returns {MessageRecord}
 */
export function erased(message, now) {
  if (message.deleted || !hasExpired(message, now)) return message
  return { ...tombstone(message), expires_at: message.expires_at }
}

/**
 * A message that a node has given again. One that is hidden stays so.
 * @param {MessageRecord | null | undefined} held @param {MessageRecord} told
 */
export const retold = (held, told) => (held?.seq === told.seq && held.hidden ? withRepliesOf(held, told) : told)

/**
 * A message that is held, after history has given it again: it may be deleted, edited or ended by now, or have been
 * erased too early. It may also have other replies.
 * @param {MessageRecord} held @param {MessageRecord} told
 */
export function corrected(held, told) {
  if (held.deleted) return held.expires_at ? told : withRepliesOf(held, told)
  const isOpen = held.streaming || lacksEnd(held)
  return isOpen || told.deleted || (told.edited_at ?? 0) > (held.edited_at ?? 0) ? told : withRepliesOf(held, told)
}

/**
 * The counts of a change hold what everybody had chosen by then, oneself too: `counted` keeps what that was, since
 * one's own choice may be newer than the counts or not accepted yet.
 * @param {MessageRecord} message @param {Change} change @param {string | undefined} me
 */
function reactions(message, { seq = 0, counts, users = [] }, me) {
  const mine = users.find((/** @type {any} */ user) => user.user_id === me)?.emoji
  const isOvertaken = seq < (message.changes?.react ?? 0)
  if (mine && !isOvertaken) {
    // Choices that a node has stored together share this seq, and their answers may come later.
    return { reactions: counts, my_reactions: mine, counted: mine, changes: { ...message.changes, react: seq } }
  }
  return { reactions: counts, counted: mine ?? (isOvertaken ? message.counted : message.my_reactions) }
}

/**
 * How often each was chosen, with one's own newest choice.
 * @param {MessageRecord} message @returns {import('../client').Reaction[]}
 */
export function reactionsOf({ reactions = {}, my_reactions: mine = [], counted = mine }) {
  const counts = new Map()
  /** @param {string} emoji @param {number} more */
  const add = (emoji, more) => counts.set(qualified(emoji), (counts.get(qualified(emoji)) ?? 0) + more)
  for (const [emoji, count] of Object.entries(reactions)) add(emoji, count)
  for (const emoji of counted) add(emoji, -1)
  const chosen = new Set(mine.map(qualified))
  for (const emoji of chosen) add(emoji, 1)
  return [...counts].map(([emoji, count]) => ({ emoji, count, mine: chosen.has(emoji) }))
    .filter(({ count }) => count > 0)
}

/**
 * The one spelling that nodes give an emoji, Unicode's fully qualified form: U+FE0F follows exactly the characters
 * that would otherwise be drawn as text.
 * @param {string} emoji
 */
export const qualified = emoji => emoji.replace(/\ufe0e|\ufe0f/g, '')
  .replace(/(?!\p{Emoji_Presentation})\p{Emoji}(?!\p{Emoji_Modifier})/gu, '$&\ufe0f')

/**
 * What an operation of one's own does to its target. Without an answer: what it will do, as of when it was made.
 * @param {Operation} operation @param {{ seq?: number, sent_at?: number }} answer @returns {Change}
 */
export function asChange({ op, seq: target, id, place, ...fields }, { seq, sent_at = timeOf(id) / 1_000 } = {}) {
  return { ...fields, ...place, kind: op, target, seq, sent_at }
}

/**
 * The message that a `send` makes.
 * @param {Operation} operation @param {string} me
 * @param {{ seq: number, sent_at: number, expires_at?: number }} answer
 * @returns {MessageRecord}
 */
export function asMessage(operation, me, { seq, sent_at, expires_at }) {
  const { op, silent, ttl, ttl_is_max, traceparent, target_id, ...fields } = operation
  const expires = expires_at ? { expires_at } : ttl ? { expires_at: sent_at + ttl } : {}
  const quote = fields.thread && { reply_to: fields.thread }
  return /** @type {MessageRecord} */ ({ type: 'text', ...quote, ...fields, ...expires, sender_id: me, seq, sent_at })
}
