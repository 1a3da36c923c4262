import { arrowKeys } from './arrow-keys.js'
import { element, icon, layer } from './dom.js'
import { direction } from './language.js'
import { hidePopover, showPopover } from './popover.js'

const MARGIN = 8
/** Entries with these icons take something away. */
const GRAVE = ['block', 'delete', 'remove']

/**
 * Opens a menu at a place (see `placeOf`). Entries are `[icon, text, run]`, or elements that bring their own. Escape, a
 * click elsewhere and a choice close it.
 */
export function openMenu(label, entries, place) {
  const menu = element('div', { className: 'menu', role: 'menu', ariaLabel: label },
    ...entries.filter(Boolean).map(entry => Array.isArray(entry) ? item(...entry) : entry))
  const items = [...menu.querySelectorAll('button')]
  // Before the choice runs, which may open another popover.
  menu.addEventListener('click', hidePopover, true)
  menu.addEventListener('keydown', event => arrowKeys(event, items))
  openAt(menu, place)
  items[0]?.focus()
  return menu
}

const item = (name, text, run) => element('button', {
  type: 'button', role: 'menuitem', className: GRAVE.includes(name) ? 'danger' : '', onclick: run,
}, icon(name), text)

/**
 * Shows something on top of the page until it is left, below or above its place, wherever there is room. On phones the
 * styles put it at the bottom instead.
 */
export function openAt(popover, { left, right, top, bottom }) {
  showPopover(popover, layer())
  const { width, height } = popover.getBoundingClientRect()
  const x = direction() === 'rtl' ? right - width : left
  const y = bottom + height + MARGIN < innerHeight ? bottom : top - height
  popover.style.setProperty('--x', `${Math.max(MARGIN, Math.min(x, innerWidth - width - MARGIN))}px`)
  popover.style.setProperty('--y', `${Math.max(MARGIN, Math.min(y, innerHeight - height - MARGIN))}px`)
}

/** Where something that was asked for has to open: at the pointer, or beside what was pressed. */
export function placeOf(event) {
  const { clientX: x, clientY: y } = event
  if (event.type === 'contextmenu' && (x || y)) return new DOMRect(x, y)
  return (event.target.closest('button') ?? event.target).getBoundingClientRect()
}
