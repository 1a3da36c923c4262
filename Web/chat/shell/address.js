import { addressOf } from '../base/route.js'

const inAddress = () => location.hash.slice(1) || null

/**
 * Puts the open conversation into the address, so links and reloads work. The browser's history is as deep as the page
 * looks: the list, a chat on top of it, then a thread, a panel and dialogs. Back takes away what is on top.
 * @param {import('../base/route.js').Route} route
 */
export function keepInAddress(route) {
  /** @type {number} Of the current entry in the history. The list has 0. */
  let depth = history.state?.depth ?? 0
  /** The page has asked to go back, and the browser has not arrived yet. */
  let isReturning = false

  const belowDialogs = () => route.layers.length + (route.panel ? 1 : 0)

  /** Makes the history match the page. */
  function record() {
    if (isReturning) return
    const { layers } = route
    const wanted = belowDialogs() + route.dialogs.length
    isReturning = depth > wanted
    if (isReturning) return history.go(wanted - depth)
    const address = () => {
      const place = layers.slice(0, depth).at(-1)
      return place ? addressOf(place) : location.pathname + location.search
    }
    history.replaceState({ depth }, '', address())
    while (depth < wanted) history.pushState({ depth: ++depth }, '', address())
  }

  addEventListener('popstate', ({ state }) => {
    // An entry without a state is new: somebody has changed the address.
    depth = state?.depth ?? depth + 1
    const wasAskedFor = isReturning && state
    isReturning = false
    if (wasAskedFor) record()
    else if (state && route.panel && depth === route.layers.length) closePanel()
    else if (state && depth < route.layers.length) route.returnTo(depth)
    else route.go(inAddress(), state ? Math.max(0, depth - belowDialogs()) : 0)
  })

  /** A panel with unsaved text refuses, and then gets its step back. */
  function closePanel() {
    const panel = /** @type {HTMLDialogElement} */ (route.panel)
    if (panel.dispatchEvent(new Event('cancel', { cancelable: true }))) panel.close()
    else record()
  }

  route.isInAddress = true
  route.addEventListener('change', record)
  route.go(inAddress())
}
