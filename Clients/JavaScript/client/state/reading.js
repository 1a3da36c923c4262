import { isCutOff } from './conversation-copies.js'
import { isInMain } from './copies.js'
import { between } from '../base/sorted.js'

/**
 * The user's own read mark, which is shown before a node has it.
 *
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 */

/**
 * Returns the read mark and the counts to show. Nodes take no read marks from former members, so all counts as read.
 * @param {Partial<ConversationRecord>} conversation
 */
export function reading({ left, last_seq = 0, read_seq = 0, own_read: own, ...told }) {
  const { unread = 0, mentions = 0, thread_unread = 0, thread_mentions = 0 } = left ? {} : told
  const total = left ? 0 : told.total_unread ?? unread + thread_unread
  // An answer that has held the mark back is unread once it ends.
  const isAhead = own && own.seen > read_seq && (own.held_by || own.seq === own.seen)
  const shown = isAhead ? Math.min(unread, own.unread ?? unread) : unread
  return {
    readSeq: left ? last_seq : Math.max(read_seq, own?.seq ?? 0),
    unread: shown,
    mentions: Math.min(mentions, shown),
    threadUnread: thread_unread,
    threadMentions: thread_mentions,
    totalUnread: total - (unread - shown),
  }
}

/**
 * Returns the user's mark after they have seen the messages up to `wanted`, unless that changes nothing. It stays
 * before an answer that is still being written, because nodes push nothing that it has passed.
 * @param {import('./state.js').State} state @param {string} id @param {number} wanted
 * @param {number} [unread] how many come after it @returns {import('../base/wire').OwnRead | undefined}
 */
export function seeing(state, id, wanted, unread) {
  const known = state.conversations.get(id)
  if (!known || known.left) return undefined
  const { own_read: own = { seq: 0, seen: 0 }, read_seq = 0 } = known
  const seen = Math.max(wanted, own.seen)
  const passed = between(state.timelines.get(id)?.messages ?? [], Math.max(read_seq, own.seq), seen)
  const held_by = [...passed, known.last_message].find(each =>
    each?.streaming && (isInMain(each) || !state.hasThreads) && !isCutOff(state, id) &&
    each.seq > Math.max(read_seq, own.seq) && each.seq <= seen)?.seq
  const seq = held_by ? held_by - 1 : seen
  // Where replies stand among the messages, a mark that the main line has passed may still read some.
  const floor = (!state.hasThreads && known.thread_unread) || known.presumed_read === read_seq ? 0 : read_seq
  if (seq <= Math.max(floor, own.seq) && seen <= Math.max(floor, own.seen)) return undefined
  return { seq, seen, held_by, unread: seen === wanted ? unread : own.unread }
}

/**
 * Tells a node of the user's mark.
 * @param {import('../core/core.js').Core} core @param {string} id @param {number} seq
 */
export function sayRead({ state, tabs }, id, seq) {
  if (seq) tabs.ask('say', { op: 'read', conversation_id: id, seq, ...(!state.hasThreads && { threads: true }) })
}
