import './messenger.js'
import { element } from '../base/dom.js'
import { preload, show } from '../base/on-demand.js'
import { roost } from '../base/roost.js'
import { browserName } from '../base/text/browser-name.js'
import { pageExtensions } from '../conversation/slots.js'
import { RoostChat } from '../element.js'
import { keepInAddress } from './address.js'
import { callAttention } from './notifications/attention.js'
import { offerNotifications } from './notifications/notification-offer.js'
import { inTurn, isOn } from './notifications/notifications.js'
import { keepPage } from './offline.js'
import { startAsApp } from './phone/start.js'
import { leadToField, useShortcut } from './shortcuts.js'
import { followUnsent } from './unsent/follow.js'

// What the built-in chat adds to the element, because the whole page is its own.

const chat = new RoostChat()
chat.client = roost
chat.defaultTheme = 'system'
keepInAddress(chat.route)
callAttention(chat)
offerNotifications(chat)
for (const extend of pageExtensions) extend({ chat, notifications: { isOn, inTurn } })
followUnsent()
const name = browserName(navigator)
// After a failure, the next visit tries again.
if (name) roost.nameDevice(name).catch(() => {})

chat.addEventListener('settings', event => {
  event.preventDefault()
  show('shell/settings/account.js')
})
chat.addEventListener('ready', () => {
  preload('shell/settings/account.js', 'shell/phone/share.js', 'shell/notifications/notify.js',
    'shell/second-factor/settings.js', 'shell/devices/offer.js')
    .then(keepPage).catch(() => {})
})
chat.addEventListener('ready', () => startAsApp(chat).catch(() => {}), { once: true })
addEventListener('keydown', event => {
  const frame = chat.shadowRoot?.firstElementChild
  if (frame && event.target === document.body && !leadToField(event, frame)) useShortcut(event, frame)
})
document.querySelector('main')?.replaceChildren(element('h1', { className: 'unseen' }, 'Roost'), chat)
