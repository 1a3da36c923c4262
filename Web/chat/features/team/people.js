import { arrange, element, icon, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { searchable } from '../../base/text/names.js'
import { handleOf } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { byName, openDialog, option, searchField } from '../../base/ui/dialog.js'
import { openMenu, placeOf } from '../../base/ui/menu.js'
import { note } from '../../base/ui/notes.js'
import { linkBox } from '../../conversation/groups/link-box.js'
import { personRow, writeName } from '../../conversation/people/people.js'
import { removeFromTeam } from './removal.js'

/** @typedef {import('/client.js').TeamPerson} Person */
/** @typedef {import('/client.js').TeamPersonChange} Change */

const ROWS_AT_ONCE = 50

/**
 * Tells namesakes apart. Somebody without a display name is not named twice.
 * @param {import('/client.js').User} person
 */
export const nameWithHandle = person =>
  person.name === person.username ? handleOf(person) : `${person.name} (${handleOf(person)})`

/**
 * The team's accounts, each with a menu of what an admin can do. The search also finds the words of the marks.
 * @param {() => void} onChanged is called after each change of an account
 */
export async function people(onChanged) {
  const all = await everybody()
  let limit = ROWS_AT_ONCE
  const search = searchField(t('Search'), draw)
  const list = element('ul', { ariaLabel: t('People') })
  const remark = element('p', { className: 'empty', role: 'status' })
  const more = element('button', { type: 'button', className: 'link', onclick() {
    limit += ROWS_AT_ONCE
    draw()
  } }, t('Show more'))
  draw()
  return element('div', { className: 'team-people' }, search, list, more, remark)

  function changed() {
    draw()
    onChanged()
  }

  function draw() {
    const wanted = searchable(search.value.trim())
    const found = all.filter(person => searchable(wordsOf(person)).includes(wanted))
    arrange(list, found.slice(0, limit), (/** @type {Person} */ person) => rowOf(person, changed), drawRow)
    more.hidden = found.length <= limit
    write(remark, found.length ? '' : t('Nothing found.'))
  }
}

/** Admins come first, then members, guests, the disabled and the removed. The order stays while the list is open. */
export async function everybody() {
  let page = await roost.team.people({ limit: 1000 })
  const all = page.items
  while (page.cursor) {
    page = await roost.team.people({ cursor: page.cursor, limit: 1000 })
    all.push(...page.items)
  }
  const rank = (/** @type {Person} */ { role, guest, disabled, removed }) =>
    removed ? 4 : disabled ? 3 : guest ? 2 : Number(role !== 'admin')
  return all.sort((one, other) => rank(one) - rank(other) || byName(one, other))
}

/** @param {Person} person */
const detailOf = person => [handleOf(person), person.role === 'admin' && t('Admin'), person.totp && t('Second factor')]
  .filter(Boolean).join(' · ')

/** @param {Person} person */
const wordsOf = person => [
  person.name, detailOf(person), person.guest ? t('Guest') : '',
  person.removed ? t('Left') : person.disabled ? t('Disabled') : person.joined ? '' : t('Not joined yet'),
].join(' ')

/** @param {Person} person @param {() => void} onChanged */
const rowOf = (person, onChanged) => personRow(person, '', element('button', {
  type: 'button', className: 'icon', ariaHasPopup: 'menu',
  onclick: (/** @type {Event} */ event) => openMenu(person.name, entriesFor(person, onChanged), placeOf(event)),
}, icon('more', t('Manage {name}', { name: person.name }))))

/** @param {any} row @param {Person} person */
function drawRow({ children: [avatar, { children: [name, detail] }] }, person) {
  avatar.show({ ...person })
  writeName(name, person.name, person)
  write(detail, detailOf(person))
}

/** @param {Person} person who is changed in place @param {() => void} onChanged */
function entriesFor(person, onChanged) {
  const { guest, disabled, removed, bot, mayReset } = person
  const [name, isAdmin] = [nameWithHandle(person), person.role === 'admin']
  /** @param {Change} change */
  async function save(change) {
    const changed = await attempt(roost.team.updatePerson(person.id, change), 'team')
    if (!changed) return
    Object.assign(person, changed)
    onChanged()
    note(t('Saved'))
  }
  /** @param {string} symbol @param {string} label @param {Change} change @param {string} [question] */
  const entry = (symbol, label, change, question) =>
    [symbol, label, async () => (!question || await ask(question, [label])) && save(change)]
  return [
    mayReset && !disabled && ['link', person.joined ? t('Reset password') : t('Create link'), () => resetLink(person)],
    !isAdmin && !guest && !disabled && !bot && entry('person', t('Make admin'), { role: 'admin' },
      t('{name} will be able to manage the team and all its accounts.', { name })),
    isAdmin && entry('person', t('Dismiss as admin'), { role: 'user' },
      t('{name} will be signed out, and will no longer manage the team.', { name })),
    !isAdmin && !guest && ['group', t('Make guest'), () => makeGuest(name, save)],
    guest && entry('group', t('Make member'), { guest: false },
      t('{name} will join the default groups, and find all people and open groups.', { name })),
    disabled && entry('sent', t('Enable account'), { disabled: false }, removed
      ? t('{name} can then sign in again. A member joins the default groups, and nothing else comes back.', { name })
      : undefined),
    !disabled && entry('block', t('Disable account'), { disabled: true },
      t('{name} will be signed out, and cannot sign in until you enable the account.', { name }) + ' ' +
      t('They stay in their groups, and their webhooks go on. If they have left, choose “Remove from the team”.')),
    !removed && ['remove', t('Remove from the team'), async () => {
      if (!await removeFromTeam(person.id, name)) return
      Object.assign(person, { removed: true, disabled: true, role: 'user' })
      onChanged()
    }],
  ]
}

/** @param {string} name @param {(change: Change) => Promise<void>} save */
async function makeGuest(name, save) {
  const question = t('{name} will keep only their present chats, and lose their roles and invite links.', { name }) +
    ' ' + t('Their groups pass to other members. If nobody can inherit one, it will have no owner.')
  const leave = option(t('Also take them out of the default groups'), {})
  if (!await ask(question, [t('Make guest')], leave)) return
  await save({ guest: true, leaveDefaultGroups: leave.control.checked })
}

/**
 * Makes and shows a link that sets a password. That also hands a placeholder over to its person.
 * @param {Person} person
 */
export async function resetLink(person) {
  const { id, joined } = person
  const name = nameWithHandle(person)
  const question = joined
    ? t('Whoever has the link can choose a new password for {name}, who is told that you made it.', { name })
    : t('Whoever has the link takes over the account of {name}, with all its chats. An earlier link ends.', { name })
  const link = await ask(question, [t('Create link')]) && await attempt(roost.team.createResetLink(id), 'resetLink')
  if (!link) return
  const advice = joined ? t('Give this link only to {name}. It works once, for a day.', { name })
    : t('Give this link only to {name}. It works once, for 14 days.', { name })
  openDialog(joined ? t('Reset password') : t('Not joined yet'), element('p', {}, advice),
    linkBox(`reset=${link.code}`, false))
}
