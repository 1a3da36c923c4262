/** @type {Record<string, string | undefined>} By the letter that is pressed with Ctrl. A capital needs Shift too. */
const SIGNS = { b: '*', i: '_', X: '~', e: '`' }

/**
 * The letter of a shortcut. On a keyboard for another script, the place of the key counts.
 * @param {KeyboardEvent} event
 */
export function letterOf({ key, code, shiftKey }) {
  const letter = /^[ -~]$/.test(key) ? key : code.replace('Key', '')
  return shiftKey ? letter.toUpperCase() : letter.toLowerCase()
}

/** @param {HTMLTextAreaElement} field */
export const isInCodeBlock = ({ value, selectionStart }) => value.slice(0, selectionStart).split('```').length % 2 === 0

/**
 * Formats the selection, or takes its formatting back, if the key asks for that.
 * @param {KeyboardEvent} event @param {HTMLTextAreaElement} field
 */
export function formatByKey(event, field) {
  // On a Mac, Ctrl with a letter moves the cursor.
  const isCommand = event.metaKey || (event.ctrlKey && !/Mac|iP/.test(navigator.platform))
  if (!isCommand || event.altKey) return
  const key = letterOf(event)
  const { value, selectionStart, selectionEnd } = field
  // A double click takes the space behind a word along, where a sign would not count.
  const words = value.slice(selectionStart, selectionEnd).trim()
  const start = value.indexOf(words, selectionStart)
  const end = start + words.length
  const sign = key === 'e' && words.includes('\n') ? '```' : SIGNS[key]
  if (key === 'k' && words) replace(start, end, `[${words}](`, '', ')')
  else if (!sign) return
  else if (value.endsWith(sign, start) && value.startsWith(sign, end)) {
    replace(start - sign.length, end + sign.length, '', words, '')
  } else if (!words && value.startsWith(sign, end)) {
    const last = value.slice(0, end).trimEnd().length
    replace(last, end + 1, sign + value.slice(last, end), '', '')
  } else if (sign === '```') replace(start, end, '```\n', words, '\n```')
  else replace(start, end, sign, words.replace(/\s*\n\s*/g, `${sign}$&${sign}`), sign)
  event.preventDefault()

  /** @param {number} from @param {number} to @param {string} before @param {string} selected @param {string} after */
  function replace(from, to, before, selected, after) {
    field.setSelectionRange(from, to)
    // Unlike setting the value, this can be undone.
    document.execCommand('insertText', false, before + selected + after)
    field.setSelectionRange(from + before.length, from + before.length + selected.length)
  }
}
