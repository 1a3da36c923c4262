import '../../conversation/people/people-picker.js'
import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { routeOf } from '../../base/route.js'
import { openDialog, wideButton } from '../../base/ui/dialog.js'
import { addressFor } from '../../conversation/unstarted-chat.js'

/** Finds somebody to write to. */
export function show() {
  const picker = document.createElement('roost-people')
  picker.action = t('Write')
  picker.pick = person => routeOf(dialog).go(addressFor(person))
  const others = [
    ['group', t('New group'), 'shell/dialogs/new-group.js'],
    ['globe', t('Open groups'), 'shell/dialogs/directory.js'],
    ['link', t('Invite'), 'shell/dialogs/invite.js'],
  ].map(([icon, label, name]) => wideButton(icon, label, () => {
    dialog.close()
    showDialog(name)
  }))
  const dialog = openDialog(t('New chat'), element('div', { className: 'tiles' }, ...others), picker)
  picker.querySelector('input')?.focus()
}
