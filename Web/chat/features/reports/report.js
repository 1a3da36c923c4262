import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { field, form, openDialog } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'

/** Tells those who run the server about a message. */
export function show(message) {
  const reason = field(t('What is wrong with it?'), { name: 'reason', required: true, maxLength: 1000 })
  const dialog = openDialog(t('Report message'), form({}, [reason], t('Report'), async values => {
    const done = await attempt(roost.report(message, values.reason).then(() => true))
    if (!done) return
    dialog.close()
    note(t('Thank you. The people who run this server will look at it.'))
  }))
}
