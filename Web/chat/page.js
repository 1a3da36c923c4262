import './messenger.js'
import { keepInAddress } from './address.js'
import { callAttention } from './attention.js'
import { preload, show } from './dialogs/show.js'
import { element } from './dom.js'
import { RoostChat } from './element.js'
import { offerNotifications } from './notification-offer.js'
import { keepPage } from './offline.js'
import { startAsApp } from './phone/start.js'
import { roost } from './roost.js'
import { leadToField, useShortcut } from './shortcuts.js'
import { mayInvite } from './team/current.js'
import { showTeam } from './team/follow.js'
import { browserName } from './text/browser-name.js'
import { followUnsent } from './unsent/follow.js'

// What the built-in chat adds to the element, because the whole page is its own.

const chat = new RoostChat()
chat.client = roost
chat.defaultTheme = 'system'
keepInAddress(chat.route)
callAttention(chat)
offerNotifications(chat)
showTeam(chat)
followUnsent()
const name = browserName(navigator)
// After a failure, the next visit tries again.
if (name) roost.nameDevice(name).catch(() => {})

chat.addEventListener('settings', event => {
  event.preventDefault()
  show('account')
})
chat.addEventListener('ready', () => {
  const ofTeam = mayInvite() ? ['../team/page'] : []
  preload('account', '../phone/share', '../notify', '../second-factor/settings', '../devices/offer', ...ofTeam)
    .then(keepPage).catch(() => {})
})
chat.addEventListener('ready', () => startAsApp(chat).catch(() => {}), { once: true })
addEventListener('keydown', event => {
  const frame = chat.shadowRoot?.firstElementChild
  if (frame && event.target === document.body && !leadToField(event, frame)) useShortcut(event, frame)
})
document.querySelector('main')?.replaceChildren(element('h1', { className: 'unseen' }, 'Roost'), chat)
