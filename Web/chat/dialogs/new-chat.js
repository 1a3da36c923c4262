import './people-picker.js'
import { addressFor } from '../chat/unstarted-chat.js'
import { element, icon } from '../dom.js'
import { t } from '../language.js'
import { routeOf } from '../route.js'
import { openDialog } from './dialog.js'
import { show as showNewGroup } from './new-group.js'

/** Finds somebody to write to. */
export function show() {
  const picker = document.createElement('roost-people')
  picker.pick = person => routeOf(dialog).go(addressFor(person))
  const group = element('button', { type: 'button', className: 'wide', onclick() {
    dialog.close()
    showNewGroup()
  } }, icon('group'), t('New group'))
  const dialog = openDialog(t('New chat'), group, picker)
  picker.querySelector('input')?.focus()
}
