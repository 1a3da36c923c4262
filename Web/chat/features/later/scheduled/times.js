// All times are in milliseconds by the cluster's clock. Only the time zone comes from the device.

const MINUTE_MS = 60_000
const MORNING_HOUR = 9

/** A node accepts no later time. */
export const MAX_AHEAD_MS = 366 * 24 * 60 * MINUTE_MS

/**
 * Returns the morning of a later day. It counts in the calendar, because a day can have 23 or 25 hours.
 * @param {number} now @param {number} days
 */
export function morningAfter(now, days) {
  const today = new Date(now)
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() + days, MORNING_HOUR).getTime()
}

/**
 * Returns the times that take one click, each with its distance in words for `Intl.RelativeTimeFormat`.
 * @param {number} now @returns {{ id: Intl.RelativeTimeFormatUnit, count: number, at: number }[]}
 */
export function presets(now) {
  const daysToMonday = (8 - new Date(now).getDay()) % 7 || 7
  /** @type {ReturnType<typeof presets>} */
  const times = [
    { id: 'minute', count: 20, at: now + 20 * MINUTE_MS },
    { id: 'hour', count: 1, at: now + 60 * MINUTE_MS },
    { id: 'day', count: 1, at: morningAfter(now, 1) },
  ]
  return daysToMonday === 1 ? times : [...times, { id: 'week', count: 1, at: morningAfter(now, daysToMonday) }]
}

/**
 * Returns a time as the value of a `datetime-local` field.
 * @param {number} at
 */
export const fieldValue = at => new Date(at - new Date(at).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16)

/**
 * Reads a `datetime-local` field. An unchanged field keeps its exact time, which matters in the hour that occurs twice.
 * A time is `skipped` if the clocks go forward over it.
 * @param {string} value @param {number} now @param {number} initial
 * @returns {number | 'out_of_range' | 'skipped'}
 */
export function parseTime(value, now, initial) {
  const at = value === fieldValue(initial) ? initial : new Date(value).getTime()
  if (!(at > now && at <= now + MAX_AHEAD_MS)) return 'out_of_range'
  return fieldValue(at) === value.slice(0, 16) ? at : 'skipped'
}
