import './announcer.js'
import './avatar.js'
import './chat/chat-view.js'
import './groups/open-groups.js'
import './sidebar/connection-notice.js'
import './sidebar/conversation-list.js'
import './some-people.js'
import { SCHEDULED_EDIT, draftKeys, dropDraft } from './chat/drafts.js'
import { preload, show, withModule } from './dialogs/show.js'
import { floatIn, listen } from './dom.js'
import { claimStorage, PICTURES_OWNER } from './forget-account.js'
import { copy } from './markup.js'
import { openMenusOnHold } from './menu.js'
import { roost } from './roost.js'
import { listenForKeys } from './shortcuts.js'
import { onDevice } from './storage.js'
import { CHOSEN_DENSITY } from './styles.js'
import { keepStore } from './unsent/persist.js'

/** Fills the frame of an element with the list and the open chat, until the signal ends. */
export function showMessenger(frame, route, signal) {
  // A page with its own sign-in does not say when somebody else takes over the browser.
  signal.addEventListener('abort', roost.subscribe(({ me }) => void claimStorage(me?.id)))
  // Stored pictures have to go with their messages, also on a visit that shows none.
  if (onDevice.getItem(PICTURES_OWNER)) withModule('../attachments/pictures', ({ openStore }) => openStore())
  route.attach(frame, signal)
  floatIn(frame)
  for (const touch of ['pointerdown', 'focusin']) frame.addEventListener(touch, () => floatIn(frame), true)
  listenForKeys(frame)
  openMenusOnHold(frame)
  keepStore(frame)
  const applyDensity = () => frame.toggleAttribute('compact', onDevice.getItem(CHOSEN_DENSITY) === 'compact')
  listen(window, 'storage', applyDensity, { signal })
  applyDensity()
  frame.append(copy('messenger'))
  for (const place of frame.querySelectorAll('.welcome')) place.append(copy('welcome'))

  const me = frame.querySelector('roost-avatar')
  signal.addEventListener('abort', roost.subscribe(state => state.me && me.show(state.me)))
  signal.addEventListener('abort', roost.subscribe(state => frame.toggleAttribute('guest', Boolean(state.me?.guest))))
  // Only a deleted group loses all the messages that it could ever have.
  signal.addEventListener('abort',
    roost.on('gone', ({ conversationId, to }) => to === Number.MAX_SAFE_INTEGER && dropDraft(conversationId)))
  const showCall = () => withModule('../calls/window', module => module.showCall(frame, signal))
  signal.addEventListener('abort', roost.subscribe(state => state.call && showCall()))
  const hasScheduledEdit = draftKeys().some(key => key.startsWith(SCHEDULED_EDIT))
  signal.addEventListener('abort', roost.conversations().subscribe(({ items }) => {
    const hasLater = hasScheduledEdit || items.some(({ type, scheduled }) => type === 'self' || scheduled)
    if (hasLater) withModule('../later/marks', marks => marks.follow(frame, signal))
  }))
  frame.addEventListener('click', ({ target }) => {
    const name = target.closest('[data-show]')?.dataset.show
    // A page can show settings of its own instead.
    if (name === 'settings' && !frame.dispatchEvent(new Event(name, { composed: true, cancelable: true }))) return
    if (name) show(name)
    const person = target.closest('[data-person]')?.dataset.person
    if (person) show('person', person)
  })
  frame.addEventListener('keydown', event => {
    if (!['Enter', ' '].includes(event.key) || event.target.role !== 'button') return
    event.preventDefault()
    event.target.click()
  })
  frame.querySelector('#search').addEventListener('input', () => show('../sidebar/search-results'))
  // Enter may come before the search has loaded. Afterwards, the search handles the key itself.
  frame.querySelector('#search').addEventListener('keydown', event => {
    if (event.key !== 'Enter' || customElements.get('roost-results')) return
    event.preventDefault()
    withModule('../sidebar/search-results', () => frame.querySelector('roost-results').openBest())
  })
  route.addEventListener('change', () => showThread(frame, route), { signal })
  showThread(frame, route)
  // Only Safari has this.
  if ('audioSession' in navigator) withModule('../sound', sound => sound.prepareAtFirstTouch())
  preload()
}

/** Where a thread takes the place of its chat, the chat is hidden at once, or it would be marked as read meanwhile. */
async function showThread(frame, route) {
  frame.toggleAttribute('thread', route.thread > 0)
  if (!route.thread) return
  const panel = await show('../threads/panel', frame, frame.getRootNode().activeElement)
  if (!panel && route.thread) route.closeThread()
}
