import { MEMBERS_PATIENCE_MS, learnPeople, mentionsOfEdited, peopleIn, withEmoji } from '../chat/outgoing.js'
import { release } from '../chat/unstarted-chat.js'
import { needStyles } from '../dialogs/show.js'
import { element } from '../dom.js'
import { t } from '../language.js'
import { learnOutsiders, withOutsiders } from '../mentions/outsiders.js'
import { roost } from '../roost.js'
import { SavedCard } from '../saved/card.js'
import { commentIn, linkIn, savedIn } from '../saved/note.js'
import { isText } from '../text/summary.js'
import { askForTime } from './time-dialog.js'

/** @typedef {import('/client.js').ScheduledMessage} ScheduledMessage */

needStyles('saved')

/**
 * Lets the user change the text and the time. Of a reminder, the text is a comment beside its link.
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
  return askForTime(link ? t('Reminder') : t('Edit message'), async at => {
    const isChanged = input.value !== untouched
    const text = [link, input.value.trimEnd()].filter(Boolean).join('\n')
    if (isChanged && !text && !item.attachments.length) throw new Error(t('Write a message'))
    const changes = isChanged ? await changesFor(current(), text) : {}
    await roost.reschedule(current(), { at, ...changes })
    return true
  }, { editor, initial: item.at > roost.now() ? item.at : undefined })
}

/**
 * The mentions follow the text.
 * @param {ScheduledMessage} item @param {string} text
 */
async function changesFor(item, text) {
  const content = await withEmoji(text)
  const chat = await roost.open(item.conversationId, { history: 0 })
  await learnPeople(chat, `${item.text} ${text}`, MEMBERS_PATIENCE_MS)
  await learnOutsiders(text, peopleIn(chat))
  const mentions = await mentionsOfEdited(item, text, withOutsiders(text, peopleIn(chat)))
  release(chat)
  return { content, mentions }
}
