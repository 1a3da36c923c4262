import { html } from '../draw/elements.js'
import { setUpTeam } from '../model/team.js'

const { p, bdi, button } = html

/**
 * Says whether there is a team, and offers to set one up.
 * @param {{ team: { name: string } | null, registration: string }} setup
 * @param {string} chat the URL at which users reach the node
 * @param {import('../pages/visit.js').Context['change']} change
 */
export function teamSummary({ team, registration }, chat, change) {
  const action = setUpTeam(chat, team !== null)
  return p(
    { class: 'team', 'data-key': 'team' },
    team ? ['The admins of ', bdi(team.name), ' manage people in the chat.'] : 'There is no team.',
    ` Registration is ${registration}. `,
    button({ type: 'button', onclick: () => change(action) }, `${action.title}…`),
  )
}
