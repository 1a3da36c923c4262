import { roost } from '../base/roost.js'
import { isGroup, leads } from '../base/text/summary.js'

// What the page offers to this user. A node checks each request by itself.

/**
 * @typedef {import('/client.js').User} User
 * @typedef {import('/client.js').Conversation} Conversation
 */

/** @param {User} person */
export const conversationWith = ({ id }) => roost.conversations().items
  .find(({ type, peer }) => id === roost.me?.id ? type === 'self' : peer?.id === id)

/**
 * A guest cannot begin a chat.
 * @param {User} person
 */
export const mayWriteTo = person => !roost.me?.guest || conversationWith(person) !== undefined

/** @param {Conversation} conversation */
export const mayAddTo = conversation =>
  !roost.me?.guest && (leads(conversation) || Boolean(conversation.role && conversation.membersAdd))

/**
 * Whether the user can choose which messages of a chat notify them.
 * @param {Conversation} conversation
 */
export const hasLevel = ({ type, role }) => isGroup({ type }) && role
