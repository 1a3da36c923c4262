import { roost } from '../base/roost.js'
import { wordsReady } from '../base/text/summary.js'

/** @typedef {import('/client.js').Message} Message */

/** A longer delay would overflow the timer, which would then fire at once. */
export const MAX_DELAY_MS = 2 ** 31 - 1

/** @type {Map<string, { seqs: Set<number>, messages: Promise<Message[]> }>} The next request of each conversation. */
const batches = new Map()

/**
 * Shows a message of any chat as it is now, until the returned function is called.
 * @param {import('../base/text/saved-note.js').Place} place
 * @param {(original: Message | null | undefined) => void} show gets null if it is gone, and undefined while it is unknown
 */
export function followOriginal(place, show) {
  const { conversationId: id, seq } = place
  // The version counts the changes, so that a late response does not bring back what was deleted or edited.
  let [version, expiry] = [0, 0]
  const stops = [
    roost.on('gone', gone => gone.conversationId === id && gone.from <= seq && seq <= gone.to && set(null)),
    roost.on('edited', edit => edit.conversationId === id && edit.seq === seq && void load()),
    roost.on('status', status => status === 'online' && void load()),
  ]
  show(undefined)
  load()
  return () => {
    for (const stop of stops) stop()
    set(undefined)
  }

  async function load() {
    const asked = ++version
    const original = await fetchOriginal(place).catch(() => undefined)
    if (asked === version) set(original)
  }

  /** @param {Message | null | undefined} original */
  function set(original) {
    version++
    clearTimeout(expiry)
    const remainingMs = (original?.expiresAt ?? Infinity) - roost.now()
    if (remainingMs < MAX_DELAY_MS) expiry = window.setTimeout(set, remainingMs, null)
    show(original)
  }
}

/**
 * Fetches a saved message, or null if it is gone or the user may not read it. Notes that are drawn together share one
 * request for each conversation.
 * @param {import('../base/text/saved-note.js').Place} place
 */
export async function fetchOriginal({ conversationId, seq }) {
  const batch = batches.get(conversationId) ?? startBatch(conversationId)
  batch.seqs.add(seq)
  const original = (await batch.messages).find(message => message.seq === seq) ?? null
  await wordsReady(original)
  return original
}

/** @param {string} conversationId */
function startBatch(conversationId) {
  const seqs = new Set()
  const messages = new Promise(resolve => setTimeout(resolve)).then(() => {
    batches.delete(conversationId)
    return roost.fetchMessages(conversationId, [...seqs])
  }).catch(error => [403, 404].includes(error.status) ? [] : Promise.reject(error))
  batches.set(conversationId, { seqs, messages })
  return { seqs, messages }
}
