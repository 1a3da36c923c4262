import { t } from '../../../base/language.js'
import { roost } from '../../../base/roost.js'
import { savedIn } from '../../../base/text/saved-note.js'
import { newId } from '../../../client/base/ids.js'
import { noteFor, openNotes } from '../saved/save.js'
import { later } from '../state.js'
import { resuming } from './pause.js'
import { askForTime } from './time-dialog.js'

/** @type {{ id: string, messageId: string } | null} The last attempt that no node has confirmed. A retry replaces it. */
let unconfirmed = null

/**
 * Asks when to remind the user of a message. A reminder is a saved message that is scheduled. A message
 * has one reminder, so a second time replaces the first.
 * @param {import('/client.js').Message} message
 */
export function show(message) {
  askForTime(t('Remind me'), async at => {
    await later().update()
    const earlier = later().reminderOf(savedIn(message) ?? message)
    if (earlier) {
      await roost.reschedule(earlier, resuming(earlier, at))
      unconfirmed = null
      return true
    }
    const notes = await openNotes()
    notes.close()
    const { text, meta } = noteFor(message)
    if (unconfirmed?.messageId !== message.id) unconfirmed = { id: newId(), messageId: message.id }
    await roost.schedule(notes.id, text, { at, id: unconfirmed.id, meta }).catch(error => {
      if (error.code === 'already_sent') unconfirmed = null
      throw error
    })
    unconfirmed = null
    return true
  }, { isReminder: true })
}
