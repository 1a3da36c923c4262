import { buttonsOf } from './buttons.js'
import { pollOf } from './polls.js'
import { previewOf } from './previews.js'

/**
 * @typedef {import('../base/wire').MessageRecord} MessageRecord
 * @typedef {import('../../client').Message} Message
 * @typedef {import('../../client').User} User
 */

/**
 * Returns a message as applications see it.
 * @param {MessageRecord} record @param {User} sender @param {import('./state.js').State} known
 * @param {Pick<Message, 'state'> & Partial<Omit<Message, 'replyTo'>> & { replyTo?: Message, presser?: User }} more
 * @returns {Message}
 */
export function messageOf(record, sender, { me, blocked }, more) {
  const { state, error = null, progress = null, waiting = null, replyTo = undefined, replies = null } = more
  const quotedSeq = replyTo ? replyTo.seq : record.reply_to
  return {
    id: record.id,
    conversationId: record.conversation_id,
    seq: record.seq || null,
    sender,
    mine: sender.id === me,
    state,
    error,
    progress,
    waiting,
    sentAt: milliseconds(record.sent_at) ?? 0,
    type: record.type,
    content: record.content ?? null,
    text: textOf(record.content),
    replyTo: replyTo || record.reply_to ? { seq: quotedSeq ?? 0, message: replyTo ?? null } : null,
    thread: record.thread ?? null,
    alsoInMain: record.also_in_main ?? false,
    replies,
    poll: pollOf(record),
    call: record.call ?? null,
    agent: record.agent ?? null,
    buttons: buttonsOf(record, more.presser),
    preview: record.preview ? previewOf(record.preview) : null,
    attachments: record.attachments?.map(attachment) ?? [],
    mentions: record.mentions ?? [],
    mentioned: more.mentioned ?? [],
    mentionsMe: [me, 'all'].some(name => record.mentions?.includes(name)) && !blocked.has(sender.id),
    editedAt: record.done ? null : milliseconds(record.edited_at),
    streaming: record.streaming ?? false,
    interrupted: record.interrupted ?? false,
    deleted: record.deleted ?? false,
    reactions: reactionsOf(record),
    pinned: record.pinned ?? false,
    forwarded: record.forwarded ?? false,
    scheduled: record.scheduled ?? false,
    silent: record.silent ?? false,
    expiresAt: record.deleted ? null : milliseconds(record.expires_at),
    meta: record.meta ?? null,
  }
}

/** @param {MessageRecord} message @returns {import('../../client').Reaction[]} */
const reactionsOf = ({ reactions = {}, my_reactions: mine = [] }) =>
  Object.entries(reactions).flatMap(([emoji, count]) => (count ? { emoji, count, mine: mine.includes(emoji) } : []))

/** @param {import('../base/wire').AttachmentRecord} record @returns {import('../../client').Attachment} */
const attachment = ({ file_id: id, preview, ...rest }) =>
  // The sender chooses the preview: an address of theirs would tell them who looks at it.
  ({ ...rest, id, preview: /^data:image\/\w+;base64,[\w+/=]+$/.test(preview ?? '') ? preview : undefined })

/** @param {unknown} content */
export const textOf = content => (typeof content === 'string' ? content : '')

/** @param {number | null | undefined} seconds */
export const milliseconds = seconds => (seconds == null ? null : Math.round(seconds * 1_000))
