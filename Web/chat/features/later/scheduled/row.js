import { element, write } from '../../../base/dom.js'
import { explain } from '../../../base/errors.js'
import { t } from '../../../base/language.js'
import { withModule } from '../../../base/on-demand.js'
import { roost } from '../../../base/roost.js'
import { addressOf } from '../../../base/route.js'
import { richText } from '../../../base/text/rich-text.js'
import { savedIn } from '../../../base/text/saved-note.js'
import { summary, titleOf, wordsReady } from '../../../base/text/summary.js'
import { ask } from '../../../base/ui/ask.js'
import { copyText } from '../../../base/ui/clipboard.js'
import { note } from '../../../base/ui/notes.js'
import { edit } from './edit.js'
import { dueAtOf, isPaused, resuming } from './pause.js'
import { dropEdit } from './unfinished.js'
import { dueTime, whyFailed, whyRefused } from './words.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

/** @param {string} label @param {() => void} onclick @returns {HTMLButtonElement} */
const action = (label, onclick, className = '') => element('button', { type: 'button', className, onclick }, label)

/** One scheduled message, and what the user can do with it. */
export class ScheduledRow extends HTMLElement {
  #chat = element('a', { className: 'clip', dir: 'auto' })
  #time = element('small')
  #text = element('div', { className: 'text', dir: 'auto' })
  #files = element('small', { className: 'clip', dir: 'auto' })
  #problem = element('p', { className: 'error' })
  #edit = action(t('Edit'), () => edit(() => this.#item).addEventListener('close', this.#reload))
  #send = action(t('Send now'), () =>
    this.#request(() => roost.reschedule(this.#item, resuming(this.#item, roost.now()))))
  #copy = action(t('Copy text'), () => copyText(this.#item.text))
  #item
  #reload

  /** @param {ScheduledMessage} item @param {() => Promise<void>} reload */
  constructor(item, reload) {
    super()
    this.#item = item
    this.#reload = reload
    this.role = 'listitem'
    const remove = action(t('Delete'), () => this.#delete(), 'danger')
    this.append(element('div', { className: 'about' }, this.#chat, this.#time), this.#text, this.#files, this.#problem,
      element('div', { className: 'actions' }, this.#edit, this.#send, this.#copy, remove))
    this.#drawText(item)
  }

  /** @param {ScheduledMessage} item */
  show(item) {
    if (item.text !== this.#item.text) this.#drawText(item)
    this.#item = item
    const { conversationId: id, thread, attachments, error } = item
    const chat = roost.conversations().get(id)
    // A chat that is missing may only be too old to be loaded.
    const isMember = chat ? Boolean(chat.role) : roost.conversations().hasMore
    const problem = error ?? (isMember ? null : { code: 'not_member' })
    write(this.#chat, !chat ? t('A former chat') : chat.type === 'self' ? t('Reminder') : titleOf(chat))
    if (isMember) this.#chat.href = addressOf(thread ? `${id}/${thread}` : id)
    else this.#chat.removeAttribute('href')
    write(this.#time, [thread && t('In a thread'), dueTime(dueAtOf(item), roost.now())].filter(Boolean).join(' · '))
    write(this.#files, attachments.map(({ name }) => `📎 \u2068${name}\u2069`).join(' '))
    const why = problem ? whyFailed(problem) : isPaused(item) && t('Paused until you finish editing.')
    write(this.#problem, [error && t('Not sent'), why].filter(Boolean).join(': '))
    write(this.#send, savedIn(item) ? t('Remind me now') : t('Send now'))
    this.#edit.hidden = this.#send.hidden = !isMember
    this.#copy.hidden = !problem || !item.text
  }

  /** @param {ScheduledMessage} item */
  async #drawText(item) {
    await wordsReady(item)
    this.#text.replaceChildren(item.type === 'text' ? richText(item.text) : summary(item))
    if (savedIn(item)) {
      withModule('features/later/saved/card.js', (/** @type {any} */ card) => card.draw(this.#text, item, 0))
    }
  }

  async #delete() {
    const question = savedIn(this.#item) ? t('Delete this reminder?') : t('Delete this message?')
    if (!await ask(question, [t('Delete')])) return
    await this.#request(() => roost.unschedule(this.#item).then(() => dropEdit(this.#item.id)))
  }

  /** @param {() => Promise<unknown>} send */
  async #request(send) {
    if (this.ariaBusy) return
    if (roost.status !== 'online') return note(explain({ code: 'unreachable' }))
    this.ariaBusy = 'true'
    await send().catch(error => note(whyRefused(error)))
    await this.#reload()
    this.ariaBusy = null
  }
}

customElements.define('roost-scheduled-row', ScheduledRow)
