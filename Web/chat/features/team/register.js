import { element } from '../../base/dom.js'
import { preloads, withModule } from '../../base/on-demand.js'
import { currentTeam, mayInvite } from '../../base/team.js'
import { isGroup } from '../../base/text/summary.js'
import { pageExtensions, signUpDialog, viewExtensions } from '../../conversation/slots.js'
import { showTeam } from './follow.js'

/** A conversation comes with at most this many of its members. */
const MEMBERS_TOLD = 100

signUpDialog.module = 'features/team/invites.js'

pageExtensions.push(({ chat }) => {
  showTeam(chat)
  chat.addEventListener('ready', () => mayInvite() && preloads.push('features/team/page.js'))
})

// A group names its guests above the messages.
viewExtensions.push(view => {
  const place = element('p', { className: 'guest-note clip', role: 'note', hidden: true })
  view.querySelector('roost-connection')?.after(place)
  const hide = () => { place.hidden = true }

  function draw() {
    /** @type {import('/client.js').Chat | null} */
    const chat = view.chat
    if (!chat) return
    const { conversation, members } = chat
    const lacksMembers = Boolean(currentTeam()) && conversation.memberCount > Math.max(MEMBERS_TOLD, members.length)
    const mayHaveGuests = lacksMembers || members.some(({ guest }) => guest)
    if (!isGroup(conversation) || !conversation.role || !mayHaveGuests) return hide()
    withModule('features/team/guest-note.js', (/** @type {typeof import('./guest-note.js')} */ guests) =>
      chat === view.chat && guests.draw(place, chat, lacksMembers, draw))
  }

  return { open: () => hide, draw }
})
