import './messenger.js'
import { keepInAddress } from './address.js'
import { callAttention } from './attention.js'
import { preload, show } from './dialogs/show.js'
import { RoostChat } from './element.js'
import { offerNotifications } from './notification-offer.js'
import { keepPage } from './offline.js'
import { roost } from './roost.js'
import { useShortcut } from './shortcuts.js'
import { browserName } from './text/browser-name.js'

// What the built-in chat adds to the element, because the whole page is its own.

const chat = new RoostChat()
chat.client = roost
chat.defaultTheme = 'system'
keepInAddress(chat.route)
callAttention(chat)
offerNotifications(chat)
const name = browserName(navigator)
// After a failure, the next visit tries again.
if (name) roost.nameDevice(name).catch(() => {})

chat.addEventListener('settings', event => {
  event.preventDefault()
  show('account')
})
chat.addEventListener('ready', () => preload('account', '../notify').then(keepPage).catch(() => {}))
addEventListener('keydown', event => {
  if (event.target === document.body) useShortcut(event, chat.shadowRoot?.firstElementChild)
})
document.querySelector('main')?.replaceChildren(chat)
