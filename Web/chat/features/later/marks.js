import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { savedIn } from '../../base/text/saved-note.js'
import { note } from '../../base/ui/notes.js'
import { dueAtOf, isPaused } from './scheduled/pause.js'
import { tendEdits } from './scheduled/unfinished.js'
import { dueTime } from './scheduled/words.js'
import { later } from './state.js'

export const styles = 'features/later/later.css'

/** @type {WeakSet<HTMLElement>} */
const followed = new WeakSet()

/**
 * Keeps the marks on a frame's messages up to date, and calls for attention when a scheduled message fails.
 * @param {HTMLElement} frame @param {AbortSignal} signal
 */
export function follow(frame, signal) {
  if (signal.aborted || followed.has(frame)) return
  followed.add(frame)
  const drawAll = () => frame.querySelectorAll('roost-message').forEach(drawMarks)
  const stops = [later().follow(drawAll), callAttention(frame), followPauses(frame), () => followed.delete(frame)]
  signal.addEventListener('abort', () => stops.forEach(stop => stop()))
  drawAll()
}

/** @param {import('/client.js').Message} message */
export const isSaved = message => later().isSaved(message)

/**
 * Returns the message whose words are copied. For a note, that is the saved message, if this device has its text.
 * @param {import('/client.js').Message} message
 */
export function contentToCopy(message) {
  const place = savedIn(message)
  const original = place && later().originalOf(place)
  return original?.text ? original : message
}

/**
 * Shows beside a message's time whether it is saved, and whether a reminder is set for it.
 * @param {Element & { message?: import('/client.js').Message }} shown
 */
export function drawMarks(shown) {
  const { message } = shown
  if (!message) return
  const reminder = !message.deleted && later().reminderOf(message)
  drawMark(shown, 'save', !message.deleted && isSaved(message) ? t('Saved for later') : '')
  drawMark(shown, 'bell', reminder ? `${t('Reminder')}: ${dueTime(dueAtOf(reminder), roost.now())}` : '')
}

/** @param {Element} shown @param {string} name of the icon @param {string} label An empty one removes the mark. */
function drawMark(shown, name, label) {
  const mark = shown.querySelector(`.later-mark.${name}`)
  if ((mark?.getAttribute('title') ?? '') === label) return
  mark?.remove()
  if (!label) return
  const fresh = element('span', { className: `later-mark ${name}`, title: label }, icon(name, label))
  shown.querySelector('.meta [data-part=time]')?.before(fresh)
}

/**
 * A line above the chats stays for as long as a scheduled message has failed, and a note tells of each new failure.
 * @param {HTMLElement} frame @returns {() => void} what ends that
 */
function callAttention(frame) {
  const line = lineToLater(t('A scheduled message was not sent'))
  let known = 0
  return roost.conversations().subscribe(({ items }) => {
    const count = items.reduce((sum, { scheduled }) => sum + (scheduled?.failed ?? 0), 0)
    if (!count) line.remove()
    else if (!line.isConnected) frame.querySelector('#sidebar > search')?.after(line)
    if (count > known) note(t('A scheduled message was not sent'))
    known = count
  })
}

/**
 * Another line stays for as long as a scheduled message is paused, whichever device was editing it.
 * @param {HTMLElement} frame @returns {() => void} what ends that
 */
function followPauses(frame) {
  const line = lineToLater(t('A scheduled message is paused'))
  const draw = () => {
    if (!later().scheduled.some(isPaused)) line.remove()
    else if (!line.isConnected) frame.querySelector('#sidebar > search')?.after(line)
    frame.querySelectorAll('roost-composer:has(.scheduled)').forEach((/** @type {any} */ composer) => composer.draw())
    tendEdits(later().scheduled)
  }
  later().restored.then(draw)
  return later().follow(draw)
}

/** @param {string} text */
function lineToLater(text) {
  const line = element('button', { type: 'button', className: 'later-failed' }, icon('failed'), text)
  line.dataset.show = 'features/later/dialog.js'
  return line
}
