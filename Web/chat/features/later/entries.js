// The decisions about what Later holds. They need no browser.

import { searchable } from '../../base/text/names.js'
import { commentIn, savedIn } from '../../base/text/saved-note.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('../../base/text/saved-note.js').Place} Place
 * @typedef {object} Note A note to oneself that points to a message.
 * @property {string} id
 * @property {number | null} seq It is null while the note waits to be sent.
 * @property {Place} place
 * @property {string} comment
 * @property {boolean} isReminder
 * @property {number} sentAt
 * @property {number | null} expiresAt
 */

/** The most notes that Later lists. Older ones remain in the notes to oneself. */
export const MAX_NOTES = 500
/** How many of the latest entries of the notes to oneself a new device looks through. */
export const MAX_SCANNED = 5000

/** @param {{ conversationId: string, seq: number | null }} place */
export const keyOf = ({ conversationId, seq }) => `${conversationId}/${seq}`

/** @param {Message} message @returns {Note[]} It is empty if the message points to no other. */
export function noteIn(message) {
  const { id, seq, sentAt, expiresAt, text, scheduled, deleted } = message
  const place = deleted ? null : savedIn(message)
  return place ? [{ id, seq, place, comment: commentIn(text), isReminder: Boolean(scheduled), sentAt, expiresAt }] : []
}

/**
 * Returns one note for each message, the newest first. Two devices without a connection can each write one.
 * @param {Note[]} notes
 */
export function onePerMessage(notes) {
  /** @type {Map<string, Note>} */
  const merged = new Map()
  for (const note of [...notes].sort((one, other) => other.sentAt - one.sentAt)) {
    const newer = merged.get(keyOf(note.place))
    const comment = [newer?.comment, note.comment].filter(Boolean).join('\n')
    merged.set(keyOf(note.place), { ...newer ?? note, comment })
  }
  return [...merged.values()]
}

/**
 * Returns the seqs that follow `checked`, up to `last`.
 * @param {number} checked @param {number} last
 */
export function seqsAfter(checked, last) {
  const first = Math.max(checked, last - MAX_SCANNED) + 1
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index)
}

/**
 * Returns the first items that fit into so many characters of JSON.
 * @template Item @param {Item[]} items @param {number} room
 */
export const fitting = (items, room) => items.filter(item => (room -= JSON.stringify(item).length) >= 0)

/**
 * Whether a saved message has all the words of a search, in its text, its files' names or the user's comment.
 * @param {Message} original @param {string} comment @param {string} words
 * @param {import('/client.js').SearchOptions} filters
 */
export function isFound(original, comment, words, { from, has, before = Infinity, after = 0 }) {
  const { text, attachments, poll, sender, sentAt } = original
  const parts = { file: attachments.length > 0, link: /https?:\/\//i.test(text), poll: Boolean(poll) }
  if ((from && from !== sender.id) || (has && !parts[has]) || sentAt >= before || sentAt < after) return false
  const all = searchable([text, comment, ...attachments.map(({ name }) => name), ...poll?.options ?? []].join('\n'))
  return splitWords(words).every(word => all.includes(searchable(word)))
}

/**
 * Splits a text so that every second part is one of the words, as in a node's excerpt.
 * @param {string} text @param {string} words
 */
export function excerptOf(text, words) {
  const patterns = splitWords(words).map(word => word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return patterns.length ? text.split(new RegExp(`(${patterns.join('|')})`, 'i')) : [text]
}

/** @param {string} words */
const splitWords = words => words.split(/[\s"“”„]+/).filter(Boolean)
