import { t } from '../language.js'
import { handleOf, lifetime, nameOf, names, slowMode } from './summary.js'

/** @typedef {import('/client.js').User} User */

/**
 * The ids of the people in an event who share their name with a member, or with somebody else in the event.
 * @param {import('/client.js').ConversationEvent | import('/client.js').PinChange} event
 * @param {readonly User[]} members
 */
export function namesakesIn(event, members) {
  const moved = event.kind === 'members'
    ? [...event.added, ...event.removed, ...event.roles.map(({ user }) => user)] : []
  const named = [event.sender ?? [], moved, alsoJoinedIn(event)].flat().filter(({ username, deleted }) => username && !deleted)
  const lists = [idsByName(named), idsByName(members)]
  return named.filter(({ id, name }) => lists.some(ids => ids.get(name)?.some(other => other !== id)))
    .map(({ id }) => id)
}

/**
 * The list folds the lines of people who have joined one after the other into one event.
 * @param {any} event @returns {User[]}
 */
const alsoJoinedIn = event => event.alsoJoined ?? []

/** @type {WeakMap<readonly User[], Map<string, string[]>>} All lines of a chat share the index of its members. */
const indexes = new WeakMap()

/** @param {readonly User[]} people */
function idsByName(people) {
  let index = indexes.get(people)
  if (index) return index
  indexes.set(people, index = new Map())
  for (const { id, name } of people) index.set(name, [...index.get(name) ?? [], id])
  return index
}

/**
 * What has happened to a conversation, a sentence for each change.
 * @param {import('/client.js').ConversationEvent | import('/client.js').PinChange} event
 * @param {string} [me] the user's id @param {string[]} namesakes the ids of those whose name is not enough
 * @returns {string[]}
 */
export function sentencesOf(event, me, namesakes = []) {
  /** @param {User} person */
  const call = person => namesakes.includes(person.id) ? `${nameOf(person)} (${handleOf(person)})` : nameOf(person)
  const name = event.sender ? call(event.sender) : t('The operator')
  if (event.kind === 'pin') {
    return [event.pinned ? t('{name} pinned a message', { name }) : t('{name} unpinned a message', { name })]
  }
  const joiners = new Map([event.sender, ...alsoJoinedIn(event)].map(person => [person?.id, person]))
  if (joiners.size > 1) return [t('{names} joined', { names: names([...joiners.values()], 3, call) })]
  const sentences = event.kind === 'members' ? ofMembers(event, name, call, me) : ofSettings(event.changed, name)
  const said = sentences.flatMap(sentence => sentence || [])
  return said.length ? said : [t('{name} changed the group', { name })]
}

/**
 * @param {import('/client.js').MembersChanged} event @param {string} name @param {(person: User) => string} call
 * @param {string} [me]
 */
function ofMembers({ sender, added, removed, roles }, name, call, me) {
  const [brought, taken] = [added, removed].map(people => people.filter(({ id }) => id !== sender?.id && id !== me))
  const promoted = roles.filter(({ user, role }) => role !== 'member' || !added.some(({ id }) => id === user.id))
  /** @param {{ id: string }[]} people @param {string} [wanted] */
  const has = (people, wanted) => people.some(({ id }) => id === wanted)
  const [coming, going] = [{ name, names: names(brought, 2, call) }, { name, names: names(taken, 2, call) }]
  const moves = sender && sender.id === me ? [
    has(added, me) && t('You joined'), brought.length > 0 && t('You added {names}', coming),
    has(removed, me) && t('You left'), taken.length > 0 && t('You removed {names}', going),
  ] : [
    has(added, sender?.id) && t('{name} joined', coming), has(added, me) && t('{name} added you', coming),
    brought.length > 0 && t('{name} added {names}', coming),
    has(removed, sender?.id) && t('{name} left', going), has(removed, me) && t('{name} removed you', going),
    taken.length > 0 && t('{name} removed {names}', going),
  ]
  const changes = promoted.map(({ user, role }) => user.id === me ? ofOwnRole(role) : ofRole(role, call(user)))
  // An owner who follows nobody was named by an admin of the team, who need not be a member.
  const isNamed = sender && roles.length === 1 && roles[0].role === 'owner' && !added.length && !removed.length
  return isNamed ? [t('{change} (set by {name})', { change: changes[0], name })] : [...moves, ...changes]
}

/** @param {import('/client.js').Role} role */
const ofOwnRole = role => ({
  owner: t('You are now the owner'), admin: t('You are now an admin'), member: t('You are no longer an admin'),
})[role]

/** @param {import('/client.js').Role} role @param {string} name */
const ofRole = (role, name) => ({
  owner: t('{name} is now the owner', { name }),
  admin: t('{name} is now an admin', { name }),
  member: t('{name} is no longer an admin', { name }),
})[role]

/** @param {import('/client.js').ConversationChanged['changed']} changed @param {string} name */
function ofSettings(changed, name) {
  const { name: chat, avatar, ttl, visibility, history, slowSeconds, closed } = changed
  /** @param {string} change */
  const by = change => t('{change} (set by {name})', { change, name })
  return [
    'name' in changed &&
      (chat ? t('{name} named the group “{chat}”', { name, chat }) : t('{name} renamed the group', { name })),
    'avatar' in changed &&
      (avatar === null ? t('{name} removed the photo', { name }) : t('{name} changed the photo', { name })),
    visibility && by(visibility === 'open' ? t('Anybody can find and join this group') : t('This group is private')),
    history &&
      by(history === 'all' ? t('New members see earlier messages') : t('New members do not see earlier messages')),
    slowSeconds !== undefined && by(slowMode(slowSeconds)),
    ttl !== undefined && by(lifetime(ttl)),
    closed !== undefined &&
      (closed ? t('{name} closed the group', { name }) : t('{name} reopened the group', { name })),
  ]
}
