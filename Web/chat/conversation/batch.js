import { explain } from '../base/errors.js'
import { t } from '../base/language.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {{ message: Message, error: any }} Failure
 */

/**
 * How often one message is tried while a node says that the requests come too fast. After that, it and the remaining
 * messages are reported as failed.
 */
const MAX_TRIES = 5
const MAX_PAUSE_MS = 5000

/**
 * Starts the work for all messages at once, in their order, and returns the failures. This suits what the SDK queues:
 * it keeps the order, also without a connection and over a reload.
 * @param {Message[]} messages @param {(message: Message) => Promise<unknown>} work @returns {Promise<Failure[]>}
 */
export async function allAtOnce(messages, work) {
  const outcomes = messages.map(message => work(message).then(() => [], error => [{ message, error }]))
  return (await Promise.all(outcomes)).flat()
}

/**
 * Makes a request for one message after the other, and returns the failures. It slows down when a node asks for that,
 * and gives up on the rest when an error would hit them too, such as a lost connection.
 * @param {Message[]} messages @param {(message: Message) => Promise<unknown>} request @returns {Promise<Failure[]>}
 */
export async function oneByOne(messages, request) {
  /** @type {Failure[]} */
  const failures = []
  for (const [index, message] of messages.entries()) {
    const error = await errorOf(() => request(message))
    const hitsAll = error?.retryable || error?.code === 'rate_limited'
    if (hitsAll) return [...failures, ...messages.slice(index).map(message => ({ message, error }))]
    if (error) failures.push({ message, error })
  }
  return failures
}

/** @param {() => Promise<unknown>} request @returns {Promise<any>} */
async function errorOf(request) {
  for (let tries = 1; ; tries++) {
    const error = await request().then(() => null, error => error)
    if (error?.code !== 'rate_limited' || tries === MAX_TRIES) return error
    await new Promise(resolve => setTimeout(resolve, Math.min(error.retryAfter || 1000, MAX_PAUSE_MS)))
  }
}

/**
 * Says how many messages have failed, and why.
 * @param {'send' | 'delete'} doing @param {Failure[]} failures @param {number} total
 */
export function report(doing, failures, total) {
  const reasons = [...new Set(failures.map(({ error }) => explain(error, doing)))].join(' ')
  if (total === 1) return reasons
  const counts = { failed: failures.length, total }
  const outcome = doing === 'send' ? t('Not forwarded: {failed} of {total}.', counts)
    : t('Not deleted: {failed} of {total}.', counts)
  return `${outcome} ${reasons}`
}
