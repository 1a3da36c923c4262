// Safari 16 has no popovers. There, this does as much of their work as the menus need.

const isNative = 'showPopover' in HTMLElement.prototype

/** @type {{ popover: HTMLElement, opener: Element | null } | null} The open one, and what had the focus before. */
let shown = null

/**
 * Shows an element on top of the page until the user leaves it, and removes it then.
 * @param {HTMLElement} popover @param {Element} parent
 */
export function showPopover(popover, parent) {
  hidePopover()
  shown = { popover, opener: /** @type {ShadowRoot} */ (parent.getRootNode()).activeElement }
  popover.setAttribute('popover', 'auto')
  popover.addEventListener('toggle', event => Reflect.get(event, 'newState') === 'closed' && popover.remove())
  parent.append(popover)
  if (isNative) popover.showPopover()
  else Object.assign(popover.style, { display: 'block', position: 'fixed', zIndex: 10 })
}

export function hidePopover() {
  if (!shown?.popover.isConnected) return
  const { popover, opener } = shown
  shown = null
  if (isNative) return popover.hidePopover()
  if (opener instanceof HTMLElement && popover.matches(':focus-within')) opener.focus()
  popover.dispatchEvent(Object.assign(new Event('toggle'), { newState: 'closed' }))
}

// Before version 18.3, iOS leaves even its own popovers open when one taps elsewhere.
addEventListener('pointerdown', event => {
  if (shown && !event.composedPath().includes(shown.popover)) hidePopover()
})

addEventListener('keydown', event => {
  if (isNative || event.key !== 'Escape' || !shown?.popover.isConnected) return
  // A dialog below the menu stays open.
  event.preventDefault()
  event.stopPropagation()
  hidePopover()
}, { capture: true })
