import { newId } from '../client/ids.js'
import { t } from '../language.js'
import { roost } from '../roost.js'

/** @typedef {import('/client.js').NewGroup} NewGroup */

/**
 * Returns the function with which one form creates its group. A request whose response was lost may have created it,
 * so all attempts have the same id, and what the user has changed since is applied afterwards.
 */
export function groupCreator() {
  const id = newId()
  let isRetry = false
  return async (/** @type {NewGroup} */ wanted) => {
    const mayExist = isRetry
    isRetry = true
    const chat = await roost.createGroup({ ...wanted, id })
    if (mayExist) await applyChanges(chat, wanted)
    return chat
  }
}

/** @param {import('/client.js').Chat} chat @param {NewGroup} wanted */
async function applyChanges(chat, wanted) {
  const { name, people, type = 'group', description = '', visibility = 'private', history = 'joined' } = wanted
  const made = chat.conversation
  if (made.type !== type) {
    const option = t('Only admins may write')
    throw new Error(t('The group was created at an earlier attempt, so “{option}” cannot change.', { option }))
  }
  if (made.title !== name) await chat.rename(name)
  if ((made.description ?? '') !== description) await chat.setDescription(description)
  if (made.visibility !== visibility || made.history !== history) {
    await chat.setRules({ visibility, history, membersAdd: Boolean(wanted.membersAdd) })
  }
  await chat.loadMembers()
  const members = chat.members.map(({ id }) => id).filter(id => id !== roost.me?.id)
  const missing = people.filter(id => !members.includes(id))
  if (missing.length) await chat.addPeople(missing)
  for (const id of members.filter(id => !people.includes(id))) await chat.removePerson(id)
}
