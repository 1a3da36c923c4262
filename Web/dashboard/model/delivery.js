import { list } from '../draw/words.js'

const MOST_NAMED_DEVICES = 2

/**
 * Says who still waits for a message, or else which devices have it, such as "bob’s Firefox has it".
 * @param {import('./fate.js').Arrival[]} all
 * @param {(user: string) => string} name @param {(user: string, device: string) => string} deviceName
 */
export function headline(all, name, deviceName) {
  const waiting = [...new Set(all.filter(({ state }) => state === 'waits').map(({ user }) => name(user)))]
  if (waiting.length) return `Not yet delivered to ${list(waiting, 4)}`
  const sender = all.find(({ state }) => state === 'sent')?.user
  const reached = all.filter(({ user, state }) => state === 'has' && user !== sender)
  if (!reached.length || reached.length > MOST_NAMED_DEVICES) return 'Delivered to everybody'
  const holders = [
    ...new Set(reached.map(({ user, device }) => name(user) + (device ? `’s ${short(deviceName(user, device))}` : ''))),
  ]
  return `${holders.join(' and ')} ${holders.length > 1 ? 'have' : 'has'} it`
}

/** The table below the headline has the whole name, such as "Firefox on Linux". */
const short = (/** @type {string} */ device) => device.replace(/ on .*/, '').replace(/^A browser .*/, 'browser')
