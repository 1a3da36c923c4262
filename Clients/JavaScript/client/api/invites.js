import { RoostError } from '../base/errors.js'
import { milliseconds } from '../state/message-view.js'

/**
 * @typedef {import('../core/core.js').Core} Core
 * @typedef {import('../../client').Listing} Listing
 */

/** The invite links of a group or channel. */
export class Invites {
  #core
  #path

  /** @param {Core} core @param {string} conversation */
  constructor(core, conversation) {
    this.#core = core
    this.#path = `/conversations/${conversation}/invites`
  }

  /** @param {{ expiresIn?: number, maxUses?: number }} limits */
  async create({ expiresIn, maxUses } = {}) {
    const { code, ...invite } = await this.#core.http.post(this.#path, { expires_in: expiresIn, max_uses: maxUses })
    return { ...inviteOf(invite), code, link: `${this.#core.nodes.home}/#invite=${code}` }
  }

  async list() {
    return (await this.#core.http.get(this.#path)).invites.map(inviteOf)
  }

  /** @param {string} id */
  async revoke(id) {
    await this.#core.http.delete(`${this.#path}/${id}`)
  }
}

/** @param {string} code as a user has pasted it */
export const invitePath = code => `/invites/${encodeURIComponent(code)}`

/** @param {Core} core @param {string} code @returns {Promise<import('../../client').InviteDetails>} */
export async function describeInvite({ http }, code) {
  const { conversation, conversations = [], guest = false, setup = false } = await http.get(invitePath(code))
  return { group: conversation && listingOf(conversation), groups: conversations.map(listingOf), guest, setup }
}

/**
 * Tells the application if a sign-up or a sign-on has worked, but its invite could not be followed.
 * @param {{ invite_refused?: { code: string, detail: string } }} response
 * @param {import('../../client').InviteOptions['onInviteRefused']} listener
 */
export function reportRefusedInvite({ invite_refused: refusal }, listener) {
  if (refusal) listener?.(new RoostError(refusal.code, refusal.detail))
}

/** @param {Core} core @param {string} id */
export const previewGroup = ({ http }, id) => http.get(`/directory/${encodeURIComponent(id)}`).then(listingOf)

/** @param {Core} core @param {string} text @returns {Promise<boolean[][]>} */
export async function qrCode({ account, http }, text) {
  const token = account.enrolling?.token
  const { rows } = /** @type {{ rows: string[] }} */ (await http.post('/qr-code', { text }, { token }))
  return rows.map(row => [...row].map(digit => digit === '1'))
}

/**
 * @param {Core} core @param {import('../../client').DirectoryOptions} options
 * @returns {Promise<import('../../client').DirectoryPage>}
 */
export async function directory({ http }, { query, cursor, limit, closed }) {
  const page = await http.get('/directory', { q: query?.trim() || null, cursor, limit, closed: closed ? 'true' : null })
  return { items: page.conversations.map(listingOf), cursor: page.next_cursor, incomplete: page.incomplete }
}

/** @param {any} told @returns {import('../../client').Invite} */
export const inviteOf = ({ id, created_at, expires_at, max_uses: maxUses, uses }) =>
  ({ id, createdAt: milliseconds(created_at) ?? 0, expiresAt: milliseconds(expires_at), maxUses, uses })

/** @param {any} told @returns {Listing} */
const listingOf = ({ member_count: memberCount, ...rest }) => ({ description: null, ...rest, memberCount })
