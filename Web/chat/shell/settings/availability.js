import { Follower, element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { keepCurrent } from '../../base/keep-current.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { statusOf } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { option, wideButton } from '../../base/ui/dialog.js'
import { editStatus } from './status.js'

const HOUR_MS = 3_600_000
const MORNING = 8

/** The user's status and what pauses or limits notifications. They come first behind the user's own picture. */
export class Availability extends Follower {
  #status = element('span', { className: 'clip', dir: 'auto' })
  #toggle = element('button', { type: 'button' })
  #state = element('small', { role: 'status' })
  #level = option(t('Only mentions and direct messages'), { onchange: () => this.#saveLevel() },
    t('Other messages in groups stay quiet, except in threads that you follow.'))
  #saving = Promise.resolve()
  /** @type {number | null} */
  #until = null
  /** Counts the pauses that were chosen here, so that an earlier response does not undo one. */
  #choices = 0

  connectedCallback() {
    const morning = element('button', { type: 'button', onclick: () => this.#pause(nextMorning()) },
      t('Pause until morning'))
    this.#toggle.onclick = () => this.#pause(this.#until ? null : roost.now() + HOUR_MS)
    this.className = 'close-set'
    this.append(wideButton('edit', this.#status, editStatus),
      element('div', { className: 'pair' }, this.#toggle, morning), this.#state, roost.me?.notify ? this.#level : '')
    this.untilRemoved(roost.subscribe(() => this.#draw()))
    // Without a connection, the buttons report the problem when they are pressed.
    keepCurrent('settings', () => this.#load(), this)()
  }

  async #load() {
    const choices = this.#choices
    const { quietUntil = null } = await roost.settings()
    if (choices === this.#choices) this.#until = quietUntil
    this.#draw()
  }

  #draw() {
    if (this.#until && this.#until <= roost.now()) this.#until = null
    this.#level.control.checked = roost.me?.notify === 'mentions'
    write(this.#status, statusOf({ status: roost.me?.status }) || t('Set a status'))
    write(this.#toggle, this.#until ? t('Resume') : t('Pause for an hour'))
    write(this.#state, this.#until ? t('Paused until {time}', { time: when(this.#until, roost.now()) })
      : t('A pause silences notifications and calls.'))
  }

  #saveLevel() {
    const notify = this.#level.control.checked ? 'mentions' : 'all'
    this.#saving = this.#saving.then(() => attempt(roost.updateProfile({ notify }))).then(() => this.#draw())
  }

  /** @param {number | null} quietUntil */
  async #pause(quietUntil) {
    if (!await attempt(roost.updateSettings({ quietUntil }))) return
    this.#choices++
    this.#until = quietUntil
    this.#draw()
  }
}

function nextMorning() {
  const now = new Date(roost.now())
  return now.setHours(now.getHours() < MORNING ? MORNING : MORNING + 24, 0, 0, 0)
}

customElements.define('roost-availability', Availability)
