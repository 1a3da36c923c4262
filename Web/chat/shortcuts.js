import { routeOf } from './route.js'

export function listenForKeys(frame) {
  // While an input method composes a word, Enter, Escape and the arrows are its keys, in every field. Safari ends the
  // composition before it reports the key that did so: only the code 229 gives that one away.
  frame.addEventListener('keydown', event => {
    if (event.isComposing || event.keyCode === 229) event.stopImmediatePropagation()
  }, { capture: true })
  frame.addEventListener('keydown', event => useShortcut(event, frame))
  // The page cannot see that these keys go to a field, and would take them for its own shortcuts.
  for (const name of ['keydown', 'keypress', 'keyup']) {
    frame.addEventListener(name, event => isField(event.target) && event.stopPropagation())
  }
}

const isField = element => element.matches('input, textarea')
const isCovered = frame => frame.querySelector('[popover], dialog[open]') !== null

/** Ctrl K or / searches, and Alt with an arrow goes to the next chat. Escape closes a thread, or goes to the field. */
export function useShortcut(event, frame) {
  const route = routeOf(frame)
  const closesThread = route?.thread && event.key === 'Escape' && !event.defaultPrevented && !isCovered(frame)
  const run = closesThread ? () => route.closeThread() : route?.isFixed === false && meaningOf(event, frame)
  if (!run) return
  event.preventDefault()
  run(frame)
}

function meaningOf({ key, altKey, ctrlKey, metaKey, target }, frame) {
  if (key === 'k' && (ctrlKey || metaKey)) return search
  if (altKey && key === 'ArrowDown') return () => goTo(frame, 1)
  if (altKey && key === 'ArrowUp') return () => goTo(frame, -1)
  if (isField(target) || isCovered(frame)) return null
  if (key === '/') return search
  if (key === 'Escape') return write
  return null
}

const search = frame => frame.querySelector('#search').focus()
const write = frame => frame.querySelector('roost-composer').focus()

function goTo(frame, step) {
  const next = frame.querySelector('roost-conversations').neighbour(step)
  if (next) routeOf(frame).go(next.id)
}
