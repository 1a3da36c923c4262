import { html } from '../draw/elements.js'
import { demote, disable, enable, promote, resetPassword } from '../model/actions.js'

/**
 * What can be done to an account. Each button says to whom, for those who hear it among a hundred others.
 * @param {import('../model/people.js').Account} account
 * @param {import('../pages/visit.js').Context['change']} change
 */
export function accountButtons({ user_id: id, username, role, disabled, deleted }, change) {
  if (deleted) return []
  // Users named issuer:subject sign in elsewhere.
  const password = username.includes(':') ? [] : [resetPassword]
  return [role === 'admin' ? demote : promote, ...password, disabled ? enable : disable].map((action) => {
    const words = action(id, username).button
    const onclick = () => change(action(id, username))
    const look = { class: action === disable && 'grave', 'aria-label': `${words}: ${username}` }
    return html.button({ type: 'button', onclick, ...look }, `${words}…`)
  })
}
