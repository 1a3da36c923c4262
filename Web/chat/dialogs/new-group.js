import './people-picker.js'
import { attempt } from '../errors.js'
import { roost } from '../roost.js'
import { go } from '../route.js'
import { field, form, openDialog, option } from './dialog.js'

/** Makes a group, and opens it. */
export function show() {
  const picker = document.createElement('roost-people')
  const name = field('Name', { name: 'name', required: true, maxLength: 256, autocomplete: 'off' })
  const channel = option('Only admins may write', { name: 'channel' })
  const dialog = openDialog('New group', form({}, [name, picker, channel], 'Create group', async values => {
    const people = [...picker.chosen.keys()]
    const type = values.channel ? 'channel' : 'group'
    const chat = await attempt(roost.createGroup({ name: values.name.trim(), people, type }))
    if (!chat) return
    dialog.close()
    go(chat.id)
  }))
  name.querySelector('input').focus()
}
