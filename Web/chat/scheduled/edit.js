import { ask } from '../ask.js'
import { MEMBERS_PATIENCE_MS, learnPeople, peopleIn, withEmoji } from '../chat/outgoing.js'
import { mentionsOfEdited } from '../chat/send-edit.js'
import { needStyles } from '../dialogs/show.js'
import { element } from '../dom.js'
import { t } from '../language.js'
import { later } from '../later/state.js'
import { learnOutsiders, withOutsiders } from '../mentions/outsiders.js'
import { asTimePasses } from '../new-day.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { SavedCard } from '../saved/card.js'
import { commentIn, linkIn, savedIn } from '../saved/note.js'
import { isText } from '../text/summary.js'
import { Hold } from './hold.js'
import { askForTime } from './time-dialog.js'
import { whyRefused } from './words.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

needStyles('saved')

/**
 * Lets the user change the text and the time. Of a reminder, the text is a comment beside its link. The message is not
 * sent while the dialog is open.
 * @param {() => ScheduledMessage} current returns the message with what other devices have changed meanwhile
 */
export function edit(current) {
  const item = current()
  const place = savedIn(item)
  const link = place ? linkIn(item.text) : ''
  const input = element('textarea', { dir: 'auto', rows: 4, value: link ? commentIn(item.text) : item.text })
  const untouched = input.value
  const editor = element('div', { hidden: !isText(item) }, place ? new SavedCard(place) : '',
    element('label', {}, t('Message'), input))
  const hold = new Hold(roost, () => later().scheduled.find(({ id }) => id === item.id))
  const dialog = askForTime(link ? t('Reminder') : t('Edit message'), save,
    { editor, isReminder: Boolean(link), initial: item.error ? undefined : item.at })
  const stops = [asTimePasses(() => hold.renew()), later().follow(() => hold.renew())]
  dialog.addEventListener('close', () => {
    for (const stop of stops) stop()
    hold.release().catch(error => note(whyRefused(error)))
  })
  hold.renew()
  return dialog

  /** @param {number} at */
  async function save(at) {
    const isChanged = input.value !== untouched
    const text = [link, input.value.trimEnd()].filter(Boolean).join('\n')
    if (isChanged && !text && !item.attachments.length) throw new Error(t('Write a message'))
    const changes = isChanged ? await changesFor(current(), text) : null
    try {
      await hold.save(() => roost.reschedule(current(), { at, ...changes }))
    } catch (error) {
      // Another device can send the message, and a hold needs a connection.
      const wasSent = /** @type {import('/client.js').RoostError} */ (error).code === 'already_sent'
      if (!wasSent || !changes || !await ask(t('It has already been sent.'), [t('Edit the sent message')])) throw error
      await editSent(item, changes)
      dialog.close()
      return false
    }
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
