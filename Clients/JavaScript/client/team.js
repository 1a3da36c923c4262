// What a team's admins do. It is loaded on demand, by `api/team.js`.

import { inviteOf } from './api/invites.js'
import { milliseconds } from './state/message-view.js'

/** @typedef {import('./core/core.js').Core} Core */

const USERS_PER_REQUEST = 100

/** @param {Core} core @returns {import('../client').Team} */
export function teamOf(core) {
  const { http, nodes, people, views } = core
  const pathOf = (/** @type {string} */ user) => `/team/people/${encodeURIComponent(user)}`
  const pathOfOwnerless = (/** @type {string} */ group) => `/team/ownerless/${encodeURIComponent(group)}`
  /** @param {any} told @returns {import('../client').TeamPerson} */
  const personOf = told => ({
    ...people.learn(told), role: told.role, totp: told.totp, hasPassword: told.has_password, mayReset: told.may_reset,
    linkedTo: told.linked_to ?? null, createdAt: Date.parse(told.created_at), removed: told.removed ?? false,
  })
  return {
    settings: () => http.get('/team').then(settingsOf),
    update: ({ name, logo, registration, ...change }) => http.put('/team', {
      name, logo, registration, members_invite: change.membersInvite, default_groups: change.defaultGroups,
      require_totp: change.requireTotp, sign_on_needs_invite: change.signOnNeedsInvite,
      members_erase: change.membersErase,
    }).then(settingsOf),
    becomeAdmin: async code => void await http.post(`/invites/${encodeURIComponent(code)}/admin`, {}),
    invites: invitesOf(core),
    async people({ cursor, limit } = {}) {
      const page = await http.get('/team/people', { cursor, limit })
      return { items: page.users.map(personOf), cursor: page.next_cursor }
    },
    updatePerson: (user, { leaveDefaultGroups, ...change }) =>
      http.put(pathOf(user), { ...change, leave_default_groups: leaveDefaultGroups || undefined }).then(personOf),
    async previewRemoval(user) {
      const { sign_up_links: signUpLinks = 0, ...counts } = await http.get(`${pathOf(user)}/removal`)
      return { ...counts, signUpLinks }
    },
    async removePerson(user, { keepHooks = false } = {}) {
      return (await http.post(`${pathOf(user)}/removal`, { keep_hooks: keepHooks })).status
    },
    ownerless: async () => (await http.get('/team/ownerless')).conversations.map(ownerlessOf),
    async possibleOwners(group) {
      return (await http.get(pathOfOwnerless(group))).users.map((/** @type {any} */ user) => people.learn(user))
    },
    nameOwner: async (group, owner) => void await http.put(pathOfOwnerless(group), { owner }),
    async reports() {
      /** @type {{ reports: any[] }} */
      const { reports } = await http.get('/team/reports')
      const ids = [...new Set(reports.flatMap(told => [told.reporter_id, told.message?.sender_id ?? []].flat()))]
      while (ids.length) for (const told of await people.lookUp(ids.splice(0, USERS_PER_REQUEST))) people.learn(told)
      return reports.map(told => ({
        conversationId: told.conversation_id, conversationName: told.conversation_name, seq: told.seq,
        reporter: people.get(told.reporter_id), reason: told.reason, reportedAt: Date.parse(told.reported_at),
        message: told.message && views.message(told.message),
      }))
    },
    closeReports: async ({ conversationId, seq }) => void await http.delete(`/team/reports/${conversationId}/${seq}`),
    async deleteMessage({ conversationId, seq }) {
      await http.delete(`/team/conversations/${conversationId}/messages/${seq}`)
    },
    async createResetLink(user) {
      const { code, expires_at } = await http.post(`${pathOf(user)}/reset-link`, {})
      return { code, link: `${nodes.home}/#reset=${code}`, expiresAt: milliseconds(expires_at) ?? 0 }
    },
  }
}

/** @param {Core} core @returns {import('../client').TeamInvites} */
const invitesOf = ({ http, nodes }) => ({
  async create({ conversationIds: conversation_ids, guest, expiresIn: expires_in, maxUses: max_uses } = {}) {
    const told = await http.post('/team/invites', { conversation_ids, guest, expires_in, max_uses })
    return { ...teamInviteOf(told), code: told.code, link: `${nodes.home}/#invite=${told.code}` }
  },
  list: async () => (await http.get('/team/invites')).invites.map(teamInviteOf),
  revoke: async id => void await http.delete(`/team/invites/${encodeURIComponent(id)}`),
})

/** @param {any} told @returns {import('../client').TeamInvite} */
const teamInviteOf = told =>
  ({ ...inviteOf(told), conversationIds: told.conversation_ids, guest: told.guest, creatorId: told.creator_id })

/** @param {any} told @returns {import('../client').OwnerlessGroup} */
const ownerlessOf = ({ id, name, type, member_count: memberCount }) => ({ id, name, type, memberCount })

/** @param {any} told @returns {import('../client').TeamSettings} */
const settingsOf = ({ name, logo, registration, ...told }) => ({
  name, logo, registration, registrationLocked: told.registration_locked ?? false, membersInvite: told.members_invite,
  defaultGroups: told.default_groups, lapsedDefaultGroups: told.lapsed_default_groups ?? [],
  requireTotp: told.require_totp, signOnNeedsInvite: told.sign_on_needs_invite ?? false,
  membersErase: told.members_erase ?? true,
})
