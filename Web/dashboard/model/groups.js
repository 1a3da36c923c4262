/**
 * @typedef {{
 *   id: string, type: 'group' | 'channel', name: string | null, visibility: 'private' | 'open', member_count: number,
 *   created_at: string
 * }} Group
 * @typedef {{ text?: string, cursor?: string }} Place
 */

/**
 * A page of the groups and channels whose names have words that begin with those of the text.
 * @param {import('./admin.js').Admin} admin @param {Place} place
 * @returns {Promise<{ conversations: Group[], next_cursor: string | null }>}
 */
export const findGroups = (admin, place) => admin.get(`/admin/conversations?${queryOf(place)}`)

/**
 * The address at which the dashboard shows that page.
 * @param {Place} place
 */
export const groupsPage = (place) => `#/groups/${encodeURIComponent(queryOf(place))}`

/** @param {Place} place */
const queryOf = ({ text, cursor }) =>
  [text && `q=${encodeURIComponent(text)}`, cursor && `cursor=${encodeURIComponent(cursor)}`].filter(Boolean).join('&')

/** @param {Group} group */
export const nameOf = (group) => group.name ?? `A ${group.type} without a name`

/** @param {Group} group */
export const kindOf = (group) => `${group.visibility} ${group.type}`

/** @param {Group} group @returns {import('../parts/confirm.js').Change} */
export const deleteGroup = ({ id, type, name }) => ({
  title: `Delete this ${type} for everybody?`,
  button: `Delete ${type}`,
  // The page collapses white space, so the name is typed as it is shown.
  typed: name?.replace(/\s+/g, ' ').trim() || id.slice(0, 8),
  isGrave: true,
  done: `The ${type} is deleted.`,
  what: 'Its messages, files, invites and incoming webhooks are erased. This cannot be undone.',
  carryOut: (admin) => admin.delete(`/admin/conversations/${id}`),
  nextPage: '#/groups',
})
