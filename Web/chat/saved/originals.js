import { roost } from '../roost.js'

/** @typedef {import('/client.js').Message} Message */

/** @type {Map<string, { seqs: Set<number>, messages: Promise<Message[]> }>} The next request of each conversation. */
const batches = new Map()

/**
 * Fetches a saved message, or null if it is gone or the user may not read it. Notes that are drawn together share one
 * request for each conversation.
 * @param {import('./note.js').Place} place
 */
export async function fetchOriginal({ conversationId, seq }) {
  const batch = batches.get(conversationId) ?? startBatch(conversationId)
  batch.seqs.add(seq)
  return (await batch.messages).find(message => message.seq === seq) ?? null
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
