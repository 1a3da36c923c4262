/**
 * @typedef {import('./wire').ConversationRecord} ConversationRecord
 * @typedef {import('./wire').Mark} Mark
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
 * @param {import('./wire').MemberRecord} member @param {ConversationRecord} conversation @param {number} seq
 */
function receiptOf({ user_id, delivered_seq = 0, read_seq = 0, missed }, { marks }, seq) {
  const since = marks?.[user_id]
  const covers = (/** @type {import('./wire').Missed} */ { from, to }) => from <= seq && seq <= to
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
  const others = conversation.member_count > 100 ? [] : conversation.members.filter(({ user_id }) => user_id !== me)
  const receiptsAmong = (/** @type {typeof others} */ members) =>
    members.flatMap(member => receiptOf(member, conversation, seq) ?? [])
  const ofActive = receiptsAmong(others.filter(({ user_id }) => !isDisabled(user_id)))
  const receipts = ofActive.length > 0 ? ofActive : receiptsAmong(others)
  if (receipts.length === 0 || !receipts.every(({ delivered }) => delivered)) return least
  return receipts.every(({ read }) => read) ? 'read' : 'delivered'
}

/**
 * Who has a message, and who has read it. Up to 100 members that is known here.
 * @param {import('./core.js').Core} core @param {import('../client').Message} message
 * @returns {Promise<import('../client').Receipt[]>}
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
