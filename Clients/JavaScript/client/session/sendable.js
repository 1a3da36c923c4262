/** @typedef {import('../base/wire').Operation} Operation */

/** Longer frames end a session, unless the cluster allows even less. */
export const MAX_FRAME = 65_536
/** Nodes read so many levels of objects and arrays, the frame itself included. */
const MAX_DEPTH = 64
/** Half of a surrogate pair, such as `slice` leaves of an emoji. With the flag `u`, whole pairs do not match. */
const LONE_SURROGATE = /[\ud800-\udfff]/gu

/**
 * JSON that a node can read: half characters become U+FFFD, and numbers that JSON does not have become null.
 * @param {unknown} value
 */
export function toJSON(value) {
  const text = JSON.stringify(value)
  // `stringify` escapes only the surrogates that stand alone.
  return /\\ud[89a-f]/.test(text) ? JSON.stringify(wellFormed(JSON.parse(text))) : text
}

/** @param {any} value plain data @returns {any} */
function wellFormed(value) {
  if (typeof value === 'string') return value.replace(LONE_SURROGATE, '\ufffd')
  if (Array.isArray(value)) return value.map(wellFormed)
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(wellFormed))
}

/**
 * The operation as receivers will see it, as plain data that any store can keep, and the error if it can't be sent.
 * @param {Operation} given @returns {{ operation: Operation, size: number, error?: import('../base/wire').Refusal }}
 */
export function sendable(given) {
  try {
    const text = toJSON(given)
    /** @type {Operation} */
    const operation = JSON.parse(text)
    if (isDeeperThan(MAX_DEPTH, operation)) throw new RangeError(`it has more than ${MAX_DEPTH} levels`)
    for (const [index, file] of operation.attachments?.entries() ?? []) {
      if (file.blob) file.blob = given.attachments?.[index].blob
    }
    const size = new TextEncoder().encode(text).length
    return { operation, size, error: size > MAX_FRAME ? tooLarge : undefined }
  } catch (error) {
    const { op, id, conversation_id, seq } = given
    const detail = `the message can not be written as JSON: ${/** @type {Error} */ (error).message}`
    return { operation: { op, id, conversation_id, seq }, size: 0, error: { code: 'invalid_json', detail } }
  }
}

export const tooLarge = { code: 'too_large', detail: 'the message is too long' }

/** @param {number} levels @param {unknown} value @returns {boolean} */
const isDeeperThan = (levels, value) => typeof value === 'object' && value !== null &&
  (levels === 0 || Object.values(value).some(each => isDeeperThan(levels - 1, each)))
