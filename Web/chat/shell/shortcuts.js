import { show } from '../base/on-demand.js'
import { routeOf } from '../base/route.js'
import { letterOf } from '../conversation/composer/formatting.js'
import { messageTools } from '../conversation/slots.js'

/** What the user has last clicked or touched, unless they have moved on by keyboard since. */
let pointedAt = null

export function listenForKeys(frame) {
  // While an input method composes a word, Enter, Escape and the arrows are its keys, in every field. Safari ends the
  // composition before it reports the key that did so: only the code 229 gives that one away.
  frame.addEventListener('keydown', event => {
    if (event.isComposing || event.keyCode === 229) event.stopImmediatePropagation()
    else leadToField(event, frame)
  }, { capture: true })
  frame.addEventListener('paste', event => leadToField(event, frame), { capture: true })
  frame.addEventListener('pointerdown', ({ target }) => { pointedAt = target }, { capture: true })
  frame.addEventListener('keydown', event => useShortcut(event, frame))
  frame.addEventListener('keydown', scrollFromField)
  // The page cannot see that these keys go to a field, and would take them for its own shortcuts.
  for (const name of ['keydown', 'keypress', 'keyup']) {
    frame.addEventListener(name, event => isField(event.target) && event.stopPropagation())
  }
}

const isField = element => element.matches('input:not([type=checkbox], [type=radio], [type=range]), textarea')
const isCovered = frame => frame.querySelector('[popover], dialog:modal') !== null

/**
 * Moves the focus to the message field before a letter or a paste arrives, and returns whether it did. Single keys are
 * shortcuts only for somebody who came by keyboard.
 */
export function leadToField(event, frame) {
  const { key = '', code, target, altKey, ctrlKey, metaKey } = event
  if (key === 'Tab' || key.startsWith('Arrow')) pointedAt = null
  const isCommand = (ctrlKey && !altKey) || metaKey
  const isText = event.type === 'paste' || (isCommand ? code === 'KeyV' : /^(.|Dead)$/u.test(key))
  const messageKeys = ['r', ...messageTools.map(tool => tool.key)]
  const shortcuts = [' ', '/', ...target.matches('roost-message') ? messageKeys : []]
  if (!isText || isField(target) || isCovered(frame) || (!pointedAt && shortcuts.includes(key))) return false
  if (target.closest('.selecting, .selection-bar, dialog')) return false
  const near = frame.contains(target) ? target : pointedAt
  const fields = [near?.closest('roost-thread')?.querySelector('textarea'), ...frame.querySelectorAll('textarea')]
  // A field that is hidden takes no focus.
  const isLed = fields.some(field => {
    field?.focus()
    return field && field.getRootNode().activeElement === field
  })
  if (isLed && key) event.stopImmediatePropagation()
  return isLed
}

/** In the field, Page Up and Page Down scroll the messages. So do Ctrl+Home and Ctrl+End, while it is empty. */
function scrollFromField(event) {
  const { key, target, ctrlKey, metaKey, shiftKey, altKey, defaultPrevented } = event
  const list = target.closest('roost-composer')?.parentElement.querySelector('roost-messages')
  // A text that does not fit into the field needs these keys itself.
  if (!list?.chat || defaultPrevented || shiftKey || altKey || target.scrollHeight > target.clientHeight + 1) return
  const pages = ctrlKey || metaKey ? !target.value && { Home: -Infinity, End: Infinity }[key]
    : { PageUp: -1, PageDown: 1 }[key]
  if (!pages) return
  event.preventDefault()
  list.scrollPages(pages)
}

/**
 * Ctrl+K or / searches. Alt with an arrow goes to the next chat, and with Shift to the next unread one. Escape closes a
 * thread, or goes to the field.
 */
export function useShortcut(event, frame) {
  const route = routeOf(frame)
  const closesThread = route?.thread && event.key === 'Escape' && !event.defaultPrevented && !isCovered(frame)
  const run = closesThread ? () => route.closeThread() : route?.isFixed === false && meaningOf(event, frame)
  if (!run) return
  event.preventDefault()
  run(frame)
}

function meaningOf(event, frame) {
  const { key, altKey, ctrlKey, metaKey, shiftKey, target, defaultPrevented } = event
  if ((ctrlKey || metaKey) && !altKey && letterOf(event) === 'k') return !defaultPrevented && search
  if (key === '/' && (ctrlKey || metaKey) && !isCovered(frame)) return () => show('conversation/dialogs/help.js')
  if (altKey && key === 'ArrowDown') return () => goTo(frame, 1, shiftKey)
  if (altKey && key === 'ArrowUp') return () => goTo(frame, -1, shiftKey)
  if (isField(target) || isCovered(frame)) return null
  if (key === '/') return search
  if (key === 'Escape') return write
  return null
}

function search(frame) {
  const field = frame.querySelector('#search')
  field.focus()
  field.select()
}

const write = frame => frame.querySelector('roost-composer').focus()

function goTo(frame, step, mustBeUnread) {
  const next = frame.querySelector('roost-conversations').neighbour(step, mustBeUnread)
  if (next) routeOf(frame).go(next.id)
}
