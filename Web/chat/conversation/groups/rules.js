import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { leads } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { ask } from '../../base/ui/ask.js'
import { durations, option, select } from '../../base/ui/dialog.js'
import { personRow } from '../people/people.js'

/** @typedef {import('/client.js').Chat} Chat */

/**
 * Who may join, what they see, and how fast they may write. The controls show what the server has.
 * @param {Chat} chat @returns {HTMLElement}
 */
export function rules(chat) {
  /** @param {Partial<import('/client.js').Rules>} change */
  const set = change => attempt(chat.setRules(change)).then(draw)
  const open = option(t('Open group'), {
    onchange: () => set({ visibility: open.control.checked ? 'open' : 'private' }),
  }, t('Anybody can find and join this group'))
  const history = option(t('History for new members'), { async onchange() {
    if (!history.control.checked) return set({ history: 'joined' })
    const question = t('All members, also those who join later, will be able to read all earlier messages.')
    return await ask(question, [t('Show the history')]) ? set({ history: 'all' }) : draw()
  } }, t('New members see earlier messages'))
  const adding = option(t('Members can add people'), { onchange: () => set({ membersAdd: adding.control.checked }) })
  const { slowSeconds } = chat.conversation
  const slow = select(t('Slow mode'), durations(t('Off'), [10, 30, 60, 300, 3600, slowSeconds]), slowSeconds,
    (/** @type {string} */ seconds) => set({ slowSeconds: Number(seconds) }))
  function draw() {
    open.control.checked = chat.conversation.visibility === 'open'
    history.control.checked = chat.conversation.history === 'all'
    adding.control.checked = chat.conversation.membersAdd
    slow.control.value = chat.conversation.slowSeconds
  }
  draw()
  // Only the group's own admins decide who may read it. That is also all that changes in a closed group.
  const access = leads(chat.conversation) ? [open, history] : []
  return element('div', {}, ...access, ...chat.conversation.closed ? [] : [adding, slow])
}

/**
 * The button that closes a group, or reopens it.
 * @param {Chat} chat @param {() => void} onChanged
 */
export function closing(chat, onChanged) {
  const { closed, title } = chat.conversation
  const label = closed ? t('Reopen') : t('Close group')
  const question = t('Close {chat}? It can still be read and searched, but nobody can write in it or join it.',
    { chat: title })
  return element('button', { type: 'button', className: 'wide', async onclick() {
    if (!closed && !await ask(question, [label])) return
    if (await attempt(chat.setRules({ closed: !closed }).then(() => true))) onChanged()
  } }, label)
}

/**
 * Who is banned or silenced, and the way back for them.
 * @param {Chat} chat @returns {Promise<HTMLElement>}
 */
export async function restrictions(chat) {
  /** @type {import('/client.js').Restriction[] | undefined} */
  const all = await attempt(chat.restrictions())
  const rows = (all ?? []).flatMap(({ user, banned, silencedUntil }) => {
    if (!banned && (silencedUntil ?? 0) <= roost.now()) return []
    const row = personRow(user, banned ? t('Banned') : silence(silencedUntil), element('button', {
      type: 'button', onclick: () => attempt(chat.unban(user.id).then(() => row.remove())),
    }, t('Lift')))
    return [row]
  })
  return element('div', { className: 'restricted' }, element('ul', {}, ...rows),
    element('p', { className: 'empty', hidden: !all }, t('Nobody is banned or silenced.')))
}

/** @param {number | null} until */
const silence = until =>
  until === Infinity ? t('Silenced') : t('Silenced until {time}', { time: when(until, roost.now()) })
