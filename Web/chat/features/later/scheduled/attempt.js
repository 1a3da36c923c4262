// A request to schedule a draft may reach a node although its response is lost. These functions tell whether a later
// draft is still that message.

/** @param {{ text: string, files: { name?: string, size?: number }[] }} draft */
export const fingerprintOf = ({ text, files }) =>
  JSON.stringify([text.trim(), ...files.map(({ name, size }) => [name, size])])

/**
 * Whether a draft is a correction of an earlier one and not a new message: they begin and end alike for at least half
 * of the shorter text. Without any text, the files decide.
 * @param {string} earlier @param {string} later Both are fingerprints.
 */
export function isRevision(earlier, later) {
  const [oldText, ...oldFiles] = JSON.parse(earlier)
  const [newText, ...newFiles] = JSON.parse(later)
  const length = Math.min(oldText.length, newText.length)
  if (!length) return oldFiles.some((/** @type {unknown} */ file) => newFiles.map(String).includes(String(file)))
  let start = 0
  while (start < length && oldText[start] === newText[start]) start++
  let end = 0
  while (end < length && oldText.at(-1 - end) === newText.at(-1 - end)) end++
  return 2 * (start + end) >= length
}
