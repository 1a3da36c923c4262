import { element, icon } from '../../base/dom.js'

/** @type {Record<string, string | undefined>} These icons are not in the sprite: a first visit does not need them. */
const OUTLINES = {
  screen: 'M3.5 5h17v11.5h-17zM8 20h8M12 13.5V8M9.5 10.5L12 8l2.5 2.5',
  enlarge: 'M4.5 9.5v-5h5M14.5 4.5h5v5M19.5 14.5v5h-5M9.5 19.5h-5v-5',
  shrink: 'M4.5 9.5h5v-5M14.5 4.5v5h5M19.5 14.5h-5v5M9.5 19.5v-5h-5',
}

/** @param {string} name of the icon @param {string} label @param {() => unknown} onclick */
export const iconButton = (name, label, onclick) =>
  dress(element('button', { type: 'button', className: 'icon', onclick }), name, label)

/** @param {string} label @param {() => unknown} onclick */
export const wideButton = (label, onclick) =>
  element('button', { type: 'button', className: 'wide', ariaLabel: label, onclick }, icon('phone'), label)

/**
 * Gives a round button its icon and its label.
 * @param {HTMLButtonElement} button @param {string} name of the icon @param {string} label
 */
export function dress(button, name, label) {
  if (button.title === label) return button
  const outline = OUTLINES[name]
  button.ariaLabel = button.title = label
  button.replaceChildren(outline ? drawing(outline) : icon(name))
  return button
}

/**
 * A ring's buttons vanish at the first click, so the second half of a double click would press what takes their place.
 * @param {HTMLElement} frame
 */
export function ignoreSecondClick(frame) {
  frame.addEventListener('click', event => {
    if (event.detail < 2) return
    event.preventDefault()
    event.stopPropagation()
  }, { capture: true, once: true })
}

/** @param {string} outline */
function drawing(outline) {
  const svg = icon('')
  const path = document.createElementNS(svg.namespaceURI, 'path')
  path.setAttribute('d', outline)
  svg.setAttribute('viewBox', '0 0 24 24')
  svg.replaceChildren(path)
  return svg
}
