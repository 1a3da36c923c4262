import { UNSPACED } from './links.js'

/** Enough for any message that a person writes. It bounds the work that a hostile one causes. */
const MAX_SIGNS = 500
const LONGEST_NAME = 512

/** An @ within a word or a path is part of that, as in an e-mail address. */
const SIGN = new RegExp(String.raw`(?<![\p{L}\p{M}\p{N}@＠](?<!${UNSPACED})|\w[_+-]|\w\.\w+/)[@＠]`, 'gu')
/** `@ann` is meant in `@ann.` and `@annさん`, but not in `@anna`, `@ann.lee`, `@ann/app` or `@ann@example.org`. */
const GOES_ON = new RegExp(String.raw`^(?:\p{M}|[._@/-]?(?!${UNSPACED})[\p{L}\p{N}])`, 'u')
const WORD = /^\p{L}(?:[._@/·・‧\u05be\u05f3\u05f4\u0f0b\u200c\u200d-]?[\p{L}\p{M}\p{N}])*/u
/** @type {Record<string, string>} Letters that do not decompose, and what people type for them. */
const STAND_INS = {
  ł: 'l', đ: 'd', ð: 'd', ø: 'o', ħ: 'h', æ: 'ae', œ: 'oe', þ: 'th', '\u06cc': '\u064a', '\u06a9': '\u0643',
}
const ENDS_UNSPACED = new RegExp(`${UNSPACED}$`, 'u')
/** The signs that languages need in names, and what people type for them. Nodes have the same in `UsernameSigns`. */
const SIGNS_IN_NAMES = /** @type {const} */ ([
  [/(?<=[\p{scx=Arab}\p{M}])[\u200c\u200d]|\u200d(?=\p{M})|\u0f0b(?= |$)/gu, ''],
  [/[・‧\u0f0b]|(?<=\p{sc=Han})·|·(?=\p{sc=Han})/gu, ' '],
  [/(?<=l)·/g, '.'],
  [/[‘’ʼ\u05f3]/g, "'"],
  [/\u05f4/g, '"'],
  [/\u05be/g, '-'],
])

/**
 * A name as it is compared: neither case, width nor the shape of a sign such as an apostrophe makes a difference.
 * @param {string} name
 */
export function fold(name) {
  const lowercased = name.normalize('NFKC').toUpperCase().toLowerCase().replace(/ς/g, 'σ')
  return SIGNS_IN_NAMES.reduce((text, [sign, standIn]) => text.replace(sign, standIn), lowercased).normalize('NFKC')
}

/**
 * Persian has a zero-width non-joiner between the parts of a name, where people also type a space.
 * @param {string} name
 */
export const spellingsOf = name => name.includes('\u200c') ? [name, name.replaceAll('\u200c', ' ')] : [name]

/**
 * A name as it is searched: accents and vowel marks make no difference either, nor does an @ in front.
 * @param {string} name
 */
export const searchable = name => fold(name).normalize('NFD')
  .replace(/^@(?=.)|[\u0300-\u036f\u0591-\u05c7\u0640\u064b-\u065f]/g, '')
  .replace(/[^ -~]/g, letter => STAND_INS[letter] ?? letter).normalize('NFC')

/**
 * Whether a person's name or username, or a later word in it, begins with a text.
 * @param {string} text @param {{ name: string, username: string }} person
 */
export function beginsNameOf(text, { name, username }) {
  const spaced = (/** @type {string} */ words) => ` ${searchable(words).replace(/[\s._:-]/g, ' ')}`
  const beginnings = spellingsOf(text).map(spaced)
  return [name, username].flatMap(spellingsOf).map(spaced).some(each => beginnings.some(begun => each.includes(begun)))
}

/**
 * The words behind each @ that look like a name, unlike a time or the path of a package.
 * @param {string} text
 */
export const wordsBehindSigns = text => [...text.matchAll(SIGN)].slice(0, MAX_SIGNS).flatMap(({ index: start = 0 }) => {
  const [word] = WORD.exec(text.slice(start + 1, start + LONGEST_NAME)) ?? []
  return word && !/[@/]/.test(word) ? { word, start } : []
})

/**
 * Where the last @ that may begin a mention stands, or -1.
 * @param {string} text
 */
export const lastSign = text => [...text.matchAll(SIGN)].at(-1)?.index ?? -1

/**
 * Where names stand behind an @, the sign included. Of several that fit, the longest counts.
 * @param {string} text @param {string[]} names
 */
export function findNames(text, names) {
  const signs = names.length ? [...text.matchAll(SIGN)].slice(0, MAX_SIGNS) : []
  const longestFirst = (signs.length ? names : []).filter(Boolean).flatMap(spellingsOf).map(fold)
    .sort((a, b) => b.length - a.length)
  /** @type {{ start: number, end: number }[]} */
  const found = []
  for (const { index: start = 0 } of signs) {
    if (start < (found.at(-1)?.end ?? 0)) continue
    const length = nameAtStart(text.slice(start + 1, start + LONGEST_NAME), longestFirst)
    if (length) found.push({ start, end: start + 1 + length })
  }
  return found
}

/**
 * How long the name is with which a text begins, or 0.
 * @param {string} text @param {string[]} names folded
 */
function nameAtStart(text, names) {
  const folded = fold(text)
  for (const name of names.filter(name => folded.startsWith(name))) {
    // Folding changes lengths: ß becomes ss.
    let length = fold(text.slice(0, name.length)) === name ? name.length : 1
    while (length < text.length && fold(text.slice(0, length)) !== name) length++
    const rest = folded.slice(name.length)
    if (!GOES_ON.test(rest) || (ENDS_UNSPACED.test(name) && /^\p{L}/u.test(rest))) return length
  }
  return 0
}
