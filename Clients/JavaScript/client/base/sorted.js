/**
 * Returns how many items at the start of a sorted list pass a test, by binary search.
 * @template Item @param {Item[]} items @param {(item: Item) => boolean} isBefore
 */
export function countBefore(items, isBefore) {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (isBefore(items[middle])) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Returns where a seq stands, or would stand. Messages without one are unsent, and stand at the end.
 * @param {{ seq: number | null }[]} messages @param {number} seq
 */
export const placeOf = (messages, seq) => countBefore(messages, message => (message.seq ?? Infinity) < seq)

/**
 * Returns the accepted messages behind the seq `after`, up to and including `upTo`.
 * @template {{ seq: number | null }} Item @param {Item[]} messages @param {number} after
 */
export const between = (messages, after, upTo = Infinity) =>
  messages.slice(placeOf(messages, after + 1), placeOf(messages, upTo + 1))
