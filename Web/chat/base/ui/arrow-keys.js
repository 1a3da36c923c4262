const STEPS = { ArrowDown: 1, ArrowUp: -1 }

/** Moves the focus through elements that stand below each other. True where it has moved. */
export function arrowKeys(event, elements) {
  const index = elements.indexOf(event.target)
  const next = event.key === 'Home' ? 0 : event.key === 'End' ? elements.length - 1 : index + STEPS[event.key]
  if (!elements[next]) return false
  event.preventDefault()
  elements[next].focus()
  return true
}

/** The Tab key goes to one of the elements only; from there on the arrows go. */
export function enterAt(entry, elements) {
  for (const element of elements) element.tabIndex = element === entry ? 0 : -1
}
