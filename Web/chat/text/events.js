import { t } from '../language.js'
import { lifetime, nameOf, names, slowMode } from './summary.js'

/**
 * What has happened to a conversation, a sentence for each change.
 * @param {import('/client.js').ConversationEvent | import('/client.js').PinChange} event
 * @param {string} [me] the user's id @returns {string[]}
 */
export function sentencesOf(event, me) {
  const name = event.sender ? nameOf(event.sender) : t('The operator')
  if (event.kind === 'pin') {
    return [event.pinned ? t('{name} pinned a message', { name }) : t('{name} unpinned a message', { name })]
  }
  const sentences = event.kind === 'members' ? ofMembers(event, name, me) : ofSettings(event.changed, name)
  const said = sentences.flatMap(sentence => sentence || [])
  return said.length ? said : [t('{name} changed the group', { name })]
}

/** @param {import('/client.js').MembersChanged} event @param {string} name @param {string} [me] */
function ofMembers({ sender, added, removed, roles }, name, me) {
  const [brought, taken] = [added, removed].map(people => people.filter(({ id }) => id !== sender?.id && id !== me))
  const promoted = roles.filter(({ user, role }) => role !== 'member' || !added.some(({ id }) => id === user.id))
  /** @param {{ id: string }[]} people @param {string} [wanted] */
  const has = (people, wanted) => people.some(({ id }) => id === wanted)
  const [coming, going] = [{ name, names: names(brought) }, { name, names: names(taken) }]
  const moves = sender && sender.id === me ? [
    has(added, me) && t('You joined'), brought.length > 0 && t('You added {names}', coming),
    has(removed, me) && t('You left'), taken.length > 0 && t('You removed {names}', going),
  ] : [
    has(added, sender?.id) && t('{name} joined', coming), has(added, me) && t('{name} added you', coming),
    brought.length > 0 && t('{name} added {names}', coming),
    has(removed, sender?.id) && t('{name} left', going), has(removed, me) && t('{name} removed you', going),
    taken.length > 0 && t('{name} removed {names}', going),
  ]
  return [...moves, ...promoted.map(({ user, role }) => user.id === me ? ofOwnRole(role) : ofRole(role, nameOf(user)))]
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
  const { name: chat, avatar, ttl, visibility, history, slowSeconds } = changed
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
  ]
}
