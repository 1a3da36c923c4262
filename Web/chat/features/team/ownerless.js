import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { howMany } from '../../base/text/summary.js'
import { byName, openDialog, section, select } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { step } from '../../base/ui/step.js'
import { personRow } from '../../conversation/people/people.js'
import { nameWithHandle } from './people.js'

/** @typedef {import('/client.js').OwnerlessGroup & { name: string }} Group */

/**
 * The part of the Team page in which admins name owners. It is hidden while no group lacks one.
 * @returns {HTMLElement & { reload(): Promise<void> }}
 */
export function ownerlessGroups() {
  const list = element('ul', { className: 'ownerless', ariaLabel: t('Groups without an owner') })
  const part = section(t('Groups without an owner'), () => reload().then(() => list))
  part.hidden = true
  let loads = 0
  reload()
  return Object.assign(part, { reload })

  async function reload() {
    const load = ++loads
    /** @type {import('/client.js').OwnerlessGroup[] | undefined} */
    const found = await attempt(roost.team.ownerless(), 'team')
    if (!found || load !== loads) return
    const groups = found.map(group => ({ ...group, name: group.name ?? t('Group') }))
      .sort((one, other) => one.name.localeCompare(other.name, locale))
    list.replaceChildren(...groups.map(rowOf))
    part.hidden = !groups.length
  }

  /** @param {Group} group */
  function rowOf(group) {
    const onclick = () => chooseOwner(group, reload)
    return personRow({ ...group, avatar: null }, howMany(group.memberCount),
      element('button', { type: 'button', onclick }, t('Name an owner')))
  }
}

/** @param {Group} group @param {() => void} onNamed */
async function chooseOwner({ id, name }, onNamed) {
  /** @type {import('/client.js').User[] | undefined} */
  const people = await attempt(roost.team.possibleOwners(id), 'owner')
  if (!people) return onNamed()
  const choices = people.sort(byName).map(person => [person.id, nameWithHandle(person)])
  const owner = select(t('Owner'), Object.fromEntries(choices), undefined)
  const rule = element('small', {},
    t('The owner must be an active member of the group, and no guest. In a private group you cannot name yourself.'))
  const content = people.length
    ? step([owner, rule, element('small', {}, t('The group will see that you chose them.'))], t('Save'), save, 'owner')
    : element('div', {}, element('p', {}, t('There is nobody whom you can name. Ask whoever runs this server.')), rule)
  const dialog = openDialog(t('Owner of {chat}', { chat: name }), content)
  dialog.classList.add('team')

  async function save() {
    await roost.team.nameOwner(id, owner.control.value)
    dialog.close()
    note(t('Saved'))
    onNamed()
  }
}
