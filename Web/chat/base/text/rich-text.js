import { element } from '../dom.js'
import { withModule } from '../on-demand.js'
import { roost } from '../roost.js'
import { codeBlock } from './code-block.js'
import { format } from './format.js'
import { targetOf } from './links.js'
import { EVERYBODY, mentionsIn } from './mentions.js'
import { beginning, parse } from './parse.js'

/** Only a text with such an @, or with many digits, needs the code that finds e-mail addresses and phone numbers. */
const MAY_HAVE_CONTACT = /\S@\S|(?:\p{Nd}[^\p{L}\p{Nd}]{0,3}){8}/u

/** A # at the start of a word, and a name with a letter in it. Its brackets keep it among the pieces of a split. */
const TAG = /((?<=^|[\s(、。])[#＃](?=[\p{N}_-]{0,63}\p{L})[\p{L}\p{M}\p{N}_-]{1,64})/u
/** The address of a chat or a message ends so. */
const PLACE = /\/#[\da-f-]{36}(\/\d+){0,2}$/
const CHAT_LINKS = 'base/text/chat-links.js'

const link = (href, text) => element('a', { href, target: '_blank', rel: 'noopener noreferrer', dir: 'ltr' }, text)

function withTags(text, isCut) {
  const pieces = text.split(TAG)
  const fragment = new DocumentFragment()
  fragment.append(...pieces.map((piece, index) => {
    if (index % 2 === 0) return plain(piece, isCut && index === pieces.length - 1)
    const span = element('span', {}, piece)
    withModule(CHAT_LINKS, ({ linkTag }) => linkTag(span))
    return span
  }).filter(Boolean))
  return fragment
}

function address(text) {
  const made = link(targetOf(text), text)
  if (PLACE.test(text)) withModule(CHAT_LINKS, ({ nameLink }) => nameLink(made))
  return made
}

function plain(text, isCut) {
  if (!MAY_HAVE_CONTACT.test(text)) return text
  const span = element('span', {}, text)
  withModule('base/text/contacts.js', ({ withContacts }) => span.replaceChildren(...withContacts(text, link, isCut)))
  return span
}

/**
 * The class of a mention: `me` if it names the user, or everybody.
 * @param {string} text
 */
export const classOfMention = text => roost.me && mentionsIn(text, [roost.me, EVERYBODY]).length ? 'me' : ''

const draw = {
  text: withTags,
  code: text => element('code', {}, text),
  mention: text =>
    element('mark', { className: classOfMention(text), dir: 'auto', role: 'button', tabIndex: -1 }, text),
  link: address,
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

/** `isCut`: the part stands at the end of a text that is not shown whole. */
function nodeOf(part, isCut) {
  // A label can say anything, so the title tells where the link leads.
  if (part.label) return Object.assign(link(targetOf(part.text), part.label), { title: part.text, dir: 'auto' })
  if (part.kind === 'block') return codeBlock(part.language, part.text)
  if (!part.children) return draw[part.kind](part.text, isCut)
  const made = enclose[part.kind](part)
  for (const child of part.children) made.append(nodeOf(child, isCut && child === part.children.at(-1)))
  return made
}

/** A fragment for what somebody wrote. It comes from others: it is text, and never read as HTML. */
export const richText = (text, names, length = Infinity) =>
  nodeOf({ kind: 'lines', children: format(beginning(parse(text, names), length)) }, text.length > length)
