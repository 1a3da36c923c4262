/** The elements below one, by their `data-part`. */
export const parts = root =>
  Object.fromEntries(Array.from(root.querySelectorAll('[data-part]'), part => [part.dataset.part, part]))

/** An element with its properties and children. Strings become text, never HTML. */
export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties)
  made.append(...children)
  return made
}

/** An icon of the sprite; with a label it speaks, else it only decorates. */
export function icon(name, label) {
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
  const use = document.createElementNS(svg.namespaceURI, 'use')
  use.setAttribute('href', `#icon-${name}`)
  svg.append(use)
  if (label) {
    svg.setAttribute('role', 'img')
    svg.setAttribute('aria-label', label)
  } else {
    svg.setAttribute('aria-hidden', 'true')
  }
  return svg
}

/** A button that shows only an icon. `part` becomes its `data-part`. */
export function iconButton(part, name, label, properties) {
  const button = element('button', { type: 'button', className: 'icon', ariaLabel: label, ...properties }, icon(name))
  button.dataset.part = part
  return button
}

/** Sets a text only where it differs, which keeps selections and spares layout. */
export function write(node, text) {
  if (node.textContent !== text) node.textContent = text
}

/**
 * Makes the children of `parent` stand for `items`, in their order. An element stays with its item's id, so nothing
 * flickers, and `draw(element, item, index)` has only to look for what is new.
 */
export function arrange(parent, items, make, draw) {
  const wanted = new Set(items.map(item => item.id))
  const present = new Map()
  for (const child of [...parent.children]) {
    if (wanted.has(child.itemId)) present.set(child.itemId, child)
    else child.remove()
  }
  let next = parent.firstElementChild
  items.forEach((item, index) => {
    let child = present.get(item.id)
    if (!child) {
      child = make(item)
      child.itemId = item.id
    }
    if (child === next) next = next.nextElementSibling
    else parent.insertBefore(child, next)
    draw(child, item, index)
  })
}

/** Of the chat that the user has touched last, and so expects menus and dialogs from. */
let frameInUse

export function floatIn(frame) { frameInUse = frame }

/** Where to put what floats: a modal dialog makes everything outside of it inert. */
export const layer = (frame = frameInUse ?? document.body) =>
  [...frame.querySelectorAll('dialog:modal')].at(-1) ?? frame

/** Opens the system's file picker. The input must be in the page, or iOS may discard it along with the choice. */
export function chooseFiles(properties, take) {
  const input = element('input', { type: 'file', hidden: true, ...properties })
  input.addEventListener('change', () => input.files.length && take([...input.files]))
  for (const end of ['change', 'cancel']) input.addEventListener(end, () => input.remove())
  layer().appendChild(input).click()
}

/** Adds a listener, and returns what removes it. */
export function listen(target, event, listener, options) {
  target.addEventListener(event, listener, options)
  return () => target.removeEventListener(event, listener, options)
}

/** An element that follows something which outlives it. */
export class Follower extends HTMLElement {
  #stops = []

  /** Takes functions that end the following. */
  untilRemoved(...stops) { this.#stops.push(...stops) }

  disconnectedCallback() {
    for (const stop of this.#stops.splice(0)) stop()
  }
}
