/** @typedef {{ at: number, level: string, message: string, fields: Record<string, string> }} Line */

/**
 * What a node has logged up to a time, the newest first.
 * @param {Line[]} lines as `/admin/log` gives them
 * @param {number} until
 * @returns {import('./changes.js').Change[]}
 */
export function logged(lines, until) {
  return lines
    .filter(({ at }) => at <= until)
    .map((line, index) => ({ at: line.at, key: `log-${index}`, text: words(line), isGood: line.level === 'notice' }))
    .reverse()
}

/** @param {Line} line */
function words({ message, fields: { by, method, path, what, status } }) {
  return message === 'audit' ? `${method} ${path}${what ? ` (${what})` : ''} by ${by}: ${status}` : message
}
