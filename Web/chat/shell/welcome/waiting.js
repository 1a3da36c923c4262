import { arrange, element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { addressOf, routeOf } from '../../base/route.js'
import { titleOf } from '../../base/text/summary.js'
import { writeName } from '../../conversation/people/people.js'
import { drawCount, hasFailure, hasMention, isPersonal } from '../../conversation/rows.js'
import { INDEXED_AFTER_MS } from '../../conversation/search/search-delay.js'
import { WaitingLine } from './waiting-line.js'

/** @typedef {import('/client.js').Conversation} Conversation */

const SHOWN = 6
/** This is the most that a node finds at once. */
const SEARCHED_MENTIONS = 50

/** @type {Set<string>} The ids of the groups in which an unread message names the user. */
let mentionsByName = new Set()
/** The groups and counts for which that was looked up. */
let searchedFor = ''
let redraw = () => {}

roost.on('status', status => status === 'online' && redraw())

/**
 * Shows unread chats in place of the welcome: first direct chats and mentions by name, then those of everybody, then
 * the rest.
 * @param {HTMLElement} welcome @param {Conversation[]} chats
 * @param {Set<string>} mentioned the ids of the chats with a mention that the user has skipped
 */
export function drawWaiting(welcome, chats, mentioned) {
  const section = welcome.parentElement?.querySelector('.waiting') ?? addSection(welcome)
  const [, list, more] = section.children
  const isMentioned = (/** @type {Conversation} */ chat) => hasMention(chat) || mentioned.has(chat.id)
  const isByName = (/** @type {Conversation} */ chat) => isMentioned(chat) && mentionsByName.has(chat.id)
  const rank = (/** @type {Conversation} */ chat) =>
    hasFailure(chat) || isPersonal(chat) || isByName(chat) ? 0 : isMentioned(chat) ? 1 : 2
  redraw = () => routeOf(welcome) && drawWaiting(welcome, chats, mentioned)
  if (!routeOf(welcome).open) findMentionsByName(chats.filter(chat => !isPersonal(chat) && isMentioned(chat)))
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

/**
 * A conversation does not say whether its mentions are by name, so one search finds that out. It is needed only to
 * order several groups.
 * @param {Conversation[]} groups with unread mentions
 */
async function findMentionsByName(groups) {
  const wanted = groups.map(({ id, mentions, threadMentions }) => `${id} ${mentions + threadMentions}`).sort().join()
  if (groups.length < 2 || wanted === searchedFor || roost.status !== 'online') return
  searchedFor = wanted
  if (groups.some(({ activeAt }) => roost.now() - activeAt < INDEXED_AFTER_MS)) {
    await new Promise(resolve => setTimeout(resolve, INDEXED_AFTER_MS))
  }
  if (wanted !== searchedFor) return
  const page = await roost.searchPage('', { mentions: true, limit: SEARCHED_MENTIONS, partial: true }).catch(() => null)
  if (!page || wanted !== searchedFor) return
  const named = page.messages.filter(({ conversationId, seq, thread, mentions }) => {
    const group = groups.find(({ id }) => id === conversationId)
    const isUnread = group && (thread ? group.threadMentions > 0 : Number(seq) > group.readSeq)
    return isUnread && mentions.includes(roost.me?.id ?? '')
  })
  mentionsByName = new Set(named.map(({ conversationId }) => conversationId))
  redraw()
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
  const markAll = element('button', { type: 'button', className: 'link' }, t('Mark all as read'))
  markAll.dataset.show = 'shell/sidebar/mark-all-read.js'
  const section = element('section', { className: 'waiting' }, heading, element('ul'), more, markAll)
  welcome.after(section)
  return section
}
