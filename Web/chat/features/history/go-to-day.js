import { element, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { sameDay } from '../../base/text/time.js'
import { field, openDialog } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { dateOf, periodOf } from '../../conversation/search/query.js'
import { firstFrom, isLoadedAt, seqBefore } from './find-day.js'

export const styles = 'features/history/history.css'

/** This time stands for the beginning of a chat. The search would take 0 for no filter. */
const BEGINNING = 1

/**
 * Asks for a day, and shows its first message.
 * @param {import('../../conversation/list/message-list.js').MessageList} list
 * @param {number} [shownTime] the date that the field offers
 */
export function show(list, shownTime = roost.now()) {
  /** @type {import('/client.js').Chat} */
  const chat = list.chat
  if (!chat) return
  const today = dateOf(roost.now(), 0)
  const date = field(t('Date'), { type: 'date', value: dateOf(shownTime, 0), max: today })
  const problem = element('p', { className: 'error', role: 'alert' })
  const presets = element('div', { className: 'actions' },
    preset(t('Today'), () => goToDate(dateOf(roost.now(), 0))),
    preset(t('Yesterday'), () => goToDate(dateOf(roost.now(), 1))),
    preset(t('A week ago'), () => goToDate(dateOf(roost.now(), 7))),
    preset(t('The beginning'), () => goTo(BEGINNING)))
  const form = element('form', { className: 'go-to-day', noValidate: true, onsubmit: submit },
    presets, date, problem, element('button', { className: 'primary' }, t('Go to this day')))
  const dialog = openDialog(t('Go to a date'), form)
  presets.firstElementChild.focus()

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault()
    goToDate(date.control.value)
  }

  /** @param {string} text such as `2026-03-14` */
  function goToDate(text) {
    const period = periodOf(text, roost.now())
    if (period && period.start <= roost.now()) goTo(Math.max(BEGINNING, period.start))
    else write(problem, t('Choose today or an earlier date.'))
  }

  /**
   * The dialog stays open while messages are loaded, so none of those that pass behind it count as read.
   * @param {number} time
   */
  async function goTo(time) {
    if (form.ariaBusy) return
    form.ariaBusy = 'true'
    write(problem, '')
    const origin = list.origin
    try {
      if (!isLoadedAt(chat, time)) {
        const seq = time === BEGINNING ? 0 : await seqBefore(roost, chat.conversation.id, time)
        if (!dialog.open) return
        await chat.jumpTo(seq)
      }
      const first = await firstFrom(chat, time)
      dialog.close()
      if (chat !== list.chat) return
      if (!first) return note(t('No messages yet'))
      if (time !== BEGINNING && !sameDay(first.sentAt, time)) note(t('There are no messages on that day.'))
      attempt(list.jumpTo(first.seq, first.id, { part: 1, origin }))
    } catch (error) {
      write(problem, explain(error))
    } finally {
      form.ariaBusy = null
    }
  }
}

/** @param {string} label @param {() => void} onclick */
const preset = (label, onclick) => element('button', { type: 'button', onclick }, label)
