import { html } from '../draw/elements.js'
import { sign } from './sign.js'
import { time } from './time.js'

const { ol, li, strong, span } = html

/**
 * A message's way: sent, stored, delivered.
 * @param {import('../model/fate.js').Fate} fate
 * @param {import('../model/fate.js').Arrival[]} arrivals
 * @param {string} sender
 * @param {string} device the name of the device that sent it
 */
export function journey(fate, arrivals, sender, device) {
  const stored = fate.replicas.filter((replica) => replica.holds).length
  const others = arrivals.filter(({ state }) => state === 'has' || state === 'waits')
  const reached = others.filter(({ state }) => state === 'has').length
  return ol(
    { class: 'journey' },
    station('good', 'Sent', [time(fate.sent_at), ` by ${sender}, from ${device.replace(/^A browser/, 'a browser')}`]),
    station(stored * 2 > fate.replicas.length ? 'good' : 'warn', 'Stored', [
      `on ${stored} of ${fate.replicas.length} nodes`,
    ]),
    station(reached === others.length ? 'good' : 'warn', 'Delivered', [`to ${reached} of ${others.length} devices`]),
  )
}

/** @param {'good' | 'warn'} level @param {string} name @param {any[]} words */
const station = (level, name, words) => li(sign(level), strong(name), span(words))
