// Browsers' own dismissal is no use: it closes a context menu when the mouse button is released, iOS lacks it before
// version 18.3, and Safari 16 has no popovers at all. They only lift it above the page.

/** @type {{ popover: HTMLElement, opener: Element | null, back?: { destroy(): void } } | null} */
let shown = null

/**
 * Shows an element on top of the page until the user leaves it. Then it is removed, and tells by `close`.
 * @param {HTMLElement} popover @param {Element} parent
 */
export function showPopover(popover, parent) {
  hidePopover()
  shown = { popover, opener: /** @type {ShadowRoot} */ (parent.getRootNode()).activeElement }
  // For the Back button of Android.
  const CloseWatcher = Reflect.get(window, 'CloseWatcher')
  if (CloseWatcher) shown.back = Object.assign(new CloseWatcher(), { onclose: hidePopover })
  popover.setAttribute('popover', 'manual')
  parent.append(popover)
  if (popover.showPopover) popover.showPopover()
  else Object.assign(popover.style, { display: 'block', position: 'fixed', zIndex: 10 })
}

export function hidePopover() {
  if (!shown) return
  const { popover, opener, back } = shown
  shown = null
  back?.destroy()
  if (opener instanceof HTMLElement && popover.matches(':focus-within')) opener.focus({ preventScroll: true })
  popover.remove()
  popover.dispatchEvent(new Event('close'))
}

addEventListener('pointerdown', event => {
  if (shown && !event.composedPath().includes(shown.popover)) hidePopover()
}, { capture: true })

addEventListener('keydown', event => {
  if (event.key !== 'Escape' || event.isComposing || !shown?.popover.isConnected) return
  // A dialog below the menu stays open.
  event.preventDefault()
  event.stopPropagation()
  hidePopover()
}, { capture: true })
