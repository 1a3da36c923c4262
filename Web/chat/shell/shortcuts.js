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
  // The page cannot see that these keys go to a field, and would take them for its own shortcuts.
  for (const name of ['keydown', 'keypress', 'keyup']) {
    frame.addEventListener(name, event => isField(event.target) && event.stopPropagation())
  }
}

const isField = element => element.matches('input:not([type=checkbox], [type=radio], [type=range]), textarea')
const isCovered = frame => frame.querySelector('[popover], dialog[open]') !== null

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
  if (target.closest('.selecting, .selection-bar')) return false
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

/** Ctrl K or / searches, and Alt with an arrow goes to the next chat. Escape closes a thread, or goes to the field. */
export function useShortcut(event, frame) {
  const route = routeOf(frame)
  const closesThread = route?.thread && event.key === 'Escape' && !event.defaultPrevented && !isCovered(frame)
  const run = closesThread ? () => route.closeThread() : route?.isFixed === false && meaningOf(event, frame)
  if (!run) return
  event.preventDefault()
  run(frame)
}

function meaningOf(event, frame) {
  const { key, altKey, ctrlKey, metaKey, target, defaultPrevented } = event
  if ((ctrlKey || metaKey) && !altKey && letterOf(event) === 'k') return !defaultPrevented && search
  if (key === '/' && (ctrlKey || metaKey) && !isCovered(frame)) return () => show('conversation/dialogs/help.js')
  if (altKey && key === 'ArrowDown') return () => goTo(frame, 1)
  if (altKey && key === 'ArrowUp') return () => goTo(frame, -1)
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

function goTo(frame, step) {
  const next = frame.querySelector('roost-conversations').neighbour(step)
  if (next) routeOf(frame).go(next.id)
}
