/**
 * @typedef {import('../base/wire').ConversationRecord} ConversationRecord
 * @typedef {import('../base/wire').Mark} Mark
 */

/**
 * @param {ConversationRecord} conversation @param {({ user_id: string } & Partial<Mark>)[]} marks
 * @returns {ConversationRecord}
 */
export function withMarks(conversation, marks) {
  const known = { ...conversation.marks }
  for (const { user_id, delivered = 0, read = 0, missed } of marks) {
    const before = known[user_id] ?? { delivered: 0, read: 0 }
    const seqs = { delivered: Math.max(before.delivered, delivered, read), read: Math.max(before.read, read) }
    known[user_id] = { ...before, ...seqs, ...(missed && delivered >= before.delivered && { missed }) }
  }
  return { ...conversation, marks: known }
}

/**
 * How far a member has received and read a message. Undefined if it was not sent to them.
 * @param {import('../base/wire').MemberRecord} member @param {ConversationRecord} conversation @param {number} seq
 */
function receiptOf({ user_id, delivered_seq = 0, read_seq = 0, missed }, { marks }, seq) {
  const since = marks?.[user_id]
  const covers = (/** @type {import('../base/wire').Missed} */ { from, to }) => from <= seq && seq <= to
  if (missed?.some(covers) || since?.missed?.some(covers)) return undefined
  const read = seq <= Math.max(read_seq, since?.read ?? 0)
  return { delivered: read || seq <= Math.max(delivered_seq, since?.delivered ?? 0), read }
}

/**
 * What is true of all other members to whom the user's message was sent. Nobody knows it of more than 100 members.
 * Disabled members count only if nobody else does.
 * @param {ConversationRecord} conversation @param {number} seq @param {string} me
 * @param {(user: string) => boolean} isDisabled @returns {'sent' | 'delivered' | 'read'}
 */
export function deliveryOf(conversation, seq, me, isDisabled = () => false) {
  if (seq === conversation.read_by_all) return 'read'
  const least = seq === conversation.delivered_to_all ? 'delivered' : 'sent'
  const others = othersIn(conversation, me)
  const receiptsAmong = (/** @type {typeof others} */ members) =>
    members.flatMap(member => receiptOf(member, conversation, seq) ?? [])
  const ofActive = receiptsAmong(others.filter(({ user_id }) => !isDisabled(user_id)))
  const receipts = ofActive.length > 0 ? ofActive : receiptsAmong(others)
  if (receipts.length === 0 || !receipts.every(({ delivered }) => delivered)) return least
  return receipts.every(({ read }) => read) ? 'read' : 'delivered'
}

/**
 * Returns the seqs for which `deliveryOf` may differ between two copies of a conversation, or null if it may for all.
 * @param {ConversationRecord | undefined} before @param {ConversationRecord | undefined} after @param {string} me
 * @returns {[number, number][] | null} ranges behind the first seq, up to the second
 */
export function changedDeliveries(before, after, me) {
  if (before === after) return []
  if (!before || !after) return null
  const [old, fresh] = [marksOf(before, me), marksOf(after, me)]
  if (old.length !== fresh.length || old.some(({ key }, index) => key !== fresh[index].key)) return null
  const moves = old.flatMap(({ seqs }, index) => seqs.map((seq, kind) => [seq, fresh[index].seqs[kind]]))
    .filter(([from, to]) => from !== to).flat()
  const ticks = [before, after].flatMap(({ read_by_all = 0, delivered_to_all = 0 }) => [read_by_all, delivered_to_all])
  const ranges = ticks.map(seq => /** @type {[number, number]} */ ([seq - 1, seq]))
  return moves.length ? [...ranges, [Math.min(...moves), Math.max(...moves)]] : ranges
}

/**
 * How far each other member has received and read. The `key` has all else that their receipts depend on.
 * @param {ConversationRecord} conversation @param {string} me
 */
function marksOf(conversation, me) {
  return othersIn(conversation, me).map(({ user_id, delivered_seq = 0, read_seq = 0, missed = [] }) => {
    const { delivered = 0, read = 0, missed: missedSince } = conversation.marks?.[user_id] ?? {}
    const key = [user_id, ...[...missed, ...missedSince ?? []].flatMap(({ from, to }) => [from, to])].join()
    return { key, seqs: [Math.max(delivered_seq, delivered, read_seq, read), Math.max(read_seq, read)] }
  })
}

/** @param {ConversationRecord} conversation @param {string} me */
const othersIn = ({ member_count, members }, me) =>
  (member_count > 100 ? [] : members.filter(({ user_id }) => user_id !== me))

/**
 * Who has a message, and who has read it. Up to 100 members that is known here.
 * @param {import('../core/core.js').Core} core @param {import('../../client').Message} message
 * @returns {Promise<import('../../client').Receipt[]>}
 */
export async function receiptsOf({ http, people, state, views }, message) {
  const { conversationId: id, seq, sender, thread, alsoInMain } = message
  // Read marks say nothing about threads.
  const isInMain = !thread || alsoInMain
  const conversation = state.conversations.get(id)
  if (seq === null || !conversation) return []
  if (conversation.member_count > 100) {
    const { receipts } = await http.get(`/conversations/${id}/messages/${seq}/receipts`)
    return receipts.map((/** @type {any} */ each) =>
      ({ user: people.learn(each), delivered: true, read: isInMain && each.read }))
  }
  return conversation.members.filter(({ user_id }) => user_id !== sender.id).map(member => {
    const receipt = receiptOf(member, conversation, seq) ?? { delivered: false, read: false }
    return { user: views.person(member.user_id), ...receipt, read: isInMain && receipt.read }
  })
}
