import { ask } from '../ask.js'
import { byName, openDialog, searchField } from '../dialogs/dialog.js'
import { arrange, element, icon, write } from '../dom.js'
import { attempt } from '../errors.js'
import { linkBox } from '../groups/link-box.js'
import { t } from '../language.js'
import { openMenu, placeOf } from '../menu.js'
import { note } from '../notes.js'
import { personRow, writeName } from '../people.js'
import { roost } from '../roost.js'
import { searchable } from '../text/names.js'
import { handleOf } from '../text/summary.js'

/** @typedef {import('/client.js').TeamPerson} Person */

const ROWS_AT_ONCE = 50

/** The team's accounts, each with a menu of what an admin can do. The search also finds the words of the marks. */
export async function people() {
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

  function draw() {
    const wanted = searchable(search.value.trim())
    const found = all.filter(person => searchable(wordsOf(person)).includes(wanted))
    arrange(list, found.slice(0, limit), (/** @type {Person} */ person) => rowOf(person, draw), drawRow)
    more.hidden = found.length <= limit
    write(remark, found.length ? '' : t('Nothing found.'))
  }
}

/** Admins come first, then members, guests and the disabled. The order stays while the list is open. */
async function everybody() {
  let page = await roost.team.people({ limit: 1000 })
  const all = page.items
  while (page.cursor) {
    page = await roost.team.people({ cursor: page.cursor, limit: 1000 })
    all.push(...page.items)
  }
  const rank = (/** @type {Person} */ { role, guest, disabled }) => disabled ? 3 : guest ? 2 : Number(role !== 'admin')
  return all.sort((one, other) => rank(one) - rank(other) || byName(one, other))
}

/** @param {Person} person */
const detailOf = person => [handleOf(person), person.role === 'admin' && t('Admin'), person.totp && t('Second factor')]
  .filter(Boolean).join(' · ')

/** @param {Person} person */
const wordsOf = person =>
  [person.name, detailOf(person), person.guest ? t('Guest') : '', person.disabled ? t('Disabled') : ''].join(' ')

/** @param {Person} person @param {() => void} redraw */
const rowOf = (person, redraw) => personRow(person, '', element('button', {
  type: 'button', className: 'icon', ariaHasPopup: 'menu',
  onclick: (/** @type {Event} */ event) => openMenu(person.name, entriesFor(person, redraw), placeOf(event)),
}, icon('more', t('Manage {name}', { name: person.name }))))

/** @param {any} row @param {Person} person */
function drawRow({ children: [avatar, { children: [name, detail] }] }, person) {
  avatar.show({ ...person })
  writeName(name, person.name, person)
  write(detail, detailOf(person))
}

/** @param {Person} person who is changed in place @param {() => void} redraw */
function entriesFor(person, redraw) {
  const { guest, disabled, bot, mayReset } = person
  const [name, isAdmin] = [`${person.name} (${handleOf(person)})`, person.role === 'admin']
  /** @param {string} symbol @param {string} label @param {Partial<Person>} change @param {string} [question] */
  const entry = (symbol, label, change, question) => [symbol, label, async () => {
    if (question && !await ask(question, [label])) return
    const changed = await attempt(roost.team.updatePerson(person.id, change), 'team')
    if (!changed) return
    Object.assign(person, changed)
    redraw()
    note(t('Saved'))
  }]
  return [
    mayReset && !disabled && ['link', t('Reset password'), () => resetLink(person.id, name)],
    !isAdmin && !guest && !disabled && !bot && entry('person', t('Make admin'), { role: 'admin' },
      t('{name} will be able to manage the team and all its accounts.', { name })),
    isAdmin && entry('person', t('Dismiss as admin'), { role: 'user' },
      t('{name} will be signed out, and will no longer manage the team.', { name })),
    !isAdmin && !guest && entry('group', t('Make guest'), { guest: true },
      t('{name} will keep only their present chats, and lose their roles and invite links.', { name }) + ' ' +
      t('A group that has only guests left will have no owner.')),
    guest && entry('group', t('Make member'), { guest: false },
      t('{name} will find all people and open groups.', { name })),
    disabled ? entry('sent', t('Enable account'), { disabled: false })
      : entry('block', t('Disable account'), { disabled: true },
        t('{name} will be signed out, and cannot sign in until you enable the account.', { name })),
  ]
}

/** @param {string} id @param {string} name */
async function resetLink(id, name) {
  const question =
    t('Whoever has the link can choose a new password for {name}, who is told that you made it.', { name })
  const link = await ask(question, [t('Create link')]) && await attempt(roost.team.createResetLink(id), 'team')
  if (!link) return
  openDialog(t('Reset password'),
    element('p', {}, t('Give this link only to {name}. It works once, for a day.', { name })),
    linkBox(`reset=${link.code}`, false))
}
