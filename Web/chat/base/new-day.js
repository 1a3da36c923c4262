import { roost } from './roost.js'
import { zone } from './text/time.js'

/** A timer for midnight would be late after the device has slept, or has moved to another time zone. */
const CHECK_MS = 30_000

/** The date and the time zone. What shows a time has to be drawn again when this changes. */
export const today = () => `${new Date(roost.now()).toDateString()} ${zone()}`

/**
 * Calls the listener when the date or the time zone has changed. Returns what ends that.
 * @param {() => void} listener
 */
export function onNewDay(listener) {
  let known = today()
  return asTimePasses(() => {
    if (known === today()) return
    known = today()
    listener()
  })
}

/**
 * Calls a function often enough for a text that counts minutes, and when the user returns. Returns what ends that.
 * @param {() => void} check
 */
export function asTimePasses(check) {
  const timer = setInterval(check, CHECK_MS)
  document.addEventListener('visibilitychange', check)
  return () => {
    clearInterval(timer)
    document.removeEventListener('visibilitychange', check)
  }
}
