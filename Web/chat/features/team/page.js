// The client loads this with the first call, by when the node that served the page may have failed.
import '../../client/team.js'
import { element } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { openPanel, section } from '../../base/ui/dialog.js'
import { teamLinks } from './invites.js'
import { ownerlessGroups } from './ownerless.js'
import { people } from './people.js'
import { placeholders } from './placeholders.js'
import { reports } from './reports.js'
import { access, defaultGroups, nameAndLogo } from './settings.js'

export const styles = 'features/team/team.css'

/** Everything that an admin does for the team. Each part asks the server when it is unfolded. */
export function show() {
  const ownerless = ownerlessGroups()
  openPanel(null, t('Team'), reports(), placeholders(),
    part(t('Invite people'), teamLinks), part(t('People'), () => people(ownerless.reload)), ownerless,
    part(t('Default groups'), defaultGroups),
    part(t('Name and logo'), nameAndLogo), part(t('Sign-up and security'), access)).classList.add('team')
}

/** @param {string} title @param {() => Promise<HTMLElement>} load */
const part = (title, load) => section(title, () =>
  load().catch(error => element('p', { className: 'error', role: 'alert' }, explain(error, 'team'))))
