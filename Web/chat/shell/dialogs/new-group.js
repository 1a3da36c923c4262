import '../../conversation/people/people-picker.js'
import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { routeOf } from '../../base/route.js'
import { field, form, openDialog, option } from '../../base/ui/dialog.js'
import { groupCreator } from '../../conversation/groups/creation.js'
import { descriptionField } from '../../conversation/groups/description.js'

/** A private group of the user and at most so many others needs no name. */
const MAX_WITHOUT_NAME = 8

/** Makes a group and opens it. Invite links are offered if they are wanted, or if nobody else is in it. */
export function show(wantsLink = false) {
  const route = routeOf()
  const createGroup = groupCreator()
  const picker = document.createElement('roost-people')
  const name = field(t('Name'), {
    name: 'name', maxLength: 256, autocomplete: 'off', placeholder: t('Optional for a few people'),
  })
  const fields = [name, descriptionField(), rules(), picker]
  const dialog = openDialog(t('New group'), form({}, fields, t('Create group'), async values => {
    const people = [...picker.chosen.keys()]
    const needsName = values.visibility || values.type || !people.length || people.length > MAX_WITHOUT_NAME
    if (needsName && !values.name.trim()) return askForName(name.control)
    const description = values.description.trim()
    const membersAdd = values.visibility === 'open' || undefined
    const group = { ...values, name: values.name.trim() || undefined, description, people, membersAdd }
    const chat = await attempt(createGroup(group))
    if (!chat) return
    dialog.close()
    route.go(chat.id)
    if (wantsLink || !people.length) showDialog('conversation/groups/invite-links.js', chat)
    chat.close()
  }))
  dialog.classList.add('long-form')
  // A stray click beside the dialog must not throw the choice away.
  dialog.closedBy = 'closerequest'
  name.querySelector('input').focus()
}

/** The browser says in its own words that the field must be filled in. */
function askForName(input) {
  Object.assign(input, { value: '', required: true }).reportValidity()
  input.form.addEventListener('click', () => { input.required = false }, { once: true, capture: true })
}

/** People join an open group or a channel to read it, so those show their history unless the user has decided. */
function rules() {
  let isDecided = false
  const onchange = () => {
    if (!isDecided) history.control.checked = open.control.checked || channel.control.checked
  }
  const open = option(t('Open group'), { name: 'visibility', value: 'open', onchange },
    t('Anybody can find and join this group'))
  const history = option(t('New members see earlier messages'), {
    name: 'history', value: 'all', onchange: () => { isDecided = true },
  })
  const channel = option(t('Only admins may write'), { name: 'type', value: 'channel', onchange })
  return element('div', {}, open, history, channel)
}
