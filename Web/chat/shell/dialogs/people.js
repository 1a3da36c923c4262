import '../../conversation/people/people-picker.js'
import { t } from '../../base/language.js'
import { routeOf } from '../../base/route.js'
import { openDialog } from '../../base/ui/dialog.js'
import { addressFor } from '../../conversation/unstarted-chat.js'

/** Everybody who can be found, by name. */
export function show() {
  const picker = document.createElement('roost-people')
  picker.className = 'tall'
  picker.suggestsPeers = false
  picker.action = t('Write')
  picker.pick = person => routeOf(dialog).go(addressFor(person))
  const dialog = openDialog(t('People'), picker)
}
