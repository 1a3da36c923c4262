import { asChange, isAltered, isShown } from './message-changes.js'
import { isInMain } from './replies.js'

/**
 * A conversation's `unread` and `mentions`, which count its main line. A node gives the numbers; `counted` lists the
 * messages in them that this device has seen, so that it can take one out again without asking.
 *
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {import('./wire').MessageRecord} MessageRecord
 * @typedef {import('./wire').Counted} Counted
 */

/** For older ones a node is asked. */
export const MAX_COUNTED = 256
/** A node's numbers may already lack a message that is deleted or expires within so many seconds of them. */
const UNSURE_FOR = 10

/** @param {Pick<MessageRecord, 'mentions'>} message @param {string} me */
export const isMentioned = ({ mentions = [] }, me) => mentions.includes(me) || mentions.includes('all')

/**
 * Those that are still in the numbers.
 * @param {ConversationRecord} conversation
 */
export const stillCounted = ({ counted = [] }) => counted.filter(({ gone }) => !gone)

/**
 * The read mark and the counts to show. Nodes take no read marks from former members, so their devices could agree on
 * nothing but that all is read. What the user has seen does not count while an answer holds the mark back.
 * @param {Partial<ConversationRecord>} conversation @returns {Partial<ConversationRecord>}
 */
export function reading(conversation) {
  const { left, last_seq, read_seq = 0, held_by = 0, seen_to = 0 } = conversation
  if (left) return { read_seq: last_seq }
  return held_by > read_seq ? countAfter(/** @type {ConversationRecord} */ (conversation), seen_to) : conversation
}

/**
 * The frame for having seen the messages up to `wanted`, unless that changes nothing. The read mark stays before an
 * answer that is still being written, because nodes push nothing that it has passed.
 * @param {import('./state.js').State} state @param {string} id @param {number} wanted
 * @param {number} [unread] how many come after it @param {boolean} [isCutOff] no answer will end for this user
 */
export function seeing({ conversations, timelines }, id, wanted, unread, isCutOff) {
  const known = conversations.get(id)
  const { read_seq = 0, held_by, seen_to = 0 } = known ?? {}
  const seq = Math.max(wanted, seen_to)
  const answer = [...timelines.get(id)?.messages ?? [], known?.last_message]
    .find(each => !isCutOff && each?.streaming && isInMain(each) && each.seq > read_seq && each.seq <= seq)?.seq
  if (known?.left || (answer ? answer === held_by && seq === seen_to : seq <= read_seq && !known?.unread)) return
  const fields = answer ? { seq: answer - 1, held: { held_by: answer, seen_to: seq } } : seq === wanted && { unread }
  return { op: 'read', conversation_id: id, seq, ...fields }
}

/**
 * After a message has been seen.
 * @param {ConversationRecord} conversation @param {MessageRecord} message @param {string} me
 * @param {boolean} isNews the numbers do not have it yet @param {Set<string>} [blocked] @returns {ConversationRecord}
 */
export function count(conversation, message, me, isNews, blocked) {
  const { seq, sender_id, deleted, expires_at, call } = message
  // The user has seen a call that they answered or declined.
  if (call?.outcome === 'answered' || call?.outcome === 'declined') return conversation
  const { read_seq = 0, cleared_to = 0, unread = 0, mentions = 0, counted = [] } = conversation
  if (sender_id === me || deleted || seq <= Math.max(read_seq, cleared_to)) return conversation
  if (!isInMain(message) || counted.some(each => each.seq === seq)) return conversation
  const entry = { seq, ...mentionIn(message, me, blocked), ...(expires_at && { expires_at }) }
  const next = { ...conversation, counted: [...counted, entry].sort((a, b) => a.seq - b.seq).slice(-MAX_COUNTED) }
  return isNews ? { ...next, unread: unread + 1, mentions: mentions + Number(entry.mention) } : next
}

/**
 * A mention by somebody whom the user has blocked does not count, but it does again once they are unblocked.
 * @param {Record<string, any>} message or an edit @param {string} me @param {Set<string>} [blocked]
 */
function mentionIn(message, me, blocked) {
  const { sender_id: by } = message
  return isMentioned(message, me) ? { mention: !blocked?.has(by), by } : { mention: false }
}

/**
 * After the user has blocked or unblocked somebody. A node is asked for the numbers.
 * @param {ConversationRecord} conversation @param {Set<string>} blocked @returns {ConversationRecord}
 */
export function withBlocked(conversation, blocked) {
  if (!conversation.counted?.some(({ by }) => by)) return conversation
  const counted = conversation.counted.map(each => (each.by ? { ...each, mention: !blocked.has(each.by) } : each))
  return { ...conversation, counted }
}

/**
 * Whether its `mentions` may change when the user blocks or unblocks somebody.
 * @param {ConversationRecord} conversation
 */
export function dependsOnBlocks(conversation) {
  const { left, mentions, unread = 0 } = conversation
  const listed = stillCounted(conversation)
  return !left && Boolean(mentions || unread > listed.length || listed.some(({ by }) => by))
}

/**
 * Without messages that are deleted or have expired.
 * @param {ConversationRecord} conversation @param {(entry: Counted) => boolean} isGone
 * @param {boolean} isNews the numbers still have them @returns {ConversationRecord}
 */
export function uncount(conversation, isGone, isNews = true) {
  const gone = stillCounted(conversation).filter(isGone)
  if (gone.length === 0) return conversation
  const counted = conversation.counted?.map(entry => (gone.includes(entry) ? { seq: entry.seq, gone: true } : entry))
  return isNews ? less({ ...conversation, counted }, gone) : { ...conversation, counted }
}

/**
 * After an edit has replaced whom a message mentions.
 * @param {ConversationRecord} conversation @param {import('./wire').Change} edit @param {string} me
 * @param {boolean} isNews @param {Set<string>} [blocked] @returns {ConversationRecord}
 */
export function withMention(conversation, edit, me, isNews, blocked) {
  const entry = stillCounted(conversation).find(each => each.seq === edit.target)
  if (!entry) return conversation
  const edited = { ...entry, by: undefined, ...mentionIn(edit, me, blocked) }
  const counted = conversation.counted?.map(each => (each === entry ? edited : each))
  const more = isNews ? Number(edited.mention) - Number(entry.mention) : 0
  return { ...conversation, counted, mentions: Math.max(0, (conversation.mentions ?? 0) + more) }
}

/**
 * Without the messages up to `seq`, which are read or cleared. Unless it is known how many come after it, there can't
 * be more than fit behind it.
 * @param {ConversationRecord} conversation @param {number} seq @param {number} [left] @returns {ConversationRecord}
 */
export function countAfter(conversation, seq, left) {
  const passed = stillCounted(conversation).filter(each => each.seq <= seq)
  const next = less({ ...conversation, counted: conversation.counted?.filter(each => each.seq > seq) }, passed)
  const room = Math.max(0, (conversation.last_message?.seq ?? conversation.last_seq) - seq)
  const unread = left ?? Math.min(next.unread, room)
  return { ...next, unread, mentions: Math.min(next.mentions, unread) }
}

/** @param {ConversationRecord} conversation which does not list them any more @param {Counted[]} entries */
function less(conversation, entries) {
  /** @param {Counted[]} some */
  const mentioning = some => some.filter(({ mention }) => mention).length
  const staying = stillCounted(conversation)
  const unread = Math.max(staying.length, (conversation.unread ?? 0) - entries.length)
  const mentions = Math.max(mentioning(staying), (conversation.mentions ?? 0) - mentioning(entries))
  return { ...conversation, unread, mentions }
}

/**
 * Whether an answer of a node lacks messages, changes or a clearing that are known here.
 * @param {ConversationRecord} known @param {ConversationRecord} told
 */
export const isBehind = (known, told) =>
  told.last_seq < known.last_seq || (told.cleared_to ?? Infinity) < (known.cleared_to ?? 0)

/**
 * Whether the numbers of an answer are older than those that are known here.
 * @param {ConversationRecord} known @param {ConversationRecord} told
 */
export const isOlder = (known, told) => isBehind(known, told) || (told.read_seq ?? 0) < (known.read_seq ?? 0)

/**
 * Whether only a node can say what the numbers and the last message are after this frame.
 * @param {ConversationRecord} before @param {ConversationRecord} after @param {import('./wire').Frame} frame
 * @param {number} now the cluster's time, in seconds @returns {boolean}
 */
export function needsRecount(before, after, frame, now) {
  const { op, operation, answer, conversation: told } = frame
  if (after.left || after === before) return false
  if (losesLastMessage(before, after)) return true
  if (op === 'conversation') {
    const lacksLast = isBehind(before, told) && !isShown(after.last_message)
    return Boolean(told.type && isOlder(before, told) && (after.unread || lacksLast))
  }
  const [listed, unread] = [stillCounted(after).length, after.unread ?? 0]
  // Who has read only a part has to know each message of the rest.
  if (listed > unread || (after.read_seq !== before.read_seq && listed < unread)) return true
  if (answer && operation.op !== 'send') {
    // The messages that the user's own change has overtaken will not look new.
    return answer.seq > before.last_seq + 1 || needsRecount(before, after, asFrame(operation, answer), now)
  }
  const isRecent = now < (before.counted_at ?? -Infinity) + UNSURE_FOR
  const hasMoved = unread !== before.unread || after.mentions !== before.mentions
  return (isRecent && hasMoved && (op === 'changed' || op === 'expired')) || concernsUnlisted(before, frame)
}

/** @param {import('./wire').Operation} operation @param {{ seq: number }} answer */
const asFrame = (operation, answer) => ({ ...asChange(operation, answer), op: 'changed' })

/**
 * Whether another message may be the last one now. Nothing is left before one that was cleared.
 * @param {ConversationRecord} before @param {ConversationRecord} after
 */
function losesLastMessage({ last_message: was }, { last_message: is, cleared_to = 0 }) {
  const seq = (is ?? was)?.seq ?? 0
  return seq > cleared_to && !isShown(is) && (isShown(was) || seq !== was?.seq)
}

/**
 * Whether the frame deletes or edits a message of which it is unknown how it was counted.
 * @param {ConversationRecord} conversation as it was before @param {import('./wire').Frame} frame
 */
function concernsUnlisted({ read_seq = 0, cleared_to = 0, last_seq, unread, counted = [] }, frame) {
  const { op, kind, seq, target = seq } = frame
  if (!isInMain(frame)) return false
  if (frame.for === 'me') return true
  if (!(target > Math.max(read_seq, cleared_to))) return false
  const entry = counted.find(each => each.seq === target)
  // It is unknown whether the node's last numbers were from before or after the deletion or the edit.
  if (op === 'message') return Boolean(unread && seq <= last_seq && isAltered(frame) && !entry?.gone)
  const mayChangeThem = kind === 'delete' || (kind === 'edit' && frame.mentions !== undefined)
  return op === 'changed' && mayChangeThem && !entry && seq > last_seq
}
