import { keptPreview } from '../state/previews.js'
import { sendable } from './sendable.js'

/**
 * Decides what becomes of an operation that changes or answers a message without a `seq`. Such an operation names the
 * message by its `target_id`, and waits on this device. docs/internals/sdk-behaviour.md has the rules.
 *
 * @typedef {import('../base/wire').Operation} Operation
 * @typedef {import('../base/wire').Frame} Frame
 * @typedef {import('../state/pending.js').Pending} Pending
 */

const NOT_SENT = { code: 'unknown_message', detail: 'the message that this refers to was not sent' }

/** @param {Operation} operation */
export const waitsForTarget = ({ target_id, seq, reply_to }) => Boolean(target_id) && !seq && !reply_to

/** @param {Operation} operation */
export const waitsForFiles = ({ attachments = [] }) => attachments.some(file => !file.file_id)

/**
 * Returns the frames that settle a waiting operation, or none if it has to wait on. An `answered` frame with neither
 * an answer nor an error ends an operation that no node needs to hear of.
 * @param {Pending} waiting
 * @param {{ seq?: number, pending?: Pending, isUnsent: boolean }} target `isUnsent` if no node can have it
 * @returns {Frame[]}
 */
export function settle({ operation, error }, { seq, pending: target, isUnsent }) {
  const isReply = operation.op === 'send'
  if (seq) return [{ op: 'pending', operation: { ...operation, [isReply ? 'reply_to' : 'seq']: seq }, error }]
  if (!target && isReply) return [{ op: 'pending', operation: { ...operation, target_id: undefined }, error }]
  if (target && isUnsent) {
    const done = { op: 'answered', operation }
    if (operation.op === 'delete') return [{ op: 'answered', operation: target.operation }, done]
    // A streamed answer has to begin empty.
    if (operation.op === 'edit' && !target.operation.streaming) {
      const { type, content, mentions = target.operation.mentions, buttons = target.operation.buttons } = operation
      const preview = keptPreview(operation.preview === undefined ? target.operation : operation, content)
      const edited = sendable({ ...target.operation, type, content, mentions, preview, buttons })
      if (edited.error) return [{ ...done, error: edited.error }]
      return [{ op: 'pending', operation: edited.operation, error: target.error }, done]
    }
  }
  const isHopeless = !target || target.error
  return isHopeless && !error ? [{ op: 'answered', operation, error: NOT_SENT }] : []
}

/**
 * Returns the ids of the operations that may be written. A reply that waits holds back the later messages of its
 * conversation, so that they keep their order, unless it waits for an upload.
 * @param {Iterable<Pending>} pending in the order in which the user acted @returns {Set<string>}
 */
export function writable(pending) {
  const [ids, uploading, held] = [new Set(), new Set(), new Set()]
  for (const { operation, error } of pending) {
    const { op, id, conversation_id: conversation, target_id: target } = operation
    if (error) continue
    if (waitsForFiles(operation) || uploading.has(target)) uploading.add(id)
    else if (waitsForTarget(operation) && op === 'send') held.add(conversation)
    else if (op === 'send' ? !held.has(conversation) : !waitsForTarget(operation)) ids.add(id)
  }
  return ids
}
