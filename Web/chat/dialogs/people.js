import './people-picker.js'
import { addressFor } from '../chat/unstarted-chat.js'
import { t } from '../language.js'
import { routeOf } from '../route.js'
import { openDialog } from './dialog.js'

/** Everybody who can be found, by name. */
export function show() {
  const picker = document.createElement('roost-people')
  picker.className = 'tall'
  picker.suggestsPeers = false
  picker.action = t('Write')
  picker.pick = person => routeOf(dialog).go(addressFor(person))
  const dialog = openDialog(t('People'), picker)
}
