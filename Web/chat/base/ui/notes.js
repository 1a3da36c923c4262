import { element, layer } from '../dom.js'
import { inTab, own } from '../storage.js'

const SHOWN_MS = 5000
const KEPT = own('roost.note')

/** A short sentence at the edge of the chat that goes by itself. Screen readers speak it. */
export function note(text, place = layer()) {
  const shown = element('p', { className: 'notice', role: 'alert' }, text)
  place.querySelector('.notice')?.remove()
  place.append(shown)
  setTimeout(() => shown.remove(), SHOWN_MS)
}

export const noteAfterReload = text => inTab.setItem(KEPT, text)

export function showKeptNote() {
  const text = inTab.getItem(KEPT)
  inTab.removeItem(KEPT)
  if (text) note(text)
}
