import { roost } from '../base/roost.js'
import { isAdmin } from '../base/team.js'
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

/**
 * Whether the user counts as an admin of a group. The team's admins do in every open one.
 * @param {Conversation} conversation
 */
export const manages = conversation => leads(conversation) || (conversation.visibility === 'open' && isAdmin())

/**
 * Admins may silence and ban plain members, and the owner may do it to admins too.
 * @param {Conversation} conversation @param {{ role: string }} member
 */
export const mayRestrict = (conversation, { role }) => manages(conversation) && !conversation.closed &&
  (role === 'member' || (role === 'admin' && conversation.role === 'owner'))

/** @param {Conversation} conversation */
export const mayAddTo = conversation => !roost.me?.guest && !conversation.closed &&
  (manages(conversation) || Boolean(conversation.role && conversation.membersAdd))

/**
 * Whether the user may react to messages, pin them and press their buttons.
 * @param {Conversation} conversation
 */
export const mayRespond = ({ role, silencedUntil, closed }) => Boolean(role) && !silencedUntil && !closed

/**
 * Whether the user can choose which messages of a chat notify them.
 * @param {Conversation} conversation
 */
export const hasLevel = ({ type, role }) => isGroup({ type }) && role
