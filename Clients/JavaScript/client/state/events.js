import { without } from './copies.js'
import { Memo } from '../base/memo.js'

/** @typedef {import('../../client').ConversationEvent} ConversationEvent */

const OPERATOR = '00000000-0000-0000-0000-000000000000'

/** @type {Memo<ConversationEvent>} */
const events = new Memo()

/**
 * Returns the earlier events that a change of name or avatar replaces, as a node's history gives them from then on.
 * @template {Record<string, any>} Held @param {Record<string, any>} change @param {Held[]} held
 * @returns {Held[]}
 */
export function replacedBy({ kind, seq, changed = ['name'] }, held) {
  if (kind !== 'conversation' || !(changed.includes('name') || changed.includes('avatar'))) return []
  return held.filter(each => each.kind === kind && each.seq < seq && !each.replaced)
    .map(each => ({ ...without(each, ['name', 'avatar']), replaced: true }))
}

/**
 * Who joined, left or changed what, as applications see it.
 * @param {Record<string, any>} record a `changed` frame without a `target`
 * @param {import('../core/people.js').People} people
 */
export function eventOf(record, people) {
  const { id, conversation_id: conversationId, seq, sender_id, kind, added = [], removed = [], roles = {} } = record
  const user = (/** @type {string} */ id) => people.get(id)
  const sender = sender_id === OPERATOR ? null : user(sender_id)
  return events.get(record, [sender, ...[...added, ...removed, ...Object.keys(roles)].map(user)], () => {
    const common = { id, conversationId, seq, sender, kind, sentAt: Math.round(record.sent_at * 1_000) }
    if (kind === 'members') {
      const given = Object.entries(roles).map(([id, role]) => ({ user: user(id), role }))
      return { ...common, added: added.map(user), removed: removed.map(user), roles: given }
    }
    // Nodes of version 1.0 did not note which of name and avatar had changed.
    const keys = /** @type {string[]} */ (record.changed ?? [])
    const changes = keys.map(key => [key === 'slow_seconds' ? 'slowSeconds' : key, record[key]])
    return { ...common, changed: Object.fromEntries(changes) }
  })
}
