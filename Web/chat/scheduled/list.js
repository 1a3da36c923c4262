import { openDialog } from '../dialogs/dialog.js'
import { Follower, arrange, element, write } from '../dom.js'
import { explain } from '../errors.js'
import { t } from '../language.js'
import { asTimePasses } from '../new-day.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { ScheduledRow } from './row.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

export const show = () => openDialog(t('Scheduled messages'), new ScheduledList())

/** Returns a text that changes whenever a scheduled message does, on any device. */
const currentVersion = () => roost.conversations().items
  .flatMap(({ id, scheduled, role }) => scheduled ? JSON.stringify([id, scheduled, role]) : []).sort().join()

/** Lists the scheduled messages of the open chat, and then all others unless the element is fixed to that chat. */
class ScheduledList extends Follower {
  #rows = element('div', { role: 'list' })
  #status = element('p', { className: 'empty', role: 'status' })
  #version = ''
  /** Counts the requests, so that only the last response is shown. */
  #requests = 0

  connectedCallback() {
    this.append(this.#rows, this.#status)
    this.untilRemoved(
      roost.conversations().on('change', () => currentVersion() !== this.#version && void this.#load()),
      roost.on('status', () => void this.#load()),
      // No event tells of a change in a chat that the user has left.
      asTimePasses(() => !document.hidden && this.#load()),
      () => this.#requests++)
    this.#load()
  }

  async #load() {
    if (!this.isConnected) return
    const request = ++this.#requests
    this.#version = currentVersion()
    if (roost.status !== 'online') return write(this.#status, explain({ code: 'unreachable' }))
    try {
      const items = await roost.scheduled()
      if (request === this.#requests) this.#draw(items)
    } catch (error) {
      if (request === this.#requests) write(this.#status, explain(error))
    }
  }

  /** @param {import('/client.js').ScheduledMessages} all */
  #draw(all) {
    const { isFixed, open } = routeOf(this)
    const here = all.filter(({ conversationId }) => conversationId === open)
    const items = isFixed ? here : [...new Set([...here, ...all])]
    const hadFocus = this.matches(':focus-within')
    arrange(this.#rows, items, (/** @type {ScheduledMessage} */ item) => new ScheduledRow(item, () => this.#load()),
      (/** @type {ScheduledRow} */ row, /** @type {ScheduledMessage} */ item) => row.show(item))
    if (hadFocus && !this.matches(':focus-within')) this.closest('dialog')?.focus()
    const hint = items.length ? '' : t('Write a message, then choose “Send later” under the paper clip.')
    write(this.#status, all.incomplete ? explain({ code: 'unavailable' }) : hint)
  }
}

customElements.define('roost-scheduled', ScheduledList)
