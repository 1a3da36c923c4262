// Numbers, times and lists as people read them.

/** @param {number | null | undefined} value @param {number} [digits] after the point */
export const count = (value, digits = 0) =>
  value === null || value === undefined
    ? '–'
    : value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits })

/**
 * `3 nodes`, `1 node`.
 * @param {number} number
 * @param {string} one
 * @param {string} [many]
 */
export const several = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`

/**
 * Few enough digits to be read at a glance.
 * @param {number} value
 */
const short = (value) => count(value, value > 0 && value < 9.95 ? 1 : 0)

/** @param {number | null | undefined} perSecond */
export const rate = (perSecond) => (perSecond === null || perSecond === undefined ? '–' : `${short(perSecond)}/s`)

/** @param {number | null | undefined} value */
export function bytes(value) {
  if (value === null || value === undefined) return '–'
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  const power = value < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(value) / 3))
  const scaled = value / 1000 ** power
  return `${power ? short(scaled) : count(scaled)} ${units[power]}`
}

/** @param {number | null | undefined} seconds */
export function duration(seconds) {
  if (seconds === null || seconds === undefined) return '–'
  if (seconds < 1) return `${short(seconds * 1000)} ms`
  if (seconds < 120) return `${Math.round(seconds)} s`
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} h`
  return `${Math.round(seconds / 86_400)} days`
}

/**
 * `a`, `a and b`, `a, b and c`; of long lists the beginning.
 * @param {(string | number)[]} items
 * @param {number} [most]
 */
export function list(items, most = 8) {
  const shown = items.length > most ? [...items.slice(0, most - 1), `${items.length - most + 1} more`] : items
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`
}

/**
 * What somebody typed into an address may be no encoding of anything.
 * @param {string} text
 */
export function decoded(text) {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
