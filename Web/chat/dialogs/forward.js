import { closeWith } from '../chat/close-with.js'
import { arrange, element, write } from '../dom.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { searchable } from '../text/names.js'
import { openDialog, personRow, searchField } from './dialog.js'

/** @typedef {import('/client.js').Conversation} Conversation */

/**
 * Sends a copy of a message to other chats.
 * @param {import('/client.js').Chat} chat @param {import('/client.js').Message} message
 */
export function show(chat, message) {
  const chats = roost.conversations()
  /** @type {Conversation[]} In the order in which they came: a row must not move away after a click. */
  const known = []
  const done = new Set()
  const field = searchField(t('Find a chat'), draw)
  const list = element('ul')
  const more = element('button', {
    type: 'button', className: 'link', onclick: () => attempt(chats.loadMore().then(draw)),
  }, t('Show more'))
  const remark = element('p', { className: 'empty', role: 'status' })
  draw()
  closeWith(chat, message, openDialog(t('Forward'), field, element('div', { className: 'found' }, list, more, remark)))

  function draw() {
    known.push(...chats.items.filter(({ id, canSend }) => canSend && !known.some(other => other.id === id)))
    const found = known.filter(({ title }) => searchable(title).includes(searchable(field.value.trim())))
    arrange(list, found, row, (/** @type {HTMLElement} */ item, /** @type {Conversation} */ { id }) => {
      const button = /** @type {HTMLButtonElement} */ (item.lastChild)
      button.ariaDisabled = String(done.has(id))
      write(button, done.has(id) ? t('Forwarded') : t('Send'))
    })
    more.hidden = !chats.hasMore
    write(remark, found.length ? '' : t('Nothing found.'))
  }

  /** @param {Conversation} conversation */
  function row({ id, title, avatar, peer }) {
    const button = element('button', { type: 'button', onclick: () => done.has(id) || forward(id) })
    return personRow(peer ?? { id, name: title, avatar }, '', button)
  }

  /**
   * Like any message, it waits on this device until it is accepted.
   * @param {string} id
   */
  async function forward(id) {
    done.add(id)
    draw()
    if (await attempt(roost.forward(message, id), 'send')) return
    done.delete(id)
    draw()
  }
}
