// Compares the snapshots of two devices. `properties.mjs` describes them.

import { isCompared } from './properties.mjs'

const isObject = value => typeof value === 'object' && value !== null
const shown = value => (value === undefined ? 'missing' : JSON.stringify(value).slice(0, 120))

/** What tells an element of a list from the others, if anything does. */
export function keyOf(element) {
  const { id, user_id, user, message, event, conversationId, seq } = element ?? {}
  if (isObject(id)) return id.message ?? `${id.conversation} ${id.seq}`
  if (message) return keyOf(message)
  return id ?? user_id ?? user?.id ?? event?.details.seq ?? (conversationId && `${conversationId} ${seq}`)
}

/** Elements that have a key are compared with their namesakes, so one that is missing makes only one difference. */
function keyed(list, other) {
  const [keys, others] = [list.map(keyOf), other.map(keyOf)]
  if (!keys.every(Boolean) || !others.every(Boolean)) return list
  const elements = Object.fromEntries(list.map((element, index) => [keys[index], element]))
  const shared = keys.filter(key => others.includes(key))
  const theirs = others.filter(key => keys.includes(key))
  return { ...elements, firstOutOfOrder: shared.find((key, index) => key !== theirs[index]) }
}

/** Returns `{ path, value, other }` for each place at which the two differ. */
export function snapshotDifferences(sdk, value, other, path = '') {
  if (!isObject(value) || !isObject(other)) return value === other ? [] : [{ path, value, other }]
  const areLists = Array.isArray(value) && Array.isArray(other)
  const [one, two] = areLists ? [keyed(value, other), keyed(other, value)] : [value, other]
  return Object.keys({ ...one, ...two }).filter(key => one[key] !== two[key]).flatMap(key => {
    const found = snapshotDifferences(sdk, one[key], two[key], path ? `${path}.${key}` : key)
    return found.length > 0 && isCompared(sdk, path ? `${path}.${key}` : key) ? found : []
  })
}

/** A profile is shown in many places, so differences with the same name and values share a sentence. */
export function sentencesOf(differences, otherName) {
  const alike = {}
  for (const { path, value, other } of differences) {
    (alike[`${path.split('.').at(-1)} ${shown(value)} ${shown(other)}`] ??= []).push({ path, value, other })
  }
  return Object.values(alike).map(([{ path, value, other }, ...more]) =>
    `${path} is ${shown(value)}, and ${otherName} ${shown(other)}${more.length > 0 ? ` (${more.length} more)` : ''}`)
}
