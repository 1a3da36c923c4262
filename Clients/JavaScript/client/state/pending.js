/**
 * @typedef {{
 *   operation: import('../base/wire').Operation, error?: import('../base/wire').Refusal, progress?: number
 * }} Pending
 */

/**
 * What the user did and has no answer yet, or was refused: by id, and in order.
 * @extends {Map<string, Pending>}
 */
export class PendingOperations extends Map {
  /**
   * Returns the conversation of the operation.
   * @param {import('../base/wire').Frame} frame `pending`, `uploading` or `answered`
   */
  receive({ op, id, operation, error, progress }) {
    if (op === 'uploading') {
      const pending = this.get(id)
      if (pending) pending.progress = progress
      return pending?.operation.conversation_id
    }
    // A message that was refused stays, for the user to see it. What else was refused is as if it had not been done.
    if (op === 'pending' || (error && operation.op === 'send')) this.set(operation.id, { operation, error })
    else this.delete(operation.id)
    return operation.conversation_id
  }
}
