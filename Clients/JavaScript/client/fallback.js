import { fetchMessages } from './catalog.js'
import { isCutOff } from './conversation-copies.js'
import { isEvent } from './timeline.js'

/**
 * Stands in for a cluster that does not offer `state`: it fetches again after anything but a plain message.
 *
 * @typedef {import('./wire').Frame} Frame
 * @typedef {import('./core.js').Core} Core
 */

/**
 * Returns what a frame beside the conversations' logs has outdated, as frames for `fetchUpdates`.
 * @param {Core} core @param {Frame} frame @returns {Frame[]}
 */
export function outdatedBy({ state }, { op, operation, answer, conversation_id, marks, user }) {
  /** @param {string} id @param {object} [fields] */
  const outdated = (id, fields) => ({ op: 'outdated', conversation_id: id, ...fields })
  if (answer && operation.op !== 'send') return [outdated(operation.conversation_id, { target: operation.seq })]
  if (answer && operation.thread) return [outdated(operation.conversation_id, { thread: operation.thread })]
  if (op === 'receipts' && marks?.some((/** @type {any} */ { user_id }) => user_id === state.me)) {
    return state.conversations.get(conversation_id)?.unread ? [outdated(conversation_id)] : []
  }
  if (op !== 'user' || user.user_id !== state.me) return []
  // The user may have blocked or unblocked somebody.
  return [...state.conversations.values()].filter(({ left }) => !left)
    .flatMap(({ id, unread }) => (unread || isCutOff(state, id) ? outdated(id, { isAll: isCutOff(state, id) }) : []))
}

/**
 * Returns the `updated`, `skipped` and `reload` frames that belong after these, and has their conversations fetched.
 * @param {Core} core @param {Frame[]} frames @returns {Promise<Frame[]>}
 */
export async function fetchUpdates(core, frames) {
  const causes = frames.filter(({ op, thread, call, deleted, mentions }) =>
    ['changed', 'skipped', 'outdated'].includes(op) || (op === 'message' && (thread || call || deleted || mentions)))
  const updates = []
  for (const id of new Set(causes.map(({ conversation_id }) => conversation_id))) {
    const own = causes.filter(({ conversation_id }) => conversation_id === id)
    const reload = { op: 'reload', conversation_id: id }
    if (own.some(frame => frame.isAll || isEvent(frame))) updates.push(reload)
    const seqs = own.flatMap(({ target, thread }) => [target, thread]).filter(Boolean)
    updates.push(...await copies(core, id, [...new Set(seqs)]).catch(() => [reload]))
    core.catalog.refetch(id)
  }
  return updates
}

/** @param {Core} core @param {string} id @param {number[]} seqs @returns {Promise<Frame[]>} */
async function copies(core, id, seqs) {
  const found = await fetchMessages(core, id, seqs)
  const roots = found.flatMap(({ deleted, thread }) => (deleted && thread && !seqs.includes(thread) ? thread : []))
  found.push(...await fetchMessages(core, id, [...new Set(roots)]))
  return [
    ...found.map(message => ({ op: 'updated', conversation_id: id, message })),
    ...seqs.filter(seq => !found.some(each => each.seq === seq))
      .map(seq => ({ op: 'skipped', conversation_id: id, from: seq, to: seq })),
  ]
}
