import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { newId } from '../../client/base/ids.js'

/** @typedef {import('/client.js').NewGroup} NewGroup */

const MAX_ATTEMPTS = 20

/**
 * Returns the function with which one form creates its group. A request whose response was lost may have created it,
 * so all attempts have the same id, and what the user has changed since is applied afterwards. The caller closes
 * the chat that the function gives.
 */
export function groupCreator() {
  const id = newId()
  /** @type {NewGroup[]} The last few attempts, the newest last. */
  let attempts = []
  return async (/** @type {NewGroup} */ wanted) => {
    const earlier = attempts
    attempts = [...earlier, wanted].slice(-MAX_ATTEMPTS)
    if (!earlier.length) return roost.createGroup({ ...wanted, conversationId: id })
    // A node refuses the id if the group exists and differs from this request.
    const chat = await roost.createGroup({ ...wanted, conversationId: id })
      .catch(error => error.status === 409 ? roost.open(id) : Promise.reject(error))
    await applyChanges(chat, wanted, earlier.flatMap(({ people }) => people)).catch(error => {
      chat.close()
      throw error
    })
    return chat
  }
}

/** @param {import('/client.js').Chat} chat @param {NewGroup} wanted @param {string[]} chosenEarlier */
async function applyChanges(chat, wanted, chosenEarlier) {
  const { name, people, type = 'group', description = '', visibility = 'private', history = 'joined' } = wanted
  const made = chat.conversation
  if (made.type !== type) {
    const option = t('Only admins may write')
    throw new Error(t('The group was created at an earlier attempt, so “{option}” cannot change.', { option }))
  }
  if (name && made.title !== name) await chat.rename(name)
  if ((made.description ?? '') !== description) await chat.setDescription(description)
  if (made.visibility !== visibility || made.history !== history) {
    await chat.setRules({ visibility, history, membersAdd: Boolean(wanted.membersAdd) })
  }
  await chat.loadMembers()
  const members = chat.members.map(({ id }) => id)
  const missing = people.filter(id => !members.includes(id))
  if (missing.length) await chat.addPeople(missing)
  const unwanted = members.filter(id => chosenEarlier.includes(id) && !people.includes(id))
  for (const id of unwanted) await chat.removePerson(id)
}
