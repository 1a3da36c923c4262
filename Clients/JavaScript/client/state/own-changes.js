import { tombstone, without } from './copies.js'
import { timeOf } from '../base/ids.js'
import { keptPreview } from './previews.js'

/**
 * Shows what the user has done until a node's copy has it.
 *
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../base/wire').Operation} Operation
 * @typedef {{ seq: number, sent_at: number, expires_at?: number }} Acceptance
 */

/**
 * Returns the message that a `send` makes.
 * @param {Operation} operation @param {string} me @param {Acceptance} answer @returns {MessageRecord}
 */
export function asMessage(operation, me, { seq, sent_at, expires_at }) {
  const { ttl } = operation
  /** @type {Record<string, any>} */
  const fields = without(operation, ['op', 'silent', 'ttl', 'ttl_is_max', 'traceparent', 'target_id', 'read_seq'])
  const expires = expires_at ? { expires_at } : ttl ? { expires_at: sent_at + ttl } : {}
  const quote = fields.thread && { reply_to: fields.thread }
  const told = { sender_id: me, seq, sent_at, revision: 0 }
  return /** @type {MessageRecord} */ ({ type: 'text', ...quote, ...fields, ...expires, ...told })
}

/**
 * Returns a message with a change of the user's. Applying it twice does no harm.
 * @param {MessageRecord} message @param {Operation} operation @param {Acceptance} [answer] @returns {MessageRecord}
 */
export function withOwnChange(message, operation, answer) {
  if (message.deleted || (answer && answer.seq <= (message.revision ?? 0))) return message
  const { poll, my_votes: votes = [], reactions = {}, my_reactions: mine = [] } = message
  switch (operation.op) {
    case 'edit': return edited(message, operation, answer?.sent_at ?? timeOf(operation.id) / 1_000)
    case 'delete': return tombstone(message)
    case 'pin': return { ...message, pinned: operation.pinned }
    case 'react':
      return { ...message, reactions: moved(reactions, mine, operation.emoji), my_reactions: operation.emoji }
    case 'close_poll': return poll ? { ...message, poll: { ...poll, closed: true } } : message
    case 'vote': {
      if (!poll || poll.closed) return message
      const counts = moved({ ...poll.counts }, votes, operation.options)
      const voted = { ...poll, counts: poll.options.map((_, index) => counts[index] ?? 0) }
      return { ...message, poll: voted, my_votes: operation.options }
    }
    default: return message
  }
}

/**
 * Whether a node's copy shows that an accepted edit or pin has lost against a later choice on another device.
 * @param {MessageRecord} copy @param {Record<string, any>} change with the `seq` of its acceptance
 */
export function hasOverridden(copy, { kind, target, seq, content, pinned }) {
  if (copy.seq !== target || (copy.revision ?? 0) < seq) return false
  if (kind === 'pin') return Boolean(copy.pinned) !== pinned
  return kind === 'edit' && JSON.stringify(copy.content) !== JSON.stringify(content)
}

/** @param {MessageRecord} message @param {Operation} edit @param {number} edited_at @returns {MessageRecord} */
function edited(message, edit, edited_at) {
  const { type = message.type, content, mentions, done, interrupted = false } = edit
  const { preview = message.preview, buttons = message.buttons } = edit
  const extras = { preview: keptPreview({ preview }, content), buttons }
  const setsExtras = edit.preview !== undefined || edit.buttons !== undefined
  if (setsExtras && content === message.content) return { ...message, ...extras }
  const ended = without(message, ['streaming', 'done', 'interrupted'])
  return {
    ...ended, type, content, edited_at, ...extras,
    ...(mentions && { mentions: [mentions].flat() }), ...(done && { done, interrupted }),
  }
}

/**
 * Returns counts after the user has chosen something else.
 * @param {Record<string, any>} counts @param {(string | number)[]} before @param {(string | number)[]} after
 * @returns {Record<string, number>}
 */
function moved(counts, before, after) {
  const next = { ...counts }
  for (const choice of before) next[choice] = Math.max(0, (next[choice] ?? 0) - 1)
  for (const choice of after) next[choice] = (next[choice] ?? 0) + 1
  return next
}

/**
 * Returns the one spelling that nodes give an emoji, Unicode's fully qualified form: U+FE0F follows exactly the
 * characters that would otherwise be drawn as text.
 * @param {string} emoji
 */
export const qualified = emoji => emoji.replace(/\ufe0e|\ufe0f/g, '')
  .replace(/(?!\p{Emoji_Presentation})\p{Emoji}(?!\p{Emoji_Modifier})/gu, '$&\ufe0f')
