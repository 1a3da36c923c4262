import '../people/avatar.js'
import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { HERE } from '../../base/storage.js'
import { learnTeam } from '../../base/team.js'

/** @typedef {import('/client.js').Listing} Listing */
/** @typedef {{ name: string, issuer: string, login?: { label: string } }} Issuer */

/**
 * The code in what follows the # of an invite link. Whatever has stuck to its end is left out.
 * @param {string | null} place
 */
export const inviteIn = place => /^invite=([\w-]+)/.exec(place ?? '')?.[1]

/** @type {Map<string, unknown>} Why invites could not be followed at the sign-in, by their codes. */
export const refusedInvites = new Map()

/**
 * Who can get an account here. Empty if the node does not answer. Each answer also brings the team up to date.
 * @returns {Promise<{ passwords?: boolean, registration?: string, list_people?: boolean, needs_setup?: boolean,
 *   sign_on_open?: boolean, issuers?: Issuer[], team?: object | null, members_erase?: boolean }>}
 */
export async function admission() {
  const signal = /** @type {any} */ (AbortSignal).timeout(5000)
  const told = await fetch(`${HERE}api/auth`, { signal, cache: 'no-store' })
    .then(answer => answer.json()).catch(() => ({}))
  if (told.registration) learnTeam(told.team ? { ...told.team, membersInvite: told.members_invite ?? false } : null)
  return told
}

/** @param {Listing} group */
export const faceOf = group => ({ ...group, name: group.name ?? t('Group') })

/**
 * Where an invite leads.
 * @param {Listing} group @returns {HTMLElement}
 */
export function invitationTo(group, greeting = t('You are invited to')) {
  const avatar = element('roost-avatar')
  avatar.show(faceOf(group))
  return element('div', { className: 'invitation' }, avatar,
    element('small', {}, greeting),
    element('strong', { dir: 'auto' }, faceOf(group).name),
    element('small', {}, t('{count} members', { count: group.memberCount })),
    element('p', { className: 'description', dir: 'auto' }, group.description ?? ''))
}
