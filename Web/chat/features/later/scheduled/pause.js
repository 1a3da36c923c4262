// Nodes know no paused messages. So a message is paused by moving it a year ahead, and its `meta.paused` tells the
// user's other devices so, with the time that the user has chosen.

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

const PAUSE_MS = 365 * 86_400_000

/** @param {ScheduledMessage} item @returns {{ due_at?: number, until?: number }} in seconds */
const markOf = item => /** @type {any} */ (item.meta)?.paused ?? {}

/**
 * A client that gives the message another time ends the pause, even if it leaves the mark.
 * @param {ScheduledMessage} item
 */
export const isPaused = item => !item.error && markOf(item).until === item.at / 1000

/**
 * Returns the time that the user has chosen.
 * @param {ScheduledMessage} item
 */
export const dueAtOf = item => isPaused(item) ? Math.round(Number(markOf(item).due_at) * 1000) : item.at

/**
 * Whether half of a pause is over, so that it has to be renewed.
 * @param {ScheduledMessage} item @param {number} now
 */
export const isPauseEnding = (item, now) => isPaused(item) && item.at - now < PAUSE_MS / 2

/**
 * Returns the change that pauses a message.
 * @param {ScheduledMessage} item @param {number} now
 */
export function pausing(item, now, dueAt = dueAtOf(item)) {
  const until = Math.round((now + PAUSE_MS) / 1000)
  return { at: until * 1000, meta: { ...item.meta, paused: { due_at: dueAt / 1000, until } } }
}

/**
 * Returns the change that gives a message a time, whether it is paused or not.
 * @param {ScheduledMessage} item @param {number} at @returns {import('/client.js').ScheduleChange}
 */
export function resuming(item, at) {
  if (!markOf(item).until) return { at }
  const { paused: _, ...meta } = item.meta ?? {}
  return { at, meta }
}
