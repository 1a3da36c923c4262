// The settings show quiet hours as the same hours of every day, and some whole days.

/**
 * @typedef {import('/client.js').QuietHours['ranges']} Ranges
 * @typedef {{ from: string, to: string, wholeDays: string[] }} Week
 */

export const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']

/** @param {Week} week @returns {Ranges} */
export const rangesOf = ({ from, to, wholeDays }) => [
  ...from === to ? [] : [{ days: DAYS, from, to }],
  ...wholeDays.length ? [{ days: wholeDays, from: '00:00', to: '24:00' }] : [],
]

/**
 * Null if another app has set hours that the settings cannot show.
 * @param {Ranges} ranges @returns {Week | null}
 */
export function weekOf(ranges) {
  const whole = ranges.filter(({ from, to }) => from === '00:00' && to === '24:00')
  const [daily = { days: DAYS, from: '00:00', to: '00:00' }, other] = ranges.filter(range => !whole.includes(range))
  if (other || daily.days.length < DAYS.length) return null
  return { from: daily.from, to: daily.to.replace('24:', '00:'), wholeDays: whole.flatMap(({ days }) => days) }
}
