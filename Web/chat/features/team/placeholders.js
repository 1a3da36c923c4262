import { element, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE } from '../../base/storage.js'
import { handleOf } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { copyText } from '../../base/ui/clipboard.js'
import { openDialog, section, wideButton } from '../../base/ui/dialog.js'
import { personRow } from '../../conversation/people/people.js'
import { everybody, resetLink } from './people.js'

/** @typedef {import('/client.js').TeamPerson} Person */

/** The list shows so many. The others are found under "People". */
const MAX_ROWS = 200

/** The part of the Team page with the people whom an import has brought. It is hidden once all have joined. */
export function placeholders() {
  const part = section(t('Not joined yet'), async () => contentFor(await attempt(awaited(), 'team') ?? []))
  part.hidden = true
  awaited().then(people => { part.hidden = !people.length }, () => {})
  return part
}

export async function awaited() {
  return (await everybody()).filter(({ joined, mayReset, disabled }) => !joined && mayReset && !disabled)
}

/** @param {Person[]} people */
export const contentFor = people => element('div', { className: 'team-people' },
  element('small', {}, t('Each of them needs their own link to find their chats.')),
  wideButton('link', t('Create links for all'), () => linksForAll(people)),
  element('ul', { ariaLabel: t('Not joined yet') }, ...people.slice(0, MAX_ROWS).map(rowOf)))

/** @param {Person} person whose row needs no mark, because the heading says it */
function rowOf(person) {
  const { id, username, name, avatar } = person
  return personRow({ id, username, name, avatar }, handleOf(person),
    element('button', { type: 'button', onclick: () => resetLink(person) }, t('Create link')))
}

/**
 * Makes the links one after the other, until the dialog is closed. Each line begins with its link, so that a
 * spreadsheet takes no name for a formula.
 * @param {Person[]} people
 */
async function linksForAll(people) {
  const question = t('Whoever has a link takes over that account, with all its chats. Earlier links end.')
  if (!await ask(question, [t('Create links for all')])) return
  const lines = element('textarea', { readOnly: true, dir: 'ltr', ariaLabel: t('Links') })
  const progress = element('p', { role: 'status' })
  const failures = element('div', { className: 'error', role: 'alert' })
  const dialog = openDialog(t('Not joined yet'),
    element('p', {}, t('Give each person only their own link. It works once, for 14 days.')),
    lines, progress, failures, wideButton('copy', t('Copy all'), () => copyText(lines.value)))
  dialog.classList.add('team')
  dialog.closedBy = 'closerequest'
  let number = 0
  for (const { id, name, username } of people) {
    if (!dialog.open) return
    try {
      const { code } = await roost.team.createResetLink(id)
      lines.value += `${HERE}#reset=${code} ${name.replace(/\s+/g, ' ')} (${username})\n`
      write(progress, t('Links made: {number} of {total}', { number: ++number, total: people.length }))
    } catch (error) {
      failures.append(element('p', {}, element('bdi', {}, name), ': ', explain(error, 'resetLink')))
    }
  }
}
