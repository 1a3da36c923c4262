import { decoded, list } from '../draw/words.js'
import { isID } from './people.js'

/**
 * What a call does, in the passive. Users are given by id or username.
 * @typedef {[subject: string | string[], done: string]} Deed
 * @typedef {Record<string, string | undefined>} Fields
 */

/** @type {Record<string, string>} */
const memberActions = {
  add: 'added to',
  remove: 'removed from',
  promote: 'promoted in',
  demote: 'demoted in',
  ban: 'banned from',
  unban: 'freed from a ban or silence in',
  silence: 'silenced in',
}

/**
 * Every audited call. It gets the first `*` of its path, and the values of the line's `what`.
 * @type {Record<string, (name: string, what: Fields) => Deed>}
 */
const deeds = {
  'POST /admin/login/begin': () => ['A sign-in', 'begun'],
  'POST /admin/login/finish': () => ['The dashboard', 'opened'],
  'POST /admin/users': (_, { username = 'An account', role, guest }) => [
    username,
    role === 'admin' ? 'created as an admin' : guest === 'true' ? 'created as a guest' : 'created',
  ],
  'POST /api/register': (_, { username = 'An account' }) => [username, 'registered as an admin'],
  'POST /admin/users/*/disable': (user) => [[user], 'disabled'],
  'POST /admin/users/*/enable': (user) => [[user], 'enabled'],
  'POST /admin/users/*/removal': (user) => [[user], 'removed from the team'],
  'DELETE /admin/users/*': (user) => [[user], 'deleted'],
  'POST /admin/users/*/logout': (user) => [[user], 'logged out'],
  'POST /admin/users/*/password': (user) => [[user], 'given a new password'],
  'POST /admin/users/*/reset-link': (user) => [[user], 'given a reset link'],
  'DELETE /admin/users/*/totp': (user) => [[user], 'allowed to log in without their second factor'],
  'DELETE /admin/users/*/tokens/*': (user) => [[user], 'disconnected from an agent'],
  'POST /admin/team': () => ['The team', 'set up'],
  'PUT /api/team': () => ['A setting of the team', 'changed'],
  'POST /api/team/invites': () => ['An invite', 'created'],
  'DELETE /api/team/invites/*': () => ['An invite', 'revoked'],
  'PUT /api/team/people/*': (user, what) => [[user], personChange(what)],
  'POST /api/team/people/*/reset-link': (user) => [[user], 'given a reset link'],
  'POST /api/team/people/*/removal': (user) => [[user], 'removed from the team'],
  'PUT /api/team/ownerless/*': (_, { owner }) => [owner ? [owner] : 'A member', 'made the owner of a group'],
  'DELETE /admin/conversations/*': () => ['A group', 'deleted'],
  'PUT /admin/users/*/role': (user, { role }) => [
    [user],
    role ? `made ${role === 'admin' ? 'an admin' : 'a plain user'}` : 'given another role',
  ],
  'PUT /admin/users/*/bot': (user, { bot }) => [[user], bot === 'false' ? 'unmarked as a bot' : 'marked as a bot'],
  'PUT /admin/users/*/public': (user, what) => [[user], `${what.public === 'false' ? 'unmarked' : 'marked'} as public`],
  'PUT /admin/users/*/link': (user) => [[user], 'linked to a provider’s user'],
  'DELETE /admin/users/*/link': (user) => [[user], 'unlinked'],
  'POST /admin/readmissions': () => ['A provider’s user', 'let back in'],
  'DELETE /admin/conversations/*/incoming-hooks/*': () => ['An incoming webhook', 'revoked'],
  'DELETE /admin/conversations/*/invites/*': () => ['An invite link', 'revoked'],
  'POST /admin/invites': () => ['An invite', 'created'],
  'DELETE /admin/invites/*': () => ['An invite', 'revoked'],
  'POST /admin/conversations/*/members': (_, { action = '', users }) => [
    users?.split(',').filter(isID) ?? 'A member',
    `${memberActions[action] ?? 'changed in'} a conversation`,
  ],
  'DELETE /admin/conversations/*/messages/*': () => ['A message', 'deleted'],
  'DELETE /admin/reports/*/*': () => ['A report', 'closed'],
  'POST /admin/drain': () => ['This node', 'drained'],
  'POST /admin/take-over': () => ['The restored cluster', 'told to take over'],
  'POST /admin/leave': (_, { node_id = 'A node' }) => [node_id, 'told to leave the cluster'],
  'POST /admin/remove': (_, { node_id = 'A node' }) => [node_id, 'removed from the cluster'],
  'POST /admin/replication': (_, { replication }) => [
    'The number of copies',
    replication ? `set to ${replication}` : 'changed',
  ],
  'POST /admin/keys/rotate': () => ['The signing key', 'rotated'],
  'DELETE /admin/keys/*': () => ['A signing key', 'removed'],
  'POST /admin/apikeys': (_, { apikey = '' }) => [apiKey(apikey), 'created'],
  'POST /admin/apikeys/*/rotate': (key, { apikey }) => [apiKey(apikey ?? key), 'rotated'],
  'DELETE /admin/apikeys/*': (key) => [apiKey(key), 'revoked'],
  'POST /admin/hooks/*/pause': (name) => [`The webhook ${name}`, 'paused'],
  'POST /admin/hooks/*/resume': (name) => [`The webhook ${name}`, 'resumed'],
  'POST /admin/data/begin': () => ['A backup, export or import', 'started'],
  'POST /admin/data/read': () => ['Data', 'read for a backup or export'],
  'POST /admin/data/piece': () => ['Data', 'read for a backup'],
  'GET /admin/data/files/*': () => ['A file', 'read for a backup or export'],
  'PUT /admin/data/uploads/*': () => ['A file', 'imported'],
  'POST /admin/data/losses': () => ['The list of damaged data', 'read for a backup or export'],
  'POST /admin/data/import': () => ['Data', 'imported'],
  'POST /admin/data/backed-up': () => ['A backup', 'completed'],
}

/** @param {Fields} what */
const personChange = ({ role, guest, disabled }) =>
  [
    role && (role === 'admin' ? 'made an admin' : 'made a plain user'),
    guest && (guest === 'true' ? 'made a guest' : 'made a member'),
    disabled && (disabled === 'true' ? 'disabled' : 'enabled'),
  ].filter(Boolean).join(' and ') || 'changed'

const apiKey = (/** @type {string} */ name) => (name && !isID(name) ? `The API key ${name}` : 'An API key')

/**
 * The deed of a line of the audit log. Null for a call that this page does not know.
 * @param {Fields} line
 * @returns {Deed | null}
 */
export function deedOf({ method, path = '', what = '' }) {
  const parts = `${method} ${path}`.split('/').filter(Boolean)
  const pairs = what.replace(/^apikey:([^/]*)\S*/, 'apikey=$1').matchAll(/(\w+)=(.*?)(?= \w+=|$)/g)
  const values = Object.fromEntries([...pairs].map(([, key, value]) => [key, value]))
  for (const [call, deed] of Object.entries(deeds)) {
    const pattern = call.split('/')
    if (pattern.length === parts.length && pattern.every((part, index) => part === '*' || part === parts[index]))
      return deed(decoded(parts[pattern.indexOf('*')] ?? ''), values)
  }
  return null
}

/**
 * A line of the audit log in words: "daniel", " was disabled by eve".
 * @param {Fields} line
 * @param {Map<string, string>} names of users, by their ids
 * @returns {{ subject: string, text: string }}
 */
export function audited(line, names) {
  const { by = '', from, status = '200' } = line
  if (by === 'unknown') {
    const why = status === '401' ? 'for a wrong or missing token' : `with status ${status}`
    return { subject: `A call from ${from}`, text: ` was refused ${why}` }
  }
  const [who, done] = deedOf(line) ?? ['A change', 'made']
  const subjects = typeof who === 'string' ? [who] : who.map((user) => names.get(user) ?? user)
  const actor = by === 'loopback' ? '' : ` by ${names.get(by) ?? by}`
  const text = status.startsWith('2')
    ? ` ${subjects.length > 1 ? 'were' : 'was'} ${done}${actor}`
    : ` could not be ${done}${actor} (status ${status})`
  return { subject: list(subjects, 4), text }
}

/**
 * The ids of the users whom a line of the audit log names.
 * @param {Fields} line
 */
export const usersOf = (line) => [deedOf(line)?.[0] ?? [], line.by ?? []].flat().filter(isID)
