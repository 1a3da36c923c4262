import { language } from '../../base/language.js'
import { FILES, keep, onDevice, own } from '../../base/storage.js'
import { searchable } from '../../base/text/names.js'

/**
 * An emoji, its name, more words for it, and its form with the lightest skin if it has any. See `Web/emoji.py`.
 * @typedef {[string, string, string, string?]} Entry
 */

export const TONES = ['', '🏻', '🏼', '🏽', '🏾', '🏿']
const TONE = own('roost.emoji.tone')
const RECENT = own('roost.emoji.recent')
const MAX_RECENT = 16

/** @type {Promise<Entry[][]> | undefined} */
let loading

/** In groups, with names in the user's language. */
export const loadEmoji = () => loading ??= fetchEmoji().catch(error => {
  loading = undefined
  throw error
})

async function fetchEmoji() {
  /** @type {Entry[][]} */
  const groups = await (await fetch(`${FILES}conversation/emoji/${language}.json`)).json()
  const canDraw = drawable()
  return groups.map(group => group.filter(([emoji]) => canDraw(emoji)))
}

/** A system draws an emoji that is too new for it as a box, or as the several that it is made of. */
function drawable() {
  const context = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'))
  const [usual, box] = ['😀', '\u{1fbff}'].map(text => context.measureText(text).width)
  return (/** @type {string} */ emoji) => {
    const { width } = context.measureText(emoji)
    return usual === box || (width !== box && width < 1.6 * usual)
  }
}

/**
 * Those that have all the words of a text. Whole words go before beginnings, names before keywords, and short before long.
 * @param {Entry[][]} groups @param {string} text
 * @param {{ isInsideWords?: boolean }} options whether the middle of a word counts too
 */
export function findEmoji(groups, text, { isInsideWords = true } = {}) {
  const wanted = comparable(text).replace(/^:|:$/g, '').split(/[\s_]+/)
  /** @param {string} words @param {string} before @param {string} after */
  const has = (words, before, after) => wanted.every(word => ` ${words} `.includes(before + word + after))
  const ranked = groups.flat().map(entry => {
    const [name, all] = [entry[1], entry.slice(0, 3).join(' ')].map(comparable)
    const [isWord, beginsName] = [has(all, ' ', ' '), has(name, ' ', '')]
    const matches = [has(name, ' ', ' '), isWord && beginsName, isWord, beginsName, has(all, ' ', ''),
      isInsideWords && has(all, '', '')]
    return { entry, rank: matches.indexOf(true) }
  })
  return ranked.filter(({ rank }) => rank >= 0)
    .sort((one, other) => one.rank - other.rank || one.entry[1].length - other.entry[1].length)
    .map(({ entry }) => entry)
}

/** Japanese is typed in hiragana, whereas many names are in katakana. */
const comparable = (/** @type {string} */ text) =>
  searchable(text).replace(/[ァ-ヶ]/g, letter => String.fromCharCode(letter.charCodeAt(0) - 0x60))

export const chosenTone = () => onDevice.getItem(TONE) ?? ''

export const chooseTone = (/** @type {string} */ tone) => keep(TONE, tone)

/** @param {Entry} entry */
export const toned = ([emoji, , , light]) => light && chosenTone() ? light.replaceAll(TONES[1], chosenTone()) : emoji

const recent = () => onDevice.getItem(RECENT)?.split(' ') ?? []

/** @param {Entry[][]} groups */
export function recentEmoji(groups) {
  const all = groups.flat()
  return recent().flatMap(used => all.filter(([emoji]) => emoji === used))
}

/** @param {string} emoji without a tone */
export function remember(emoji) {
  keep(RECENT, [...new Set([emoji, ...recent()])].slice(0, MAX_RECENT).join(' '))
}
