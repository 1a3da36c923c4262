import { element } from '../dom.js'
import { t } from '../language.js'
import { codeBlock, colorCode, scroller } from '../text/code-block.js'
import { classOfMention } from '../text/rich-text.js'

/**
 * @typedef {import('./parts.js').Part} Part
 * @typedef {import('./parts.js').Span} Span
 * @typedef {HTMLElement & { span?: Span, inside?: HTMLElement }} Drawn `inside` has the children, if there is a frame
 */

/** @type {Record<string, (value: any) => Drawn>} These are all the elements that a text can ask for. */
const MAKERS = {
  paragraph: () => element('p'),
  // The page has headings of its own above these.
  heading: level => element(`h${Math.min(level + 2, 6)}`),
  quote: () => element('blockquote'),
  rule: () => element('hr'),
  bullets: () => element('ul'),
  numbers: start => element('ol', { start }),
  item: () => element('li'),
  task: () => task(t('Not completed'), ''),
  done: () => task(t('Completed'), '✓'),
  table: () => table(element('tbody')),
  row: () => element('tr'),
  header: align => element('th', { scope: 'col', className: align ?? '' }),
  cell: align => element('td', { className: align ?? '' }),
  block: codeBlock,
  bold: () => element('b'),
  italic: () => element('i'),
  struck: () => element('s'),
  code: () => element('code', { dir: 'ltr' }),
  mention: () => element('mark', { dir: 'auto', role: 'button', tabIndex: -1 }),
  // A label can say anything, so the title tells where the link leads.
  link: href => element('a', { href, title: href, target: '_blank', rel: 'noopener noreferrer' }),
}

/** @param {string} label @param {string} tick */
function task(label, tick) {
  const inside = element('div')
  return element('li', { className: 'task', inside }, element('span', { role: 'img', ariaLabel: label }, tick), inside)
}

/** @param {HTMLElement} inside */
const table = inside => Object.assign(scroller('div', t('Table'), element('table', {}, inside)), { inside })

/**
 * Makes the children of `parent`, from the one at `from` on, show these parts. Whatever can stay does, and with it the
 * selection, the focus and the place to which it is scrolled.
 * @param {HTMLElement} parent @param {Part[]} parts
 */
export function draw(parent, parts, from = 0) {
  /** @type {ChildNode | null} */
  let next = parent.childNodes[from] ?? null
  for (const part of parts) {
    /** @type {Node} */
    const node = next && fits(next, part) ? next : parent.insertBefore(make(part), next)
    if (node !== next) next?.remove()
    if (typeof part === 'string') rewrite(/** @type {Text} */ (node), part)
    else fill(/** @type {Drawn} */ (node), part)
    next = node.nextSibling
  }
  while (parent.childNodes.length > from + parts.length) parent.lastChild?.remove()
}

/** @param {Node & { span?: Span }} node @param {Part} part */
const fits = (node, part) =>
  typeof part === 'string' ? node instanceof Text : node.span?.kind === part.kind && node.span.value === part.value

/** @param {Part} part */
const make = part => typeof part === 'string' ? new Text() : MAKERS[part.kind](part.value)

/** @param {Drawn} node @param {Span} span */
function fill(node, span) {
  node.span = span
  if (span.kind === 'block') fillCode(node.inside ?? node, span)
  else draw(node.inside ?? node, span.children)
  if (span.kind === 'mention') node.className = classOfMention(node.textContent ?? '')
}

/**
 * Code that has only grown keeps its colours, and the new part gets them later.
 * @param {HTMLElement} code @param {Span} span
 */
function fillCode(code, { children, value }) {
  const text = children.join('')
  const shown = code.textContent ?? ''
  if (text === shown) return
  if (code.firstElementChild && text.startsWith(shown)) code.append(text.slice(shown.length))
  else draw(code, children)
  colorCode(code, String(value ?? ''))
}

/** @param {Text} node @param {string} text */
function rewrite(node, text) {
  const { data } = node
  if (data === text) return
  let same = text.startsWith(data) ? data.length : 0
  while (same < data.length && data[same] === text[same]) same++
  node.replaceData(same, data.length - same, text.slice(same))
}
