import { locale } from '../../base/language.js'
import { minutes } from '../../base/text/time.js'

/**
 * "2:05", or "1:02:05".
 * @param {number} seconds
 */
export function callLength(seconds) {
  if (seconds < 3600) return minutes(Math.max(0, seconds))
  return `${minutes(seconds / 60)}:${Math.floor(seconds % 60).toLocaleString(locale, { minimumIntegerDigits: 2 })}`
}
