import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { byName, openDialog } from '../../base/ui/dialog.js'
import { personRow } from '../people/people.js'

const stateOf = ({ read, delivered }) => read ? t('Read') : delivered ? t('Delivered') : t('Not delivered yet')

/** Who has got a message, and who has read it. */
export async function show(chat, message) {
  const receipts = await attempt(chat.receipts(message))
  if (!receipts) return
  const readersFirst = receipts.toSorted((one, other) =>
    other.read - one.read || other.delivered - one.delivered || byName(one.user, other.user))
  const rows = readersFirst.map(receipt => personRow(receipt.user, stateOf(receipt)))
  openDialog(t('Read by'), element('ul', {}, ...rows))
}
