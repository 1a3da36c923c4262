import { t } from '../../base/language.js'

export const MAX_OPTIONS = 12
const MIN_OPTIONS = 2
const MAX_OPTION_BYTES = 400

const letters = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

/**
 * An option as it is sent. Options that differ only in their spaces, or in how an accent is encoded, look the same.
 * @param {string} typed
 */
export const tidy = typed => typed.normalize().replace(/\s+/g, ' ').trim()

/**
 * The fields that the dialog shows for what is typed: at least two, and one empty field at the end while there is room.
 * @param {string[]} typed
 */
export function withSpareField(typed) {
  const used = typed.map(Boolean).lastIndexOf(true) + 1
  const length = Math.min(MAX_OPTIONS, Math.max(MIN_OPTIONS, used + 1))
  return Array.from({ length }, (_, index) => typed[index] ?? '')
}

/**
 * For each field, what is wrong with it, or an empty text. A blank field is left out of the poll, so it is wrong only
 * if the poll is to be sent without enough options.
 * @param {string[]} typed @param {boolean} isToBeSent
 */
export function problemsOf(typed, isToBeSent) {
  const options = typed.map(tidy)
  const lacksOptions = isToBeSent && options.filter(Boolean).length < MIN_OPTIONS
  return options.map((option, index) => {
    const isFirst = options.indexOf(option) === index
    if (!option) return lacksOptions && isFirst ? t('A poll needs at least two options.') : ''
    const count = excessOf(option)
    if (count) return t('This is {count} characters too long.', { count })
    return isFirst ? '' : t('The poll has this option already.')
  })
}

/**
 * How many characters do not fit. The limit is in bytes, which mean nothing to the user.
 * @param {string} option
 */
function excessOf(option) {
  const { read = 0 } = new TextEncoder().encodeInto(option, new Uint8Array(MAX_OPTION_BYTES))
  return [...letters.segment(option)].filter(({ index, segment }) => index + segment.length > read).length
}
