import { arrange, element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { addressOf, placeOfMessage } from '../../base/route.js'
import { kindOf, nameOf } from '../../base/text/summary.js'
import { brief, exact } from '../../base/text/time.js'
import { openPanel } from '../../base/ui/dialog.js'
import { Hits } from '../search/hits.js'
import { emptyRow, fill, messageRow } from '../search/result-rows.js'

/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {import('/client.js').Message} Message
 * @typedef {{ id: string, file: import('/client.js').Attachment, message: Message }} Placed
 */

/**
 * The pinned messages of a chat, or its files, the newest first.
 * @param {Chat} chat @param {'pinned' | 'withFiles'} which
 */
export function show(chat, which) {
  const [title, nothing] = which === 'pinned'
    ? [t('Pinned messages'), t('Nothing is pinned. Pin a message from its menu.')]
    : [t('Photos and files'), t('No photos or files yet.')]
  const content = element(which === 'pinned' ? 'ul' : 'div')
  const more = element('button', { type: 'button', className: 'link', hidden: true, onclick: () => hits.loadMore() })
  const remark = element('p', { className: 'empty', role: 'status' })
  const hits = new Hits(options => chat[which](options), () => {
    const { messages, problem } = hits
    if (which === 'pinned') drawPinned(content, messages)
    else drawFiles(content, hits, chat)
    more.hidden = !hits.hasMore && !problem
    write(more, problem ? t('Try again') : t('Show more'))
    const full = hits.isFull ? t('Older ones are only in the chat itself.') : ''
    write(remark, problem ? explain(problem) : messages.length ? full : nothing)
  })
  openPanel(chat.id, title, element('div', { className: 'found' }, content, remark, more))
    .addEventListener('close', () => hits.close())
}

/** @param {HTMLElement} list @param {Message[]} messages */
function drawPinned(list, messages) {
  arrange(list, messages, emptyRow, (/** @type {HTMLElement} */ row, /** @type {Message} */ message) =>
    fill(row, { ...messageRow(message), who: message.sender, by: '' }))
}

/** @param {HTMLElement} parent @param {Hits} hits @param {Chat} chat */
function drawFiles(parent, hits, chat) {
  if (!parent.firstChild) parent.append(element('div', { className: 'gallery' }), element('div', { className: 'rest' }))
  const all = hits.messages.flatMap(message =>
    message.attachments.map((file, index) => ({ id: `${message.id} ${index}`, file, message })))
  /** @param {Placed} placed */
  const isTile = ({ file }) => ['picture', 'video'].includes(kindOf(file))
  const make = () => element('figure', {}, element('roost-file'),
    element('figcaption', {}, element('a', {}, element('span', { className: 'clip', dir: 'auto' }), element('time'))))
  /** @param {any} figure @param {Placed} placed */
  const draw = (figure, { file, message }) => {
    const shown = figure.firstChild
    const link = figure.lastChild.firstChild
    link.href = addressOf(placeOfMessage(message))
    link.title = `${nameOf(message.sender)} · ${exact(message.sentAt)}`
    write(link.firstChild, nameOf(message.sender))
    write(link.lastChild, brief(message.sentAt, roost.now()))
    shown.show(file, message, 0)
    if (kindOf(file) === 'voice') return
    shown.onclick = () =>
      showDialog('conversation/attachments/viewer.js', file, chat, message, () => [...hits.messages].reverse())
  }
  arrange(parent.firstChild, all.filter(isTile), make, draw)
  arrange(parent.lastChild, all.filter(placed => !isTile(placed)), make, draw)
}
