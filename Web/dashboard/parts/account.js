import { html } from '../draw/elements.js'
import { bringBack, demote, disable, enable, promote, resetPassword } from '../model/actions.js'
import { removeFromTeam, resetLink, resetSecondFactor } from '../model/team.js'

/**
 * What can be done to an account. Each button says to whom, for those who hear it among a hundred others.
 * @param {import('../model/people.js').Account} account
 * @param {import('../pages/visit.js').Context} context
 */
export function accountButtons(account, { watch, change }) {
  const { user_id: id, username, role, disabled, removed, revoked, deleted, guest, totp } = account
  if (deleted) return []
  const look = /** @type {import('../model/look.js').Look} */ (watch.look)
  const roles = guest || removed ? [] : [role === 'admin' ? demote : promote]
  const link = disabled ? [] : [() => resetLink(id, username, look.cluster.client_url)]
  const factor = totp ? [resetSecondFactor] : []
  // Users named issuer:subject sign in elsewhere.
  const password = username.includes(':') ? [] : [...link, resetPassword]
  const pause = removed ? bringBack : disabled ? enable : disable
  const removal = removed || revoked ? [] : [removeFromTeam]
  return [...roles, ...password, ...factor, pause, ...removal].map((action) => {
    const words = action(id, username).button
    const onclick = () => change(action(id, username))
    const isGrave = action === disable || action === removeFromTeam
    const look = { class: isGrave && 'grave', 'aria-label': `${words}: ${username}` }
    return html.button({ type: 'button', onclick, ...look }, `${words}…`)
  })
}
