import './announcer.js'
import './preloads.js'
import './features.js'
import '../conversation/people/avatar.js'
import '../conversation/chat-view.js'
import './welcome/open-groups.js'
import './sidebar/connection-notice.js'
import './sidebar/conversation-list.js'
import './welcome/some-people.js'
import { floatIn, listen } from '../base/dom.js'
import { copy } from '../base/markup.js'
import { preload, show, withModule } from '../base/on-demand.js'
import { roost } from '../base/roost.js'
import { onDevice } from '../base/storage.js'
import { CHOSEN_DENSITY } from '../base/styles.js'
import { followTeam, usualDensity } from '../base/team.js'
import { openMenusOnHold } from '../base/ui/menu.js'
import { dropDraft } from '../conversation/drafts.js'
import { claimStorage, PICTURES_OWNER } from '../conversation/forget-account.js'
import { frameExtensions } from '../conversation/slots.js'
import { listenForKeys } from './shortcuts.js'
import { keepStore } from './unsent/persist.js'

/** Fills the frame of an element with the list and the open chat, until the signal ends. */
export function showMessenger(frame, route, signal) {
  // A page with its own sign-in does not say when somebody else takes over the browser.
  signal.addEventListener('abort', roost.subscribe(({ me }) => void claimStorage(me?.id)))
  // Stored pictures have to go with their messages, also on a visit that shows none.
  if (onDevice.getItem(PICTURES_OWNER)) {
    withModule('conversation/attachments/pictures.js', ({ openStore }) => openStore())
  }
  route.attach(frame, signal)
  floatIn(frame)
  for (const touch of ['pointerdown', 'focusin']) frame.addEventListener(touch, () => floatIn(frame), true)
  listenForKeys(frame)
  openMenusOnHold(frame)
  keepStore(frame)
  const applyDensity = () =>
    frame.toggleAttribute('compact', (onDevice.getItem(CHOSEN_DENSITY) ?? usualDensity()) === 'compact')
  listen(window, 'storage', applyDensity, { signal })
  signal.addEventListener('abort', followTeam(applyDensity))
  frame.append(copy('messenger'))
  for (const place of frame.querySelectorAll('.welcome')) place.append(copy('welcome'))

  const me = frame.querySelector('roost-avatar')
  signal.addEventListener('abort', roost.subscribe(state => state.me && me.show(state.me)))
  signal.addEventListener('abort', roost.subscribe(state => frame.toggleAttribute('guest', Boolean(state.me?.guest))))
  // Only a deleted group loses all the messages that it could ever have.
  signal.addEventListener('abort',
    roost.on('gone', ({ conversationId, to }) => to === Number.MAX_SAFE_INTEGER && dropDraft(conversationId)))
  frame.addEventListener('click', ({ target }) => {
    const name = target.closest('[data-show]')?.dataset.show
    // A page can show settings of its own instead.
    if (name === 'settings' && !frame.dispatchEvent(new Event(name, { composed: true, cancelable: true }))) return
    // The shell's own dialogs go by their short names.
    if (name) show(name.endsWith('.js') ? name : `shell/dialogs/${name}.js`)
    const person = target.closest('[data-person]')?.dataset.person
    if (person) show('conversation/dialogs/person.js', person)
  })
  frame.addEventListener('keydown', event => {
    if (!['Enter', ' '].includes(event.key) || event.target.role !== 'button') return
    event.preventDefault()
    event.target.click()
  })
  frame.querySelector('#search').addEventListener('input', () => show('shell/sidebar/search-results.js'))
  // Enter may come before the search has loaded. Afterwards, the search handles the key itself.
  frame.querySelector('#search').addEventListener('keydown', event => {
    if (event.key !== 'Enter' || customElements.get('roost-results')) return
    event.preventDefault()
    withModule('shell/sidebar/search-results.js', () => frame.querySelector('roost-results').openBest())
  })
  frame.addEventListener('search-in', ({ detail }) =>
    show('shell/sidebar/search-results.js', frame.querySelector('roost-results'), detail))
  for (const extend of frameExtensions) extend(frame, signal)
  // Only Safari has this.
  if ('audioSession' in navigator) withModule('conversation/sound.js', sound => sound.prepareAtFirstTouch())
  preload()
}
