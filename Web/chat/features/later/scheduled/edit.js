import { element, write } from '../../../base/dom.js'
import { t } from '../../../base/language.js'
import { asTimePasses } from '../../../base/new-day.js'
import { needStyles } from '../../../base/on-demand.js'
import { roost } from '../../../base/roost.js'
import { commentIn, linkIn, savedIn } from '../../../base/text/saved-note.js'
import { isText } from '../../../base/text/summary.js'
import { ask } from '../../../base/ui/ask.js'
import { note } from '../../../base/ui/notes.js'
import { DISCARDED, setSavedValue } from '../../../base/ui/unsaved.js'
import { MEMBERS_PATIENCE_MS, learnPeople, peopleIn, withEmoji } from '../../../conversation/composer/outgoing.js'
import { learnOutsiders, withOutsiders } from '../../../conversation/composer/outsiders.js'
import { mentionsOfEdited } from '../../../conversation/composer/send-edit.js'
import { SavedCard } from '../saved/card.js'
import { later } from '../state.js'
import { Hold } from './hold.js'
import { dueAtOf, isPaused, resuming } from './pause.js'
import { askForTime } from './time-dialog.js'
import { beingEdited, dropEdit, editOf, keepEdit } from './unfinished.js'
import { whyRefused } from './words.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

needStyles('features/later/saved.css')

/**
 * Lets the user change the text and the time. Of a reminder, the text is a comment beside its link. The message is not
 * sent while the dialog is open, nor afterwards while its new text is neither saved nor discarded.
 * @param {() => ScheduledMessage} current returns the message with what other devices have changed meanwhile
 */
export function edit(current) {
  const item = current()
  const place = savedIn(item)
  const link = place ? linkIn(item.text) : ''
  const input = element('textarea', { dir: 'auto', rows: 4, value: link ? commentIn(item.text) : item.text })
  const untouched = input.value
  input.value = editOf(item.id)?.text ?? untouched
  setSavedValue(input, untouched)
  const status = element('p', { role: 'status' })
  const editor = element('div', { hidden: !isText(item) }, place ? new SavedCard(place) : '',
    element('label', {}, t('Message'), input), status)
  const listed = () => later().scheduled.find(({ id }) => id === item.id)
  const hold = new Hold(roost, listed)
  const dialog = askForTime(link ? t('Reminder') : t('Edit message'), save,
    { editor, isReminder: Boolean(link), initial: item.error ? undefined : dueAtOf(item) })
  const stops = [asTimePasses(protect), later().follow(protect)]
  let isPausing = false
  let hasFailed = false
  let isSaved = false
  beingEdited.add(item.id)
  input.addEventListener('input', () => {
    if (hasNewText()) keepEdit(current(), input.value)
    else dropEdit(item.id)
    protect()
  })
  dialog.addEventListener('close', () => {
    for (const stop of stops) stop()
    beingEdited.delete(item.id)
    // A dialog can also close without asking, as it does when a notification opens a chat.
    if (hasNewText() && !isSaved && dialog.returnValue !== DISCARDED) return
    dropEdit(item.id)
    hold.release().catch(error => note(whyRefused(error)))
  })
  protect()
  return dialog

  function isChanged() { return input.value.trimEnd() !== untouched.trimEnd() }

  function hasNewText() { return isChanged() && Boolean(input.value.trim()) }

  /** Keeps the old text from being sent. After a failure, the next key or change of the connection tries again. */
  async function protect() {
    const waiting = listed()
    drawStatus()
    if (!isChanged()) return hold.renew()
    if (isPausing) return
    isPausing = true
    hasFailed = await hold.pause().then(() => false, () => true)
    if (!hasFailed && waiting && !waiting.error && !isPaused(waiting)) await later().reloadScheduled()
    isPausing = false
    drawStatus()
  }

  function drawStatus() {
    const waiting = listed()
    const isAtRisk = Boolean(waiting && !waiting.error && !isPaused(waiting) && isChanged()) &&
      (hasFailed || roost.status !== 'online')
    status.className = isAtRisk || !waiting ? 'error' : ''
    write(status, !waiting ? t('It has been sent or deleted.')
      : isPaused(waiting) ? t('Paused until you finish editing.')
      : isAtRisk ? t('It could not be paused yet, so the earlier text may still be sent.') : '')
  }

  /** @param {number} at */
  async function save(at) {
    const text = [link, input.value.trimEnd()].filter(Boolean).join('\n')
    if (isChanged() && !text && !item.attachments.length) throw new Error(t('Write a message'))
    const changes = isChanged() ? await changesFor(current(), text) : null
    try {
      await hold.save(() => roost.reschedule(current(), { ...resuming(current(), at), ...changes }))
    } catch (error) {
      // Another device can send the message, and a hold needs a connection.
      const wasSent = /** @type {import('/client.js').RoostError} */ (error).code === 'already_sent'
      if (!wasSent || !changes || !await ask(t('It has already been sent.'), [t('Edit the sent message')])) throw error
      await editSent(item, changes)
      isSaved = true
      dialog.close()
      return false
    }
    isSaved = true
    dropEdit(item.id)
    return true
  }
}

/** @param {ScheduledMessage} item @param {Awaited<ReturnType<typeof changesFor>>} changes */
async function editSent({ conversationId, id, thread }, { content, mentions }) {
  const chat = await roost.open(conversationId)
  /** @type {import('/client.js').Chat | import('/client.js').Thread} */
  let list = chat
  try {
    if (thread) list = await chat.thread(thread)
    const sent = list.messages.find(message => message.id === id && !message.deleted)
    if (!sent) throw new Error(t('It has already been sent.'))
    await list.edit(sent, content, { mentions })
  } finally {
    if (list !== chat) list.close()
    chat.close()
  }
}

/**
 * The mentions follow the text.
 * @param {ScheduledMessage} item @param {string} text
 */
async function changesFor(item, text) {
  const content = await withEmoji(text)
  const chat = await roost.open(item.conversationId, { history: 0 })
  try {
    await learnPeople(chat, `${item.text} ${text}`, MEMBERS_PATIENCE_MS)
    await learnOutsiders(text, peopleIn(chat))
    return { content, mentions: await mentionsOfEdited(item, text, withOutsiders(text, peopleIn(chat))) }
  } finally {
    chat.close()
  }
}
