import { element, icon, write } from '../../base/dom.js'
import { locale, t } from '../../base/language.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { titleOf } from '../../base/text/summary.js'
import { drawCount, hasMention, hasNews, isPersonal } from '../../conversation/rows.js'

/**
 * @typedef {import('/client.js').Conversation} Conversation
 * @typedef {{ id: string, title: string, chats: Conversation[], isFolded: boolean }} Section
 */

const FOLDED = own('roost.folded')

const folded = () => onDevice.getItem(FOLDED)?.split(' ') ?? []

/**
 * Puts the pinned chats in the order of the alphabet, so that a new message does not move them.
 * @param {Conversation[]} chats
 */
export function withFixedPins(chats) {
  const pinned = chats.filter(chat => chat.pinned)
  pinned.sort((one, other) => titleOf(one).localeCompare(titleOf(other), locale) || one.id.localeCompare(other.id))
  return [...pinned, ...chats.filter(chat => !chat.pinned)]
}

/**
 * Returns the rows of a team's list, in which each section stands before its chats. A folded one keeps the open chat.
 * @param {Conversation[]} chats @param {string | null} open @returns {(Section | Conversation)[]}
 */
export function inSections(chats, open) {
  const sectionOf = (/** @type {Conversation} */ chat) => chat.pinned ? 'pinned' : isPersonal(chat) ? 'direct' : 'groups'
  const titles = { pinned: t('Pinned'), direct: t('Direct'), groups: t('Groups') }
  return Object.entries(titles).flatMap(([id, title]) => {
    const section = { id, title, chats: chats.filter(chat => sectionOf(chat) === id), isFolded: folded().includes(id) }
    return section.chats.length ? [section, ...section.chats.filter(chat => !section.isFolded || chat.id === open)] : []
  })
}

/** The heading of a section, which folds it. While it is folded, it counts the chats that are unread. */
export class SectionHeading extends HTMLElement {
  #title = element('span')
  #count = element('b', { className: 'count', role: 'img' })
  #button = element('button', { type: 'button' }, icon('down'), this.#title, this.#count)

  /** @param {Section} section @param {() => void} onFold */
  show({ id, title, chats, isFolded }, onFold) {
    if (!this.firstChild) Object.assign(this, { role: 'listitem' }).append(this.#button)
    write(this.#title, title)
    this.#button.ariaExpanded = String(!isFolded)
    this.#button.onclick = () => {
      keep(FOLDED, (isFolded ? folded().filter(other => other !== id) : [...folded(), id]).join(' '))
      onFold()
    }
    const hidden = isFolded ? chats : []
    drawCount(this.#count, hidden.filter(chat => hasNews(chat) || chat.unreadFrom).length, hidden.some(hasMention))
  }
}

customElements.define('roost-section', SectionHeading)
