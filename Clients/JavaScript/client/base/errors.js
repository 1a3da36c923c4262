/** @typedef {import('../../client').AccountEnd} AccountEnd */

/** What went wrong, with a code that programs can compare. */
export class RoostError extends Error {
  /**
   * @param {string} code
   * @param {string} detail
   * @param {{ status?: number | null, retryable?: boolean, retryAfter?: number, reason?: AccountEnd }} more
   *   `retryAfter` is in milliseconds
   */
  constructor(code, detail, { status = null, retryable = false, retryAfter = 0, reason } = {}) {
    super(detail)
    this.name = 'RoostError'
    this.code = code
    this.status = status
    this.retryable = retryable
    this.retryAfter = retryAfter
    if (reason) this.reason = reason
  }
}

/**
 * Passes over a final refusal.
 * @param {RoostError} error
 */
export function unlessRetryable(error) {
  if (error.retryable) throw error
}

/**
 * Whether the same request may succeed later.
 * @param {RoostError} error
 */
export const isTemporary = error => error.retryable || error.status === 429

/**
 * Returns the reason of a node's refusal if it says that somebody has ended the access. An expired token has none.
 * @param {{ reason?: any }} refusal @returns {AccountEnd | undefined}
 */
export const accountEndIn = ({ reason }) =>
  (['disabled', 'deleted', 'removed', 'revoked'].includes(reason) ? reason : undefined)

/** The code with which nodes refuse a token that works again once its user has signed on. */
export const PAUSED = 'sign_on_required'

export const deletedGroup = () => new RoostError('unknown_conversation', 'the group was deleted', { status: 404 })

/**
 * Returns the error for a node before version 1.5. See rule 2.13 of docs/internals/sdk-behaviour.md.
 * @param {number} [status] of the response that has shown the node's age
 */
export const nodeTooOld = status => new RoostError('node_too_old',
  'this SDK needs Roost 1.5 or later, and the node is older: upgrade the nodes first', { status })
