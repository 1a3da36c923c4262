import { element, icon, layer } from '../dom.js'
import { direction } from '../language.js'
import { arrowKeys } from './arrow-keys.js'
import { hidePopover, showPopover } from './popover.js'

const MARGIN = 8
/** It is longer than the systems' own delay, so that their context menu or their selection of text comes first. */
const HOLD_MS = 600
/** Entries with these icons take something away. */
const GRAVE = ['block', 'delete', 'remove']

/**
 * Opens a menu at a place (see `placeOf`). Entries are `[icon, text, run]`, or elements that bring their own. Escape, a
 * click elsewhere and a choice close it. On phones it opens far from its place, so there it shows its label.
 */
export function openMenu(label, entries, place) {
  const menu = element('div', { className: 'menu', role: 'menu', ariaLabel: label },
    element('p', { className: 'clip', dir: 'auto', ariaHidden: true }, label),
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

/** iOS has no `contextmenu` event, so a finger that rests on something in the frame sends one. */
export function openMenusOnHold(frame) {
  let timer
  let start
  let hasOpened = false
  const cancel = () => clearTimeout(timer)
  frame.addEventListener('pointerdown', event => {
    const { target, pointerType, isPrimary } = start = event
    cancel()
    hasOpened = false
    if (pointerType === 'mouse' || !isPrimary || target.matches('input')) return
    const held = new MouseEvent('contextmenu', { bubbles: true, cancelable: true })
    timer = setTimeout(() => { hasOpened = !target.dispatchEvent(held) }, HOLD_MS)
  })
  frame.addEventListener('pointermove', ({ x, y }) => Math.hypot(x - start?.x, y - start?.y) > MARGIN && cancel())
  for (const end of ['pointerup', 'pointercancel', 'contextmenu']) frame.addEventListener(end, cancel)
  // Lifting the finger would otherwise click on the entry that has appeared below it.
  frame.addEventListener('touchend', event => hasOpened && event.preventDefault())
}
