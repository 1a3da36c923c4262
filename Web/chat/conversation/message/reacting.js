import { attempt } from '../../base/errors.js'
import { keep, onDevice, own } from '../../base/storage.js'

export const FAVOURITES = ['👍', '✅', '👀', '❤️', '😂', '😮', '😢', '🙏']
const RECENT = own('roost.reactions')
const MAX_RECENT = 3

export const recentReactions = () => onDevice.getItem(RECENT)?.split(' ') ?? FAVOURITES.slice(0, MAX_RECENT)

/**
 * @param {import('/client.js').Chat} chat @param {import('/client.js').Message} message @param {string} emoji
 * @param {boolean} [on]
 */
export function react(chat, message, emoji, on) {
  // An emoji that is already offered keeps its position, so that the buttons do not move around.
  if (!recentReactions().includes(emoji)) keep(RECENT, [emoji, ...recentReactions()].slice(0, MAX_RECENT).join(' '))
  return attempt(chat.react(message, emoji, on))
}
