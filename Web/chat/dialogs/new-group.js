import './people-picker.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { roost } from '../roost.js'
import { routeOf } from '../route.js'
import { field, form, openDialog, option } from './dialog.js'

/** Makes a group, opens it, and calls `next` with its chat. */
export function show(next = _chat => {}) {
  const route = routeOf()
  const picker = document.createElement('roost-people')
  const name = field(t('Name'), { name: 'name', required: true, maxLength: 256, autocomplete: 'off' })
  const channel = option(t('Only admins may write'), { name: 'channel' })
  openDialog(t('New group'), form({}, [name, picker, channel], t('Create group'), async values => {
    const people = [...picker.chosen.keys()]
    const type = values.channel ? 'channel' : 'group'
    const chat = await attempt(roost.createGroup({ name: values.name.trim(), people, type }))
    if (!chat) return
    route.go(chat.id)
    next(chat)
  }))
  name.querySelector('input').focus()
}
