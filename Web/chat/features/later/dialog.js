import { Follower, arrange, element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { asTimePasses } from '../../base/new-day.js'
import { needStyles } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { savedIn } from '../../base/text/saved-note.js'
import { openPanel } from '../../base/ui/dialog.js'
import { onePerMessage } from './entries.js'
import { SavedRow } from './saved-row.js'
import { isPaused } from './scheduled/pause.js'
import { ScheduledRow } from './scheduled/row.js'
import { later } from './state.js'

/**
 * @typedef {import('/client.js').ScheduledMessage} ScheduledMessage
 * @typedef {ScheduledMessage | import('./entries.js').Note} Entry
 * @typedef {'saved' | 'reminders' | 'scheduled'} Tab
 */

export const styles = 'features/later/later.css'
needStyles('features/later/saved.css')

/** So many rows are drawn at first, and so many more with each **Show more**. */
const PAGE = 50

/**
 * Shows what is saved, what will remind and what is scheduled. An element that is fixed to one chat shows only the
 * scheduled messages of that chat.
 * @param {Tab} [wanted]
 */
export function show(wanted) {
  return openPanel(null, routeOf().isFixed ? t('Scheduled messages') : t('Later'), new LaterList(wanted))
}

/** @param {Entry} entry */
const isStuck = entry => 'error' in entry && (Boolean(entry.error) || isPaused(entry))

class LaterList extends Follower {
  /** @type {Record<Tab, HTMLElement>} */
  #tabs = {
    saved: this.#makeTab('saved', t('Saved')),
    reminders: this.#makeTab('reminders', t('Reminders')),
    scheduled: this.#makeTab('scheduled', t('Scheduled')),
  }
  #rows = element('div', { role: 'list' })
  #more = element('button', { type: 'button', className: 'link' }, t('Show more'))
  #status = element('p', { className: 'empty', role: 'status' })
  #limit = PAGE
  /** @type {Tab | undefined} It is undefined until the user has chosen, or a node has told what there is. */
  #chosen
  #wanted

  /** @param {Tab} [wanted] */
  constructor(wanted) {
    super()
    this.#wanted = wanted
  }

  connectedCallback() {
    const tabs = element('div', { className: 'filters', role: 'group', ariaLabel: t('Show') }, ...Object.values(this.#tabs))
    tabs.hidden = routeOf(this).isFixed
    this.append(tabs, this.#rows, this.#more, this.#status)
    this.#more.onclick = () => {
      this.#limit += PAGE
      this.#draw()
    }
    this.untilRemoved(later().follow(() => this.#draw()),
      // No event tells of a change in a chat that the user has left.
      asTimePasses(() => !document.hidden && later().reloadScheduled()))
    this.#draw()
    later().reloadScheduled().then(() => {
      if (this.isConnected) this.#choose(this.#chosen ?? this.#firstTab(this.#entries()))
    })
  }

  /** @param {Tab} name @param {string} label */
  #makeTab(name, label) {
    return element('button', { type: 'button', value: name, onclick: () => this.#choose(name) }, label, element('small'))
  }

  /** @param {Tab} name */
  #choose(name) {
    if (name !== this.#chosen) this.#limit = PAGE
    this.#chosen = name
    this.#draw()
  }

  /**
   * Failed and paused messages come first, and then those of the open chat.
   * @returns {Record<Tab, Entry[]>}
   */
  #entries() {
    const { isFixed, open } = routeOf(this)
    const { notes, scheduled: all } = later()
    const here = all.filter(({ conversationId }) => conversationId === open)
    if (isFixed) return { saved: [], reminders: [], scheduled: here }
    const isReminder = (/** @type {ScheduledMessage} */ item) =>
      Boolean(savedIn(item)) || roost.conversations().get(item.conversationId)?.type === 'self'
    return {
      saved: onePerMessage(notes.filter(note => !note.isReminder)),
      reminders: [...new Set([...all.filter(isStuck).filter(isReminder),
        ...onePerMessage(notes.filter(note => note.isReminder)), ...all.filter(isReminder)])],
      scheduled: [...new Set([...all.filter(isStuck), ...here, ...all])].filter(item => !isReminder(item)),
    }
  }

  /** @param {Record<Tab, Entry[]>} entries @returns {Tab} */
  #firstTab(entries) {
    if (routeOf(this).isFixed) return 'scheduled'
    const isInNotes = roost.conversations().get(routeOf(this).open)?.type === 'self'
    /** @type {Tab[]} */
    const order = !this.#wanted ? ['saved', 'reminders', 'scheduled']
      : isInNotes ? ['reminders', 'scheduled'] : ['scheduled', 'reminders']
    return order.find(name => entries[name].some(isStuck)) ?? order.find(name => entries[name].length) ?? order[0]
  }

  #draw() {
    const entries = this.#entries()
    const chosen = this.#chosen ?? this.#firstTab(entries)
    for (const name of /** @type {Tab[]} */ (Object.keys(entries))) {
      const tab = this.#tabs[name]
      const failed = entries[name].filter(isStuck).length
      tab.ariaPressed = String(name === chosen)
      tab.title = failed ? t('{count} not sent', { count: failed }) : ''
      const more = name !== 'scheduled' && later().hasOlderNotes ? '+' : ''
      write(tab.lastChild, entries[name].length ? ` ${entries[name].length.toLocaleString(locale)}${more}` : '')
    }
    const hadFocus = this.matches(':focus-within')
    // A reminder keeps its id when it comes, but needs another kind of row from then on.
    const rows = entries[chosen].slice(0, this.#limit).map(entry => ({ id: `${'place' in entry} ${entry.id}`, entry }))
    arrange(this.#rows, rows, makeRow, (/** @type {any} */ row, /** @type {any} */ { entry }) => row.show(entry))
    this.#more.hidden = entries[chosen].length <= this.#limit
    if (hadFocus && !this.matches(':focus-within')) this.closest('dialog')?.focus()
    write(this.#status, remark(chosen, rows.length > 0))
  }
}

/** @param {{ entry: Entry }} row */
const makeRow = ({ entry }) =>
  'place' in entry ? new SavedRow(entry) : new ScheduledRow(entry, () => later().reloadScheduled())

/** @param {Tab} tab @param {boolean} hasRows */
function remark(tab, hasRows) {
  const { problem, scheduled, hasOlderNotes, hasAsked } = later()
  if (roost.status !== 'online') return t('No connection. This list may be out of date.')
  if (problem) return explain(problem)
  if (tab !== 'saved' && scheduled.incomplete) return explain({ code: 'unavailable' })
  if (tab !== 'scheduled' && hasOlderNotes) return t('Older ones are in your notes to yourself.')
  if (hasRows || !hasAsked) return ''
  return {
    saved: t('Choose “Save for later” in the menu of a message.'),
    reminders: t('Choose “Remind me” in the menu of a message.'),
    scheduled: t('Write a message, then choose “Send later” under the paper clip.'),
  }[tab]
}

customElements.define('roost-scheduled', LaterList)
