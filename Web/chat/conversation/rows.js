import { element, icon, write } from '../base/dom.js'
import { t } from '../base/language.js'
import { roost } from '../base/roost.js'
import { isGroup } from '../base/text/summary.js'
import { rowQuotes } from './slots.js'

// What the rows of all lists share: those of chats, of threads and of search results.

/** @typedef {import('/client.js').Conversation} Conversation */

/** @param {Conversation} chat */
export const hasMention = ({ mentions, threadMentions }) => mentions > 0 || threadMentions > 0

/**
 * Whether a chat has something unread that deserves attention. In a muted chat, only a mention does.
 * @param {Conversation} chat
 */
export const hasNews = chat => chat.muted ? hasMention(chat) : (chat.badge ?? chat.unread + chat.threadUnread) > 0

/**
 * Whether a scheduled message of this chat was not sent.
 * @param {Conversation} chat
 */
export const hasFailure = chat => (chat.scheduled?.failed ?? 0) > 0

/**
 * Whether a chat is with a few people, as opposed to a group with a name.
 * @param {Conversation} chat
 */
export const isPersonal = chat => !isGroup(chat) || chat.groupChat

/** @param {Conversation} chat */
export const isMentionsOnly = chat => isGroup(chat) && (chat.notify ?? usualLevel(chat)) === 'mentions'

/**
 * The level that applies in a group for which the user has chosen none.
 * @param {import('/client.js').Conversation} [chat]
 */
export const usualLevel = chat => chat?.groupChat ? 'all' : roost.me?.notify ?? 'all'

/**
 * A mention shows as an @ alone, because a number beside it would read as the number of mentions.
 * @param {HTMLElement} badge @param {number} count @param {boolean} isMentioned
 */
export function drawCount(badge, count, isMentioned) {
  badge.hidden = !count && !isMentioned
  write(badge, isMentioned ? '@' : count > 999 ? '999+' : String(count))
  badge.classList.toggle('mention', isMentioned)
  if (!isMentioned) badge.ariaLabel = t('{count} unread', { count })
  else badge.ariaLabel = count ? t('{count} unread, you are mentioned', { count }) : t('You are mentioned')
  badge.title = badge.ariaLabel
}

/**
 * Shows how many replies are unread in the threads that the user follows. With none, the element is hidden.
 * @param {HTMLElement} badge
 */
export function drawThreadCount(badge, count = 0) {
  const label = t('{count} unread in threads', { count })
  if (badge.title === label) return
  Object.assign(badge, { hidden: !count, title: label, ariaLabel: label })
  badge.replaceChildren(...count ? [icon('thread'), count > 999 ? '999+' : String(count)] : [])
}

/**
 * Writes the line below a row's title. Every second one of `words` is a match. The words decide the direction of the
 * line, not the name: otherwise their beginning is what gets cut off.
 * @param {any} line
 * @param {{ by?: string, words: string[], isReply?: boolean,
 *   about?: import('../base/text/saved-note.js').Place | null }} content
 */
export function writeLine(line, { by = '', words, isReply = false, about = null }) {
  const drawing = JSON.stringify([by, words, isReply, about])
  if (drawing === line.drawing) return
  line.drawing = drawing
  line.replaceChildren(isReply ? icon('thread', t('In a thread')) : '', element('bdi', {}, by), by && ': ',
    ...words.map((text, index) => index % 2 ? element('mark', {}, text) : text))
  if (about) for (const quote of rowQuotes) quote(line.lastChild, about)
}
