import { roost } from '../base/roost.js'
import { isAdmin } from '../base/team.js'
import { isGroup } from '../base/text/summary.js'

/** @typedef {import('/client.js').Chat} Chat */

/**
 * Opens a chat with its last message. An open group that the user is not in is opened without joining it, unless the
 * page has chosen the conversation.
 * @param {string} id @param {import('../base/route.js').Route} route @returns {Promise<Chat>}
 */
export async function openChat(id, route) {
  const mayBrowse = !route.isFixed && !roost.me?.guest
  const chat = await roost.open(id, { history: 1 })
    .catch(async error => (mayBrowse && !error.retryable && await browse(id)) || Promise.reject(error))
  // A former member's own copy ends where they left.
  const hasLeft = !chat.isBrowsed && !chat.conversation.role && isGroup(chat.conversation)
  const current = mayBrowse && hasLeft && await browse(id)
  if (current) chat.close()
  return current || chat
}

/**
 * Returns null unless the user may read the group, or manages it for the team.
 * @param {string} id
 */
async function browse(id) {
  try {
    const chat = await roost.browse(id, { history: 1 })
    if (chat.conversation.history === 'all' || isAdmin()) return chat
    chat.close()
  } catch {
    // The caller says why the chat cannot be opened.
  }
  return null
}
