// The client loads this when it is first needed, by when the node that served the page may have failed.
import '../../../client/scheduling.js'
import { arrange, element, write } from '../../../base/dom.js'
import { explain } from '../../../base/errors.js'
import { locale, t } from '../../../base/language.js'
import { asTimePasses } from '../../../base/new-day.js'
import { needStyles } from '../../../base/on-demand.js'
import { roost } from '../../../base/roost.js'
import { field, openDialog } from '../../../base/ui/dialog.js'
import { note } from '../../../base/ui/notes.js'
import { MAX_AHEAD_MS, fieldValue, morningAfter, parseTime, presets } from './times.js'
import { dueTime, whyRefused } from './words.js'

needStyles('features/later/scheduled.css')

/**
 * Asks for a time, and stays open until `save` has resolved to true. An `editor` takes the place of the presets.
 * @param {string} title @param {(at: number) => Promise<boolean>} save
 * @param {{ editor?: HTMLElement, initial?: number, isReminder?: boolean }} options @returns {HTMLDialogElement}
 */
export function askForTime(title, save, { editor, isReminder, initial = morningAfter(roost.now(), 1) } = {}) {
  const choices = element('div', { className: 'presets' })
  const time = field(t('Date and time'), { type: 'datetime-local', value: fieldValue(initial), oninput: spellOut })
  const zone = t('Time zone: {zone}', { zone: Intl.DateTimeFormat().resolvedOptions().timeZone })
  const caption = element('small')
  const problem = element('p', { className: 'error', role: 'alert' })
  const button = element('button', { className: 'primary' }, editor ? t('Save') : t('Schedule'))
  const form = element('form', { className: 'schedule', noValidate: true, onsubmit: submit },
    editor ?? choices, element('div', {}, time, caption), problem, button)

  draw()
  const dialog = openDialog(title, form)
  dialog.addEventListener('close', asTimePasses(draw))
  form.querySelector('textarea, .presets button').focus()
  return dialog

  function draw() {
    Object.assign(time.control, { min: fieldValue(roost.now()), max: fieldValue(roost.now() + MAX_AHEAD_MS) })
    drawPresets(choices, choose)
    spellOut()
  }

  /** Whether the message has become due during its edit, and the user has chosen no other time. */
  function isOverdue() {
    return Boolean(editor) && time.control.value === fieldValue(initial) && initial <= roost.now()
  }

  /** The field has the browser's order of day and month, which may not be that of the page's language. */
  function spellOut() {
    if (isOverdue()) return write(caption, t('Its time has come. It is sent when you save.'))
    const at = parseTime(time.control.value, roost.now(), initial)
    write(caption, typeof at === 'number' ? `${dueTime(at, roost.now())} · ${zone}` : zone)
  }

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault()
    const at = isOverdue() ? roost.now() : parseTime(time.control.value, roost.now(), initial)
    if (typeof at === 'number') return void choose(at)
    write(problem, at === 'skipped' ? t('The clocks skip that time. Choose another.')
      : t('Choose a time within the next 12 months.'))
    time.control.focus()
  }

  /** @param {number} at */
  async function choose(at) {
    if (button.ariaBusy) return
    if (roost.status !== 'online') return write(problem, explain({ code: 'unreachable' }))
    write(problem, '')
    button.ariaBusy = choices.ariaBusy = 'true'
    const isSaved = await save(at)
      .catch(error => dialog.open ? write(problem, whyRefused(error)) : note(whyRefused(error)))
    button.ariaBusy = choices.ariaBusy = null
    if (!isSaved) return
    dialog.close()
    if (at <= roost.now()) return
    const due = { time: dueTime(at, roost.now()) }
    note(isReminder ? t('Reminder set: {time}', due) : t('Scheduled: {time}', due))
  }
}

/** @param {HTMLElement} parent @param {(at: number) => void} choose */
function drawPresets(parent, choose) {
  const distance = new Intl.RelativeTimeFormat(locale, { numeric: 'auto' })
  const make = () => element('button', { type: 'button' }, element('span'), element('small'))
  /** @param {HTMLElement} button @param {ReturnType<typeof presets>[0]} preset */
  const draw = (button, { id, count, at }) => {
    write(button.firstChild, distance.format(count, id))
    write(button.lastChild, dueTime(at, roost.now()))
    // The clock may have been corrected since the button was drawn, and a time in the past would send at once.
    button.onclick = () => choose(presets(roost.now()).find(preset => preset.id === id)?.at ?? at)
  }
  arrange(parent, presets(roost.now()), make, draw)
}
