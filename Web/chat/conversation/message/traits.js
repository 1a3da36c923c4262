import { messageTraits } from '../slots.js'

/**
 * Returns what all features together say about a message.
 * @param {import('../slots.js').Message} message @param {import('../slots.js').Chat} chat
 * @returns {import('../slots.js').MessageTraits & { remarks: string[] }}
 */
export function traitsOf(message, chat) {
  const all = messageTraits.map(describe => describe(message, chat))
  return Object.assign({}, ...all, { remarks: all.flatMap(traits => traits?.remarks ?? []) })
}
