import { element, layer } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { routeOf } from '../../base/route.js'
import { currentTeam, isAdmin, mayInvite } from '../../base/team.js'
import { signUpDialog } from '../slots.js'
import { admission } from './invitation.js'

/** Whether to offer links that create an account. A page that has the element signs its users up by itself. */
export async function offersSignUp() {
  if (!signUpDialog.module || !currentTeam() || !routeOf().isInAddress) return false
  // Nothing tells an open page when members may begin to invite, or no longer.
  if (!isAdmin()) await admission()
  return mayInvite()
}

/** Whether a link that creates no account is of no use to a new person. A page of its own may sign them up. */
export async function isClosedToNewcomers() {
  const hasOwnPage = layer().getRootNode().host.hasAttribute('invite-page')
  return !hasOwnPage && (await admission()).registration === 'closed'
}

/** Tells somebody who cannot bring a new person in who can. */
export const whoInvitesNewcomers = () => element('p', { className: 'newcomers' },
  t('You can invite people who have an account here.'), ' ',
  currentTeam() ? t('For somebody new, ask an admin of your team.')
    : t('For somebody new, ask whoever runs this server.'))
