import { hasLapsed } from '../gone.js'

/**
 * Decides which stored pictures have to go.
 * @typedef {import('/client.js').Message} Message
 * @typedef {Pick<Message, 'conversationId' | 'expiresAt'> & { seq: number }} Source
 * @typedef {object} Entry describes a stored picture
 * @property {string} id the file's id
 * @property {number} size in bytes
 * @property {number} usedAt when the picture was last shown
 * @property {Source | null} source the message that it was downloaded for, or null for an avatar
 */

/** The most bytes and pictures that a device keeps. Beyond either limit, the least recently used are dropped. */
export const MAX_STORED_BYTES = 200e6
export const MAX_STORED_PICTURES = 2000

/**
 * The least recently used entries, without which the others are within both limits.
 * @param {Entry[]} entries
 */
export function overLimit(entries) {
  let bytes = 0
  return entries.toSorted((one, other) => other.usedAt - one.usedAt).filter(({ size }, index) => {
    bytes += size
    return bytes > MAX_STORED_BYTES || index >= MAX_STORED_PICTURES
  })
}

/**
 * Whether a picture's message is among those that were deleted, hidden or cleared.
 * @param {Entry} entry @param {import('/client.js').Gone} gone
 */
export const isAmong = ({ source }, { conversationId, from, to }) =>
  source?.conversationId === conversationId && from <= source.seq && source.seq <= to

/**
 * Whether a picture's message has expired or was cleared, which the device can tell without a connection.
 * @param {Entry} entry @param {{ get(id: string): { clearedTo: number } | undefined }} conversations @param {number} now
 */
export const isLapsed = ({ source }, conversations, now) =>
  source !== null && hasLapsed(source, conversations.get(source.conversationId), now)

/**
 * Whether a picture's message is among these, and still has it. An edit can remove a link's preview.
 * @param {Entry} entry @param {Message[]} messages
 */
export const isShownBy = ({ id, source }, messages) => messages.some(({ seq, deleted, attachments, preview }) =>
  seq === source?.seq && !deleted && (preview?.fileId === id || attachments.some(file => file.id === id)))

/**
 * Whether a response is a picture that may be stored. A blob has the page's origin, so SVG, which can hold scripts, is
 * left out. So is whatever page a proxy sends in place of the file.
 * @param {string} type the media type
 */
export const isPlainPicture = type => /^image\/[\w.-]+$/.test(type) && !type.includes('xml')
