import { findGroups, groupsPage } from '../model/groups.js'
import { isID } from '../model/people.js'
import { html } from '../draw/elements.js'

const { h1, p, code } = html

/**
 * Leads to whatever has an id, and to the people or groups that have a name.
 * @type {import('./visit.js').Page}
 */
export const find = {
  title: (text) => (text ? `Find ${text}` : 'Find'),
  async load({ admin }, text) {
    if (!isID(text)) return location.replace(await pageOfName(admin, text))
    const kinds = ['messages', 'users', 'conversations']
    const answers = await Promise.allSettled(kinds.map((kind) => admin.get(`/admin/${kind}/${text}`)))
    const found = kinds.find((_, index) => answers[index].status === 'fulfilled')
    if (found) return location.replace(`#/${found}/${text}`)
    const other = answers.find((answer) => answer.status === 'rejected' && answer.reason.status !== 404)
    if (other?.status === 'rejected') throw other.reason
    return { isUnknown: true }
  },
  draw: (_, loaded, text) =>
    isID(text) && [
      h1({ class: 'title' }, 'Looking for an id'),
      loaded && p('No message, user or conversation has the id ', code(text), '.'),
    ],
}

/**
 * A whole username that matches nobody else leads to that user. Any other text leads to the list of matching
 * people, or to that of groups if only groups match.
 * @param {import('../model/admin.js').Admin} admin
 * @param {string} text
 */
async function pageOfName(admin, text) {
  const query = encodeURIComponent(text)
  /** @type {import('../model/people.js').Account[] | null} */
  const matches = text ? await admin.getIfThere(`/admin/users?q=${query}`) : null
  const groups = matches?.length === 0 ? await findGroups(admin, { text }).catch(() => null) : null
  if (groups?.conversations.length) return groupsPage({ text })
  const only = matches?.length === 1 ? matches[0] : null
  return only && only.username.toLowerCase() === text.toLowerCase() ? `#/users/${only.user_id}` : `#/people/${query}`
}
