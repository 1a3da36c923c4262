import { go } from './route.js'

/**
 * While an input method composes a word, Enter, Escape and the arrows are its keys, in every field of the page. Safari
 * ends the composition before it reports the key that did so: only the code 229 gives that one away.
 */
addEventListener('keydown', event => {
  if (event.isComposing || event.keyCode === 229) event.stopImmediatePropagation()
}, { capture: true })

/** Ctrl K or / searches, Alt with an arrow goes to the next chat, Escape back to what one writes. */
addEventListener('keydown', event => {
  const run = meaningOf(event)
  if (!run) return
  event.preventDefault()
  run()
})

function meaningOf({ key, altKey, ctrlKey, metaKey }) {
  if (key === 'k' && (ctrlKey || metaKey)) return search
  if (altKey && key === 'ArrowDown') return () => goTo(1)
  if (altKey && key === 'ArrowUp') return () => goTo(-1)
  const busy = document.activeElement.matches('input, textarea') || document.querySelector('[popover], dialog[open]')
  if (busy) return null
  if (key === '/') return search
  if (key === 'Escape') return write
  return null
}

const search = () => document.getElementById('search').focus()
const write = () => document.querySelector('roost-composer').focus()

function goTo(step) {
  const next = document.querySelector('roost-conversations').neighbour(step)
  if (next) go(next.id)
}
