import { element } from '../dom.js'
import { format } from './format.js'
import { targetOf } from './links.js'
import { beginning, parse } from './parse.js'

const draw = {
  text: text => text,
  code: text => element('code', {}, text),
  block: text => element('pre', { dir: 'ltr' }, element('code', {}, text)),
  mention: text => element('mark', { dir: 'auto', role: 'button', tabIndex: -1 }, text),
  link: text => element('a', { href: targetOf(text), target: '_blank', rel: 'noopener noreferrer', dir: 'ltr' }, text),
}

const enclose = {
  lines: () => new DocumentFragment(),
  bold: () => element('b'),
  italic: () => element('i'),
  struck: () => element('s'),
  quote: () => element('blockquote', { dir: 'auto' }),
  bullets: () => element('ul', { dir: 'auto' }),
  numbers: () => element('ol', { dir: 'auto' }),
  item: ({ number }) => element('li', number >= 0 ? { value: number } : {}),
}

function nodeOf(part) {
  if (!part.children) return draw[part.kind](part.text)
  const made = enclose[part.kind](part)
  for (const child of part.children) made.append(nodeOf(child))
  return made
}

/** A fragment for what somebody wrote. It comes from others: it is text, and never read as HTML. */
export const richText = (text, names, length = Infinity) =>
  nodeOf({ kind: 'lines', children: format(beginning(parse(text, names), length)) })
