import { element } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { inTab } from '../../base/storage.js'
import { SETTING_UP } from '../../base/team.js'
import { handleOf } from '../../base/text/summary.js'
import { form, openDialog } from '../../base/ui/dialog.js'
import { invitationTo, inviteIn, refusedInvites } from './invitation.js'

/**
 * Shows where an invite leads to somebody who is signed in, and joins if they want to.
 * @param {import('../../base/route.js').Route} route @param {string} code
 */
export function show(route, code) {
  if (inviteIn(route.open) !== code) return
  const content = element('div')
  const problem = element('p', { className: 'error', role: 'alert' })
  const dialog = openDialog(t('Invitation'), content, problem)
  // Until then the link stays in the address, and so outlives a reload.
  dialog.addEventListener('close', () => inviteIn(route.open) === code && route.go(null))
  look()

  async function look() {
    try {
      const invite = await roost.describeInvite(code)
      const groups = invite.group ? [invite.group] : invite.groups
      const group = groups.find(({ id }) => !roost.conversations().get(id)?.role) ?? groups[0]
      problem.replaceChildren()
      if (invite.setup && !roost.me?.guest) offerToSetUp()
      else if (!group) content.replaceChildren(...onlyForNewcomers())
      else if (roost.conversations().get(group.id)?.role) enter(group)
      else if (roost.me?.guest) content.replaceChildren(t('As a guest, you have the chats that others add you to.'))
      else if (invite.guest) await offerToColleague(groups.filter(({ id }) => !roost.conversations().get(id)?.role))
      else offer(group)
    } catch (/** @type {any} */ error) {
      fail(error)
      content.replaceChildren(error.retryable ? form({}, [], t('Try again'), look) : '')
    }
  }

  /** @param {import('/client.js').Listing} group */
  function offer(group) {
    content.replaceChildren(form({}, [invitationTo(group)], t('Join'), join))
    if (refusedInvites.has(code)) fail(refusedInvites.get(code))
    refusedInvites.delete(code)
  }

  function offerToSetUp() {
    const becomeAdmin = () => {
      inTab.setItem(SETTING_UP, 'true')
      return roost.team.becomeAdmin(code).then(() => dialog.close(), fail)
    }
    const note = element('p', {}, t('You will be the admin of this team.'))
    content.replaceChildren(form({}, [note], t('Continue'), becomeAdmin))
  }

  /**
   * A guest link admits nobody who has an account. But a colleague needs no link for an open group.
   * @param {import('/client.js').Listing[]} groups
   */
  async function offerToColleague(groups) {
    const open = await Promise.all(groups.map(({ id }) => isOpenGroup(id)))
    const name = handleOf(/** @type {import('/client.js').Me} */ (roost.me))
    content.replaceChildren(...groups.map((group, index) => open[index]
      ? form({}, [invitationTo(group)], t('Join'), () => roost.join(group.id).then(enterJoined, fail))
      : element('div', {}, invitationTo(group, ''), element('p', {},
        t('This link is for guests. Ask the person who sent it to add you, {name}, to the group.', { name })))))
  }

  function join() { return roost.acceptInvite(code).then(enterJoined, fail) }

  /** @param {import('/client.js').Chat} chat */
  function enterJoined(chat) {
    enter(chat)
    chat.close()
  }

  /** @param {{ id: string }} group */
  function enter({ id }) {
    if (dialog.open) route.go(id)
  }

  /** @param {unknown} error */
  function fail(error) { problem.replaceChildren(explain(error, 'join')) }
}

/** @param {string} id */
const isOpenGroup = id => roost.previewGroup(id)
  .then(() => true, error => error.code === 'unknown_conversation' ? false : Promise.reject(error))

const onlyForNewcomers = () => [
  element('p', {}, t('This link is for creating an account, and you have one already.')),
  element('p', {}, t('To join a group, ask a member to add you or to send you its link.')),
]
