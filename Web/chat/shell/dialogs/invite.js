import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { howMany } from '../../base/text/summary.js'
import { openDialog, wideButton } from '../../base/ui/dialog.js'
import { linkBox } from '../../conversation/groups/link-box.js'
import { isClosedToNewcomers, offersSignUp, whoInvitesNewcomers } from '../../conversation/groups/sign-up-offer.js'
import { personRow } from '../../conversation/people/people.js'
import { mayAddTo } from '../../conversation/rights.js'
import { signUpDialog } from '../../conversation/slots.js'
import { placeholderOf } from '../../conversation/unstarted-chat.js'

/** Brings people in: into a group to which one may add them, or into a chat with oneself. */
export async function show() {
  const [maySignUp, isClosed] = await Promise.all([offersSignUp(), isClosedToNewcomers()])
  const toTeam = maySignUp ? wideButton('link', t('Invite to the team'), () => showDialog(signUpDialog.module))
    : isClosed ? whoInvitesNewcomers() : ''
  // People who have an account find the user by the search, so this link is only for those who can sign up.
  const toChat = isClosed ? [] : [
    element('h3', {}, t('To a chat with you')),
    linkBox(placeholderOf(/** @type {import('/client.js').Me} */ (roost.me))),
  ]
  const rows = roost.conversations().items.filter(mayAddTo).map(({ id, title, avatar, memberCount }) =>
    personRow({ id, name: title, avatar }, howMany(memberCount),
      element('button', { type: 'button', onclick: () => attempt(inviteTo(id)) }, t('Invite'))))
  openDialog(t('Invite people'), toTeam,
    element('h3', {}, t('To a group')), element('ul', {}, ...rows),
    wideButton('group', t('New group'), () => showDialog('shell/dialogs/new-group.js', true)), ...toChat)
}

/** @param {string} id */
async function inviteTo(id) {
  const chat = await roost.open(id, { history: 0 })
  await showDialog('conversation/groups/invite-links.js', chat).finally(() => chat.close())
}
