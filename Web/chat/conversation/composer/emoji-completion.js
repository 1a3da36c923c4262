import { HERE } from '../../base/storage.js'
import { sameEmoji } from '../../base/text/parse.js'
import { findEmoji, loadEmoji, remember, toned } from '../dialogs/emoji.js'

/** @typedef {import('../dialogs/emoji.js').Entry} Entry */

/** What fingers know from other chats. These work in every language, and go before Unicode's names. */
const SHORTCODES = Object.entries({
  smile: '😄', smiley: '😃', slightly_smiling_face: '🙂', grin: '😁', joy: '😂', laughing: '😆', wink: '😉', blush: '😊',
  heart: '❤️', heart_eyes: '😍', thinking: '🤔', cry: '😢', sob: '😭', sweat_smile: '😅', '+1': '👍', '-1': '👎',
  thumbsup: '👍', thumbsdown: '👎', ok_hand: '👌', clap: '👏', pray: '🙏', wave: '👋', shrug: '🤷', eyes: '👀', tada: '🎉',
  fire: '🔥', rocket: '🚀', white_check_mark: '✅',
})

/** All codes that Slack and GitHub have. They count only when they are whole. */
let codes = new Map(SHORTCODES)
/** @type {Promise<unknown> | undefined} */
let loading

const loadCodes = () => loading ??= fetch(`${HERE}api/emoji`).then(async answer => {
  if (!answer.ok) throw new Error(`status ${answer.status}`)
  codes = new Map(Object.entries(await answer.json()))
}).catch(() => { loading = undefined })

/** @param {string} emoji @param {string} word */
const hasCode = (emoji, word) => sameEmoji(emoji, codes.get(word.toLowerCase()) ?? '')

/**
 * Replaces the codes that stand alone, outside of code.
 * @param {string} text
 */
export async function withEmoji(text) {
  await loadCodes()
  return text.replace(/(`+)[^]*?\1|(?<=^|\s)(?::[\w+-]{2,40}:)+(?!\w)/g, (found, ticks) =>
    ticks ? found : found.replace(/:(.+?):/g, (whole, code) => codes.get(code) ?? whole))
}

/**
 * The emoji for a word behind a colon, the best first.
 * @param {Entry[][]} groups @param {string} word
 */
export function completions(groups, word) {
  const all = groups.flat()
  const known = SHORTCODES.filter(([code]) => code.startsWith(word.toLowerCase()))
    .flatMap(([, wanted]) => all.filter(([emoji]) => emoji === wanted))
  if (word.length > 2) known.unshift(...all.filter(([emoji]) => hasCode(emoji, word)))
  // Enter must send a face such as :DD, although "teddy" has these letters.
  return [...new Set([...known, ...findEmoji(groups, word, { isInsideWords: !/^\p{sc=Latin}/u.test(word) })])]
}

/**
 * Whether a word is the whole code or name of an emoji.
 * @param {Entry} entry @param {string} word
 */
export const isNamed = ([emoji, name], word) => name.toLowerCase() === word.toLowerCase().replaceAll('_', ' ') ||
  hasCode(emoji, word) || SHORTCODES.some(([code, wanted]) => code === word.toLowerCase() && wanted === emoji)

/**
 * The completions as choices for the list above the field.
 * @param {string} word @param {number} count
 */
export async function emojiChoices(word, count) {
  // The list does not wait for them: a code that it misses is replaced when the message is sent.
  loadCodes()
  return completions(await loadEmoji(), word).slice(0, count)
    .map(entry => ({ label: toned(entry), detail: entry[1], isExact: isNamed(entry, word), take: () => take(entry) }))
}

/** @param {Entry} entry */
function take(entry) {
  remember(entry[0])
  return toned(entry)
}
