import { arrange, element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { searchable } from '../../base/text/names.js'
import { openDialog, searchField } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { allAtOnce, report } from '../batch.js'
import { closeWith } from '../close-with.js'
import { findPeople } from '../people/find-people.js'
import { personRow } from '../people/people.js'
import { mayWriteTo } from '../rights.js'
import { findChats } from '../search/operators.js'
import { messageOriginals } from '../slots.js'

/**
 * A conversation, or a person with whom there is none yet and whose id it then has.
 * @typedef {{ id: string, title: string, avatar: string | null, peer: import('/client.js').User | null }} Target
 * @typedef {import('/client.js').Message} Message
 */

/**
 * Sends copies of one or several messages to other chats, in their order.
 * @param {import('/client.js').Chat} chat @param {Message | Message[]} chosen
 * @param {() => void} [finish] is called when the dialog closes, if something was forwarded and nothing has failed
 */
export function show(chat, chosen, finish) {
  const messages = [chosen].flat()
  const chats = roost.conversations()
  /** @type {Target[]} In the order in which they came: a row must not move away after a click. */
  const known = []
  /** @type {Set<string>} The people whom the last search has found, perhaps by another name than the one shown. */
  let matches = new Set()
  let morePeople = ''
  const done = new Set()
  /** @type {Map<string, Message[]>} What a target has failed to get. Another try sends only that. */
  const missing = new Map()
  const field = searchField(t('Find a chat'), search)
  field.addEventListener('input', draw)
  const list = element('ul')
  const more = element('button', {
    type: 'button', className: 'link', onclick: () => attempt(chats.loadMore().then(draw)),
  }, t('Show more'))
  const remark = element('p', { className: 'empty', role: 'status' })
  draw()
  const title = messages.length > 1 ? t('Forward {count} messages', { count: messages.length }) : t('Forward')
  const dialog = openDialog(title, field, element('div', { className: 'found' }, list, more, remark))
  dialog.addEventListener('close', () => done.size && !missing.size && finish?.())
  for (const message of messages) closeWith(chat, message, dialog)

  /** @param {Target} target */
  function learn(target) {
    if (!known.some(({ id, peer }) => id === target.id || (peer && peer.id === target.peer?.id))) known.push(target)
  }

  async function search() {
    const name = field.value.trim()
    const [found] = await Promise.all([findPeople(name, mayWriteTo).catch(() => null), findChats(name)])
    if (name !== field.value.trim()) return
    const people = found?.people ?? []
    morePeople = found?.more ?? ''
    matches = new Set(people.map(({ id }) => id))
    const others = people.filter(({ id }) => id !== roost.me?.id)
    for (const peer of others) learn({ id: peer.id, title: peer.name, avatar: null, peer })
    draw()
  }

  function draw() {
    chats.items.filter(({ canSend }) => canSend).forEach(learn)
    const wanted = searchable(field.value.trim())
    const found = known.filter(({ title, peer }) => searchable(title).includes(wanted) || matches.has(peer?.id ?? ''))
    arrange(list, found, row, (/** @type {HTMLElement} */ item, /** @type {Target} */ { id }) => {
      const button = /** @type {HTMLButtonElement} */ (item.lastChild)
      button.ariaDisabled = String(done.has(id))
      const offer = missing.has(id) && messages.length > 1 ? t('Send again') : t('Send')
      write(button, done.has(id) ? t('Forwarded') : offer)
    })
    more.hidden = !chats.hasMore
    write(remark, found.length ? morePeople : t('Nothing found.'))
  }

  /** @param {Target} target */
  function row(target) {
    const { id, title, avatar, peer } = target
    const button = element('button', { type: 'button', onclick: () => done.has(id) || forward(target) })
    return personRow(peer ?? { id, name: title, avatar }, '', button)
  }

  /** @param {Target} target */
  async function forward(target) {
    const wanted = missing.get(target.id) ?? messages
    missing.delete(target.id)
    done.add(target.id)
    draw()
    const failures = await handOver(target, wanted).catch(error => wanted.map(message => ({ message, error })))
    if (!failures.length) return
    note(report('send', failures, messages.length))
    missing.set(target.id, failures.map(({ message }) => message))
    done.delete(target.id)
    draw()
  }

  /**
   * Like any message, the copies wait on this device until they are accepted.
   * @param {Target} target @param {Message[]} wanted
   */
  async function handOver({ id, peer }, wanted) {
    const started = id === peer?.id ? await roost.openDirect(id, { history: 0 }) : null
    started?.close()
    const contents = new Map(wanted.map(message => [message, originalOf(message)]))
    // The messages keep their order although some originals have to be fetched.
    await Promise.allSettled(contents.values())
    const chatId = started?.id ?? id
    const sendCopy = async (/** @type {Message} */ message) =>
      roost.forward(await contents.get(message) ?? message, chatId)
    const failures = await allAtOnce(wanted, sendCopy)
    // Only one place may offer another try: this dialog while it is open, and otherwise the failed copy in its chat.
    if (dialog.open) await discardCopies(chatId, failures.flatMap(({ error }) => error.messageId ?? []))
    return failures
  }
}

/** @param {Message} message */
const originalOf = message => messageOriginals.map(({ toForward }) => toForward(message)).find(Boolean)

/** @param {string} chatId @param {string[]} ids of the copies that were refused */
async function discardCopies(chatId, ids) {
  if (!ids.length) return
  const chat = await roost.open(chatId, { history: 0 }).catch(() => null)
  for (const id of ids) chat?.discard(/** @type {Message} */ ({ id, seq: null }))
  chat?.close()
}
