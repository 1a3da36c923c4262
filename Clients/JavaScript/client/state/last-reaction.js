import { without } from './copies.js'

/** @typedef {import('../base/wire').ConversationRecord} ConversationRecord */

/**
 * Returns a conversation with the latest reaction of somebody else to a message of the user's (rule 6.14).
 * @param {ConversationRecord} conversation @param {import('../base/wire').MessageRecord} copy of a changed message
 * @param {import('../base/wire').Change[]} changes that have led to the copy @param {string} me
 * @returns {ConversationRecord}
 */
export function withLastReaction(conversation, copy, changes, me) {
  let { reaction } = conversation
  for (const { kind, seq = 0, users } of copy.sender_id === me ? changes : []) {
    for (const { user_id, emoji } of kind === 'reactions' && seq >= (reaction?.seq ?? 0) ? users : []) {
      if (user_id !== me && emoji.length) reaction = { seq, target: copy.seq, user_id, emoji: emoji.at(-1) }
      else if (reaction?.target === copy.seq && reaction.user_id === user_id) reaction = undefined
    }
  }
  if (reaction?.target === copy.seq && !copy.reactions?.[reaction.emoji]) reaction = undefined
  if (reaction === conversation.reaction) return conversation
  return reaction ? { ...conversation, reaction } : without(conversation, ['reaction'])
}
