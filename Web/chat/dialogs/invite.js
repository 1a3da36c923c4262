import { placeholderOf } from '../chat/unstarted-chat.js'
import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { linkBox } from '../groups/link-box.js'
import { t } from '../language.js'
import { personRow } from '../people.js'
import { mayAddTo } from '../rights.js'
import { roost } from '../roost.js'
import { isClosedToNewcomers, offersSignUp, whoInvitesNewcomers } from '../team/sign-up-offer.js'
import { howMany } from '../text/summary.js'
import { openDialog, wideButton } from './dialog.js'
import { show as showDialog } from './show.js'

/** Brings people in: into a group to which one may add them, or into a chat with oneself. */
export async function show() {
  const [maySignUp, isClosed] = await Promise.all([offersSignUp(), isClosedToNewcomers()])
  const toTeam = maySignUp ? wideButton('link', t('Invite to the team'), () => showDialog('../team/invites'))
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
    wideButton('group', t('New group'), () => showDialog('new-group', true)), ...toChat)
}

/** @param {string} id */
async function inviteTo(id) {
  const chat = await roost.open(id, { history: 0 })
  await showDialog('invite-links', chat).finally(() => chat.close())
}
