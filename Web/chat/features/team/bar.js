import { element, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { inTab } from '../../base/storage.js'
import { SETTING_UP, currentTeam, isAdmin, mayInvite } from '../../base/team.js'

export const styles = 'features/team/team.css'

const logo = element('img', { alt: '', referrerPolicy: 'no-referrer' })
const name = element('strong', { className: 'clip', dir: 'auto' })
const guest = element('small', { className: 'bot' }, t('Guest'))
const button = element('button', {
  type: 'button', onclick: () => show(isAdmin() ? 'features/team/page.js' : 'features/team/invites.js'),
})
const bar = element('div', { className: 'team-bar' }, logo, name, guest, button)
let hasLedOn = false

/**
 * Draws the team's name above the list of chats, with the way to its page or to inviting.
 * @param {HTMLElement} chat
 */
export function draw(chat) {
  const [team, sidebar] = [currentTeam(), chat.shadowRoot?.querySelector('#sidebar')]
  if (!team || !sidebar) return bar.remove()
  if (bar.parentNode !== sidebar) sidebar.prepend(bar)
  logo.hidden = !team.logo
  if (team.logo && logo.src !== team.logo) logo.src = team.logo
  write(name, team.name)
  write(button, isAdmin() ? t('Manage team') : t('Invite'))
  button.hidden = !mayInvite()
  guest.hidden = !roost.me?.guest
  if (hasLedOn || !isAdmin() || !inTab.getItem(SETTING_UP)) return
  hasLedOn = true
  show('features/team/setup.js')
}
