import { readFileSync, readdirSync } from 'node:fs'

const ROOT = new URL('../../', import.meta.url)
const FIELD = /(?<![.\w])(?:field|descriptionField|element(?=\('(?:input|textarea)'))\(|<(?:input|textarea)\b/g
/** These take no text, or only the words of a search, a password or a one-time code. */
const NOT_WRITING = new RegExp([
  /type(: '|=")(checkbox|radio|range|file|time|date|datetime-local|search|password)\b/,
  /hidden: true|readOnly: true|-password'|one-time-code|'checkbox' : 'radio'/,
].map(({ source }) => source).join('|'))

/** The chat's scripts and markup, as pairs of a path and its text. */
export const sources = () => readdirSync(ROOT, { recursive: true })
  .filter(path => /\.(js|html)$/.test(path) && !path.startsWith('tests/'))
  .map(path => [path, readFileSync(new URL(path, ROOT), 'utf8')])

/** How many fields for writing each file makes. Files that make none are left out. */
export const countFields = () => Object.fromEntries(sources()
  .map(([path, text]) => [path, fieldsIn(text).length]).filter(([, count]) => count))

const fieldsIn = text => [...text.matchAll(FIELD)].filter(found => !NOT_WRITING.test(whole(text, found)))

/** The tag or the call that begins at a match. */
function whole(text, { 0: start, index }) {
  if (start.startsWith('<')) return text.slice(index, text.indexOf('>', index))
  let end = index + start.length
  for (let depth = 1; depth > 0; end++) depth += { '(': 1, ')': -1 }[text[end]] ?? 0
  return text.slice(index, end)
}
