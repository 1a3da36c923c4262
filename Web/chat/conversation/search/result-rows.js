import { element, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf, threadOf } from '../../base/route.js'
import { fromStartOfLine, nearMatch, withoutSigns } from '../../base/text/excerpt.js'
import { handleOf, howMany, lastWords, speaker, summary, wordsReady } from '../../base/text/summary.js'
import { brief } from '../../base/text/time.js'
import { faceOf } from '../groups/invitation.js'
import { writeName } from '../people/people.js'
import { mayWriteTo } from '../rights.js'
import { writeLine } from '../rows.js'
import { addressFor } from '../unstarted-chat.js'

/**
 * What stands in the row of something that was found, and where it leads.
 * @typedef {{ who: any, by?: string, words: string[], isReply?: boolean, time?: string,
 *   open: (route: import('../../base/route.js').Route, frame: any) => void }} Row
 */

/** @param {import('/client.js').Conversation} chat @returns {Row} */
export const chatRow = chat => ({ who: chat, ...lastWords(chat), open: route => route.go(chat.id) })

/** @param {import('/client.js').User} person @returns {Row} */
export const personRow = person => ({
  who: person,
  words: [person.id === roost.me?.id ? t('Notes to yourself') : handleOf(person)],
  open: route => mayWriteTo(person) ? route.go(addressFor(person)) : show('conversation/dialogs/person.js', person.id),
})

/** @param {import('/client.js').Listing} group @returns {Row} */
export const openGroupRow = group => ({
  who: faceOf(group),
  words: [howMany(group.memberCount)],
  open: route => show('conversation/groups/join.js', route, group),
})

// A row is drawn only once, so the code for its words loads while the node is asked for the messages.
wordsReady({ type: 'markdown' })

/**
 * The node has already taken the signs out of Markdown. An excerpt without a match says less than a summary.
 * @param {import('/client.js').Found} message
 */
const excerptOf = ({ type, text, excerpt = [] }) =>
  excerpt.length < 2 ? null : type === 'markdown' ? excerpt : withoutSigns(fromStartOfLine(excerpt, text))

/** @param {import('/client.js').Found} message @returns {Row} */
export function messageRow(message) {
  const chat = roost.conversations().get(message.conversationId)
  const excerpt = excerptOf(message)
  const [start, ...rest] = nearMatch(excerpt ?? [summary(message)])
  return {
    who: chat ?? (message.group ? faceOf(message.group) : message.sender),
    by: speaker(chat?.type, message),
    words: [message.poll && excerpt ? `📊 ${start}` : start, ...rest],
    time: brief(message.sentAt, roost.now()),
    isReply: Boolean(message.thread),
    open: (route, frame) => message.thread ? route.go(threadOf(message))
      : frame.querySelector('roost-view').jumpTo(message.conversationId, message.seq),
  }
}

export const emptyRow = () => element('li', {}, element('button', { type: 'button', className: 'result' },
  element('roost-avatar'), element('strong', { className: 'clip', dir: 'auto' }), element('time'),
  element('span', { className: 'clip', dir: 'auto' })))

/** @param {any} item from `emptyRow` @param {Row} row */
export function fill({ firstChild: button }, { who, by, words, isReply = false, time = '', open }) {
  const [avatar, title, when, detail] = button.children
  button.onclick = () => open(routeOf(button), button.closest('#frame'))
  avatar.show(who)
  writeName(title, who.title ?? who.name, who.peer ?? who)
  write(when, time)
  detail.classList.toggle('words', time !== '')
  writeLine(detail, { by, words, isReply })
}
