// Makes elements by their names: `p({ class: 'hint' }, 'Nothing yet')`. An object among the arguments is attributes;
// `false`, `null` and `undefined` are left out, so conditions can stand where a child would.

/** @typedef {Node | string | number | false | null | undefined} Child */
/** @typedef {Record<string, unknown>} Attributes */
/** @typedef {(...parts: (Child | Attributes | (Child | Child[])[])[]) => any} Maker */

/** Handlers are properties: the page's policy allows no script in attributes. */
export const handlers = ['onclick', 'onsubmit', 'oninput', 'onchange', 'onkeydown']

/** @param {string} space @returns {Record<string, Maker>} */
function makers(space) {
  return new Proxy(
    {},
    {
      get:
        (_, name) =>
        (/** @type {unknown[]} */ ...parts) => {
          const element = document.createElementNS(space, String(name))
          for (const part of parts.flat(Infinity)) {
            if (part === null || part === undefined || part === false) continue
            if (part instanceof Node) element.append(part)
            else if (typeof part === 'object') set(element, part)
            else element.append(String(part))
          }
          return element
        },
    },
  )
}

/** @param {Element} element @param {object} attributes */
function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (handlers.includes(name)) Reflect.set(element, name, value)
    else if (value === true) element.setAttribute(name, '')
    else if (value !== false && value !== null && value !== undefined) element.setAttribute(name, String(value))
  }
}

export const html = makers('http://www.w3.org/1999/xhtml')
export const svg = makers('http://www.w3.org/2000/svg')
