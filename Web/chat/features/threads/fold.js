const MAX_LINES = 5
const MAX_LENGTH = 200

/**
 * How many characters of a thread's root stand above its replies, until the user asks for the rest. A text that is
 * only a little too long stays whole.
 * @param {string} text
 */
export function foldedLength(text) {
  const lines = text.split('\n')
  if (lines.length <= 1.5 * MAX_LINES && text.length <= 1.5 * MAX_LENGTH) return Infinity
  return Math.min(MAX_LENGTH, lines.slice(0, MAX_LINES).join('\n').trimEnd().length)
}
