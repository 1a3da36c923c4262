import { t } from '../language.js'
import { lifetime, nameOf, names, slowMode } from './summary.js'

/**
 * What has happened to a conversation, a sentence for each change.
 * @param {import('/client.js').ConversationEvent | import('/client.js').PinChange} event @returns {string[]}
 */
export function sentencesOf(event) {
  const name = event.sender ? nameOf(event.sender) : t('The operator')
  if (event.kind === 'pin') {
    return [event.pinned ? t('{name} pinned a message', { name }) : t('{name} unpinned a message', { name })]
  }
  const sentences = event.kind === 'members' ? ofMembers(event, name) : ofSettings(event.changed, name)
  const said = sentences.flatMap(sentence => sentence || [])
  return said.length ? said : [t('{name} changed the group', { name })]
}

/** @param {import('/client.js').MembersChanged} event @param {string} name */
function ofMembers({ sender, added, removed, roles }, name) {
  const [brought, taken] = [added, removed].map(people => people.filter(({ id }) => id !== sender?.id))
  const promoted = roles.filter(({ user, role }) => role !== 'member' || !added.some(({ id }) => id === user.id))
  return [
    brought.length < added.length && t('{name} joined', { name }),
    brought.length > 0 && t('{name} added {names}', { name, names: names(brought) }),
    taken.length < removed.length && t('{name} left', { name }),
    taken.length > 0 && t('{name} removed {names}', { name, names: names(taken) }),
    ...promoted.map(({ user, role }) => ofRole(role, nameOf(user))),
  ]
}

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
