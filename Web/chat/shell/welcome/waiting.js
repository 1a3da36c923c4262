import { arrange, element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { addressOf, routeOf } from '../../base/route.js'
import { titleOf } from '../../base/text/summary.js'
import { writeName } from '../../conversation/people/people.js'
import { drawCount, hasFailure, hasMention } from '../../conversation/rows.js'
import { WaitingLine } from './waiting-line.js'

/** @typedef {import('/client.js').Conversation} Conversation */

const SHOWN = 6

/**
 * Shows unread chats in place of the welcome: first those with a mention, then direct chats, then the rest.
 * @param {HTMLElement} welcome @param {Conversation[]} chats
 * @param {Set<string>} mentioned the ids of the chats with a mention that the user has skipped
 */
export function drawWaiting(welcome, chats, mentioned) {
  const section = welcome.parentElement?.querySelector('.waiting') ?? addSection(welcome)
  const [, list, more] = section.children
  const isMentioned = (/** @type {Conversation} */ chat) => hasMention(chat) || mentioned.has(chat.id)
  const rank = (/** @type {Conversation} */ chat) =>
    chat.type === 'self' || hasFailure(chat) || isMentioned(chat) ? 0 : chat.peer || chat.groupChat ? 1 : 2
  const shown = [...chats].sort((one, other) => rank(one) - rank(other)).slice(0, SHOWN)
  section.toggleAttribute('hidden', !chats.length)
  more.toggleAttribute('hidden', chats.length <= SHOWN)
  arrange(list, shown, emptyRow, (/** @type {ReturnType<typeof emptyRow>} */ row, /** @type {Conversation} */ chat) => {
    const [avatar, title, badge, line] = row.firstChild.children
    avatar.show(chat)
    writeName(title, titleOf(chat), chat.peer)
    drawCount(badge, chat.badge ?? chat.totalUnread, isMentioned(chat))
    line.firstChild.show(chat, isMentioned(chat) && !routeOf(welcome).open)
  })
}

/** @param {Conversation} chat */
const emptyRow = ({ id }) => element('li', {}, element('a', { href: addressOf(id) },
  element('roost-avatar'), element('strong', { className: 'clip' }), element('b', { className: 'count', role: 'img' }),
  element('span', { className: 'clip', dir: 'auto' }, new WaitingLine())))

/** @param {HTMLElement} welcome @returns {HTMLElement} */
function addSection(welcome) {
  const filter = /** @type {HTMLElement} */ (welcome.closest('#app')?.querySelector('.filters [value=unread]'))
  const more = element('button', { type: 'button', className: 'link', onclick() {
    if (filter.ariaPressed !== 'true') filter.click()
    filter.focus()
  } }, t('Show more'))
  const heading = element('h2', {}, t('Waiting for you'))
  const section = element('section', { className: 'waiting' }, heading, element('ul'), more)
  welcome.after(section)
  return section
}
