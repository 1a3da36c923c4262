import { roost } from '../../base/roost.js'
import { excerptOf, isFound, keyOf, onePerMessage } from './entries.js'
import { later } from './state.js'

/**
 * Searches the device's copies of saved messages, because a node has only the link in each note.
 * @param {string} words @param {import('/client.js').SearchOptions} options
 * @returns {import('/client.js').Found[]}
 */
export function find(words, options) {
  const { conversationId } = options
  if (conversationId ? roost.conversations().get(conversationId)?.type !== 'self' : !words) return []
  const state = later()
  const comments = new Map(onePerMessage(state.notes).map(({ place, comment }) => [keyOf(place), comment]))
  const places = new Map([...state.notes, ...state.reminders].map(({ place }) => [keyOf(place), place]))
  return [...places.values()].flatMap(place => state.originalOf(place) ?? [])
    .filter(original => isFound(original, comments.get(keyOf(original)) ?? '', words, options))
    .map(original => original.type === 'text' ? { ...original, excerpt: excerptOf(original.text, words) } : original)
}

/** @param {() => void} listener is called when the copies change */
export const follow = listener => later().follow(listener)
