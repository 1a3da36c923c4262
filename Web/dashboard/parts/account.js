import { html } from '../draw/elements.js'
import { demote, disable, enable, promote, resetPassword } from '../model/actions.js'
import { resetLink, resetSecondFactor } from '../model/team.js'

/**
 * What can be done to an account. Each button says to whom, for those who hear it among a hundred others.
 * @param {import('../model/people.js').Account} account
 * @param {import('../pages/visit.js').Context} context
 */
export function accountButtons({ user_id: id, username, role, disabled, deleted, guest, totp }, { watch, change }) {
  if (deleted) return []
  const look = /** @type {import('../model/look.js').Look} */ (watch.look)
  const roles = guest ? [] : [role === 'admin' ? demote : promote]
  const link = disabled ? [] : [() => resetLink(id, username, look.cluster.client_url)]
  const factor = totp ? [resetSecondFactor] : []
  // Users named issuer:subject sign in elsewhere.
  const password = username.includes(':') ? [] : [...link, resetPassword]
  return [...roles, ...password, ...factor, disabled ? enable : disable].map((action) => {
    const words = action(id, username).button
    const onclick = () => change(action(id, username))
    const look = { class: action === disable && 'grave', 'aria-label': `${words}: ${username}` }
    return html.button({ type: 'button', onclick, ...look }, `${words}…`)
  })
}
