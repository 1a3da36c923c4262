import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { inTab } from '../../base/storage.js'
import { SETTING_UP, currentTeam } from '../../base/team.js'
import { field, openDialog } from '../../base/ui/dialog.js'
import { showStep, step, wayOut } from '../../base/ui/step.js'
import { groupCreator } from '../../conversation/groups/creation.js'
import { linkBox } from '../../conversation/groups/link-box.js'
import { logoPicker } from './logo.js'
import { awaited, contentFor } from './placeholders.js'
import { withDefaultGroup } from './settings.js'

export const styles = 'features/team/team.css'

const WEEK = 7 * 86_400

/** Leads the first admin through a logo, a first group and a link for the colleagues. */
export function show() {
  const [place, route] = [element('div'), routeOf()]
  const dialog = openDialog(t('Set up {team}', { team: currentTeam()?.name ?? '' }), place)
  /** @type {import('/client.js').Chat | undefined} */
  let group
  const create = groupCreator()
  dialog.classList.add('team')
  dialog.closedBy = 'closerequest'
  dialog.addEventListener('close', () => inTab.removeItem(SETTING_UP))
  showStep(place, step([
    heading(1, t('Add a logo'), t('It appears on the sign-in page, in the tab and on invites.')), logoPicker(),
  ], t('Continue'), askForGroup, 'team'))

  async function askForGroup() {
    // An import may have brought a general group.
    if ((await roost.team.settings()).defaultGroups.length) return offerLink()
    const form = step([
      heading(2, t('Create a first group'), t('Every new colleague joins it.')),
      element('small', {}, t('Skip this if you will import from Slack, which brings your groups.')),
      field(t('Name'), { name: 'name', value: t('General'), required: true, pattern: '.*\\S.*', maxLength: 256 }),
    ], t('Create group'), ({ name }) => createGroup(name.trim()), 'team')
    form.append(wayOut(offerLink, t('Skip')))
    showStep(place, form)
    form.querySelector('input')?.focus()
    form.querySelector('input')?.select()
  }

  /** @param {string} name */
  async function createGroup(name) {
    // A second attempt, or a reload, must not make a second group.
    group ??= await create({ name, people: [], visibility: 'open', history: 'all', membersAdd: true })
    inTab.removeItem(SETTING_UP)
    await roost.team.update(await withDefaultGroup(group.id, true))
    await offerLink()
  }

  /** People whom an import has brought need their own links. A common one would give them second accounts. */
  async function offerLink() {
    const people = await awaited().catch(() => [])
    if (!people.length) return offerCommonLink()
    const title = heading(3, t('Invite your colleagues'), '')
    showStep(place, step([title, contentFor(people)], t('Done'), () => route.go(group?.id ?? null), 'team'))
  }

  function offerCommonLink() {
    const title =
      heading(3, t('Invite your colleagues'), t('Anybody with this link can create an account, for a week.'))
    const later = element('small', {}, t('Pass the link on now. It cannot be shown again.'), ' ',
      t('You can create more links under “Manage team”, above your chats.'))
    const finish = () => route.go(group?.id ?? null)
    const form = step([title], t('Create link'), async () => {
      const { code } = await roost.team.invites.create({ expiresIn: WEEK })
      showStep(place, step([title, linkBox(`invite=${code}`, false), later], t('Done'), finish, 'team'))
    }, 'team')
    form.append(wayOut(finish, t('Skip')))
    showStep(place, form)
  }
}

/** @param {number} number @param {string} title @param {string} text */
const heading = (number, title, text) => element('div', { tabIndex: -1 },
  element('small', {}, t('Step {number} of {total}', { number, total: 3 })), element('h3', {}, title),
  element('p', {}, text))
