import { onDemand } from '../base/environment.js'
import { RoostError } from '../base/errors.js'
import { previewRecord } from '../state/previews.js'

/**
 * @typedef {import('../core/core.js').Core} Core
 * @typedef {import('../../client').Message} Message
 */

/**
 * Resolves with the message once it is accepted.
 * @param {Core} core @param {string} id of the conversation @param {import('../../client').Draft} draft
 */
export function send(core, id, draft, more = {}) {
  const [fields, files] = [fieldsOf(core, id, draft), draft.files ?? []]
  if (files.length === 0) return core.operations.perform('send', id, { ...fields, ...more })
  return core.files.describe(Array.from(files), draft.original)
    .then(attachments => core.operations.perform('send', id, { ...fields, attachments }))
}

/**
 * Returns the fields of a draft's `send`, without its files.
 * @param {Core} core @param {string} id of the conversation @param {import('../../client').Draft} draft
 */
export function fieldsOf(core, id, draft) {
  const { text = '', content = text, type = 'text', replyTo, mentions, silent, meta, ttl, traceparent } = draft
  const lifetime = ttl === undefined ? timerOf(core, id) : { ttl }
  const target = replyTo && core.operations.target(id, replyTo)
  const reply = { reply_to: target?.seq, target_id: target?.target_id }
  const extras = { ...threadOf(core, id, draft), ...extrasOf(draft), buttons: draft.buttons }
  const read = draft.markRead === false && { read_seq: 0 }
  return { type, content, ...reply, ...extras, mentions, silent, ...lifetime, ...read, meta, traceparent }
}

/**
 * Threads do not nest, so a reply to a reply goes into that one's thread.
 * @param {Core} core @param {string} id @param {import('../../client').Draft} draft
 */
function threadOf({ state }, id, { thread, alsoInMain }) {
  if (!thread) return {}
  return { thread: state.timelines.get(id)?.lookUp(thread)?.thread ?? thread, also_in_main: alsoInMain || undefined }
}

/** @param {Pick<Message, 'poll' | 'preview'> | import('../../client').Draft} source */
const extrasOf = ({ poll, preview }) => ({
  poll: poll ? { options: poll.options, multiple: poll.multiple ?? false } : undefined,
  preview: preview ? previewRecord(preview) : undefined,
})

/**
 * Resolves with the message once its end is accepted.
 * @param {Core} core @param {string} id of the conversation @param {import('../../client').Pieces} pieces
 * @param {import('../../client').StreamOptions} options
 */
export async function stream(core, id, pieces, { stoppable = true, ...draft } = {}) {
  const { fill } = await onDemand.streaming()
  const sent = await send(core, id, { ...draft, content: '', files: [] }, { streaming: true })
  const begun = /** @type {import('../base/wire').MessageRecord} */ (sent)
  return { ...begun, ...await fill(core, begun, pieces, stoppable, RoostError), streaming: false }
}

/**
 * Its content, files, poll and preview, without what only makes sense where it came from. No file is uploaded again.
 * @param {Core} core @param {Message} message @param {string} id of the conversation
 */
export async function forward(core, message, id) {
  const { type, content, attachments: files, deleted } = message
  if (deleted) throw new RoostError('unknown_message', 'a deleted message can not be forwarded')
  const attachments = files.length > 0 ? files.map(({ id: file_id, ...file }) => ({ ...file, file_id })) : undefined
  const fields = { type, content, attachments, ...extrasOf(message), ...timerOf(core, id), forwarded: true }
  const sent = await core.operations.perform('send', id, fields)
  return core.views.message(/** @type {import('../base/wire').MessageRecord} */ (sent))
}

/**
 * The conversation's timer as the message is written. A node applies a shorter one if it has got one by then.
 * @param {Core} core @param {string} id
 */
function timerOf({ state }, id) {
  const ttl = state.conversations.get(id)?.ttl
  return ttl ? { ttl, ttl_is_max: true } : {}
}

/** @param {Message} message @param {any} change @param {import('../../client').EditOptions} options */
export const editFields = (message, change, { mentions, preview, buttons }) => ({
  type: message.type, preview: preview && previewRecord(preview), buttons,
  ...(isEdit(message, change) ? { content: change.text, mentions: change.mentions } : { content: change, mentions }),
})

/**
 * Any other object is the new content itself.
 * @param {Message} message @param {any} change @returns {change is import('../../client').Edit}
 */
const isEdit = (message, change) => typeof message.content === 'string' && typeof change?.text === 'string' &&
  Object.keys(change).sort().join() === 'mentions,text'
