import { CANDIDATE, addressIn } from './links.js'
import { findNames } from './names.js'

const MARKUP = new RegExp(`\`\`\`([^]+?)\`\`\`(?:\\r?\\n)?|\`\`([^\`\\n].*?)\`\`|\`([^\`\\n]+)\`|${CANDIDATE}`,
  'giu')
/** The rest of the fence's line, if it is empty or one word, such as `js` or `c++`, and code follows. */
const LANGUAGE = /^ ?(?:[a-z][\w+#.-]{0,30})?[ \t]*\r?\n(?=\s*\S)/i

/**
 * Cuts a text into what it is made of: `{ kind, text }` with the kinds `text`, `code`, `block`, `link` and `mention`.
 * `names` are those who are mentioned, as they stand in the text behind an @.
 */
export function parse(text, names = []) {
  const pieces = []
  const markup = new RegExp(MARKUP)
  let end = 0
  for (let match = markup.exec(text); match; match = markup.exec(text)) {
    const [piece, length] = pieceOf(match)
    if (!piece) continue
    const before = text.slice(end, match.index)
    const enclosed = piece.kind === 'link' && ENCLOSED.exec(match[0])?.[0]
    const [opening = '', label] = (enclosed && labelIn(before)) || []
    pieces.push(...withMentions(before.slice(0, before.length - opening.length), names))
    pieces.push(label ? { ...piece, text: enclosed, label } : piece)
    end = match.index + (label ? enclosed.length + 1 : length)
    // The rest of a candidate may hold another address. The bound keeps hostile texts from being read over and over.
    if (pieces.length < 200) markup.lastIndex = end
  }
  return [...pieces, ...withMentions(text.slice(end), names)]
}

function pieceOf(match) {
  const [whole, block, doubled, code = doubled] = match
  if (block !== undefined) return [{ kind: 'block', text: codeIn(block), language: languageIn(block) }, whole.length]
  if (code !== undefined) return [{ kind: 'code', text: code }, whole.length]
  const address = addressIn(whole)
  return address ? [{ kind: 'link', text: address }, address.length] : []
}

/** In `[words](address)`, the bracket says where the address ends. */
const ENCLOSED = /^(?:[^()]|\([^()]*\))+(?=\))/
/** The common endings of files do not count. */
const LIKE_ADDRESS = /[\p{L}\d]\.(?!(?:[jt]s|md|pdf|txt|json|ya?ml|docx|xlsx|pptx|csv|png|jpg)\b)\p{L}{2}/u

/** Finds the `[words](` with which a text ends. Words that look like an address could lie about where a link leads. */
function labelIn(text) {
  const found = /\[((?:[^[\]\n]|\[[^[\]\n]*\])+)\]\($/.exec(text.slice(-300))
  return found?.[1].trim() && !LIKE_ADDRESS.test(found[1]) && found
}

const languageIn = block => LANGUAGE.exec(block)?.[0].trim() ?? ''
const codeIn = block => block.replace(LANGUAGE, '').replace(/\r?\n$/, '')

function withMentions(text, names) {
  const pieces = []
  let from = 0
  for (const { start, end } of findNames(text, names)) {
    pieces.push({ kind: 'text', text: text.slice(from, start) }, { kind: 'mention', text: text.slice(start, end) })
    from = end
  }
  return [...pieces, { kind: 'text', text: text.slice(from) }].filter(piece => piece.text)
}

/** The first pieces, with about `length` characters. An address is never cut, since it would lead elsewhere. */
export function beginning(pieces, length) {
  const kept = []
  for (const { kind, text, ...more } of pieces) {
    if (length <= 0) break
    kept.push({ kind, text: kind === 'link' ? text : cut(text, length), ...more })
    length -= text.length
  }
  return kept
}

const letters = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

/** At most `length` code units, and no half of a letter or an emoji. */
export const cut = (text, length) =>
  text.length <= length ? text : text.slice(0, letters.segment(text.slice(0, length + 2)).containing(length).index)

/** With its skin tone, or the tags that make it a region's flag. */
const PICTURE = String.raw`(?=\p{Emoji})\p{Extended_Pictographic}\p{Emoji_Modifier}?[\uFE0F\u{E0020}-\u{E007F}]*`
const EMOJI =
  new RegExp(String.raw`^(?:(?:\p{RI}{2}|[\d#*]\uFE0F\u20E3|${PICTURE}(?:\u200D${PICTURE}){0,3})\s?){1,3}$`, 'u')

/** Up to three emoji and nothing else: they are shown larger. */
export const isEmoji = text => EMOJI.test(text)

/** A colon at the start of a word, then two letters or more, one Han character, or a code such as +1 or 100. */
const SHORTCODE = new RegExp(String.raw`(?<=^|[\s(、。\p{Extended_Pictographic}\p{Emoji_Modifier}\uFE0F])[:：]` +
  String.raw`(\p{L}[\p{L}\p{M}\d_-]{1,31}|\p{sc=Han}|[+-]1|\d\w{1,31}(?=:))[:：]?$`, 'u')

/**
 * The name of an emoji with which a text ends, as in `:smile`, and where its colon stands. Null inside code.
 * @param {string} text
 */
export function lastShortcode(text) {
  const match = SHORTCODE.exec(text)
  return match && text.split('`').length % 2 ? { word: match[1], start: match.index } : null
}

/** Keyboards differ in whether they add a variation selector: `❤` and `❤️` are one emoji. */
export const sameEmoji = (one, other) => one.replace(/[\uFE0E\uFE0F]/g, '') === other.replace(/[\uFE0E\uFE0F]/g, '')
