import { fetchMessages } from '../core/catalog.js'

/**
 * @param {import('../base/wire').MessageRecord} message @param {import('../../client').User} [user] who has pressed
 * @returns {import('../../client').Buttons | null}
 */
export function buttonsOf({ buttons, revision, seq }, user) {
  if (!buttons) return null
  const pressed = buttons.pressed && user ? { button: buttons.pressed.button, user } : null
  return { once: false, for: [], ...buttons, pressed, revision: revision || seq }
}

/**
 * Returns null unless the message is the user's own: anybody can send buttons with the same ids.
 * @param {import('../core/core.js').Core} core @param {Record<string, any>} change
 * @returns {Promise<import('../../client').Press | null>}
 */
export async function pressOf(core, { conversation_id: id, target, button, sender_id }) {
  const [record] = await fetchMessages(core, id, [target]).catch(error => error.retryable ? Promise.reject(error) : [])
  if (record?.sender_id !== core.state.me) return null
  return { message: core.views.message(record), button, user: core.people.get(sender_id) }
}
