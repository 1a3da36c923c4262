import { keepCurrent } from '../../base/keep-current.js'
import { withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { currentTeam, followTeam } from '../../base/team.js'
import { admission } from '../../conversation/groups/invitation.js'

/**
 * Adds the team's bar and the notice of a reset link to the built-in chat. Their code loads only when they are needed.
 * @param {HTMLElement} chat
 */
export function showTeam(chat) {
  let { me } = roost
  let hasBar = false
  let hasNotice = false
  const drawWith = (/** @type {string} */ name) =>
    withModule(name, (/** @type {{ draw(chat: HTMLElement): void }} */ module) => module.draw(chat))
  const draw = () => {
    hasBar ||= currentTeam() !== null
    if (hasBar) drawWith('features/team/bar.js')
    hasNotice ||= Boolean(me?.resetLink)
    if (hasNotice) drawWith('features/team/reset-notice.js')
  }
  followTeam(draw)
  const reload = keepCurrent('team', loadTeam, document)
  // The welcome may have come before this module.
  if (roost.status === 'online') reload()
  chat.addEventListener('ready', draw)
  roost.subscribe(state => {
    if (state.me === me) return
    // An operator may just have set up a team with this user as its admin.
    if (state.me?.role === 'admin' && me?.role !== 'admin' && !currentTeam()) admission()
    me = state.me
    draw()
  })
}

async function loadTeam() {
  if (!(await admission()).registration) throw new Error('the node has not answered')
}
