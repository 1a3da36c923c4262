/**
 * What operators can do for the users of an identity provider.
 * @typedef {import('../parts/confirm.js').Change} Change
 */

/** @param {string} id @param {string} name @returns {Change} */
export const link = (id, name) => ({
  title: `Link ${name} to a provider’s user?`,
  button: 'Link',
  done: `${name} is linked.`,
  what:
    `That person then signs in to this account, and reads all that ${name} can. ` +
    'An account that they have had until now is disabled, and its groups move to this one.',
  fields: [{ name: 'to', label: 'Who they are at the provider, such as acme:una', value: '' }],
  carryOut: (admin, { to }) => admin.put(`/admin/users/${id}/link`, { to: to.trim() }),
  secret: ({ groups_not_moved: groups = [] }) =>
    groups.length ? { title: `${name} is linked, but not all groups moved`, what: reasons(groups), text: null } : null,
})

/** @param {{ id: string, name: string | null, reason: string }[]} groups */
const reasons = (groups) => groups.map(({ id, name, reason }) => `${name ?? id}: ${reason}.`).join(' ')

/** @param {string} id @param {string} name @returns {Change} */
export const unlink = (id, name) => ({
  title: `Unlink ${name}?`,
  button: 'Unlink',
  isGrave: true,
  done: `${name} is unlinked.`,
  what: `The provider’s user no longer signs in to this account, and ${name} is logged out on all devices.`,
  carryOut: (admin) => admin.delete(`/admin/users/${id}/link`),
})

/** @param {string} name of the deleted account @returns {Change} */
export const readmit = (name) => ({
  title: 'Let this person back in?',
  button: 'Let back in',
  done: 'They can sign in again.',
  what: 'They get a new, empty account. The deleted one does not come back.',
  fields: [
    { name: 'username', label: 'Who they are at the provider', value: name.replace(/ \(\d+\)$/, '') },
    {
      name: 'kind',
      label: 'They come back as',
      value: 'same',
      choices: { same: 'what they were, or a member if that is unknown', guest: 'a guest', member: 'a member' },
    },
  ],
  carryOut: (admin, { username, kind }) =>
    admin.post('/admin/readmissions', {
      username: username.trim(),
      guest: kind === 'same' ? undefined : kind === 'guest',
    }),
})
