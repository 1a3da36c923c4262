/** @typedef {{ conversationId: string, seq: number }} Place */

/**
 * Returns where the message is that a note has saved, or null for any other message. A sender can write any `meta`,
 * so only the user's own counts.
 * @param {Pick<import('/client.js').Message, 'meta' | 'mine'>} message @returns {Place | null}
 */
export function savedIn({ meta, mine }) {
  const { conversation_id: id, seq } = Object(meta?.saved)
  const isValid = typeof id === 'string' && /^[\da-f-]{36}$/i.test(id) && Number.isSafeInteger(seq) && seq > 0
  return mine && isValid ? { conversationId: id.toLowerCase(), seq } : null
}

/**
 * Returns what the user has added to a note, without the link that is there for other clients.
 * @param {string} text
 */
export const commentIn = text => text.replace(linkIn(text), '').trim()

/** @param {string} text */
export const linkIn = text => /(🔖 )?https?:\/\/\S{1,300}#[\da-f-]{36}\/\d+\/\d+/i.exec(text)?.[0] ?? ''

/**
 * A scheduled note to oneself is a reminder. It is the only message of one's own that can be unread.
 * @param {{ scheduled?: boolean }} message @param {{ type: string }} conversation
 */
export const isReminder = ({ scheduled }, { type }) => Boolean(scheduled) && type === 'self'
