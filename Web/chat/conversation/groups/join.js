import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { isAdmin } from '../../base/team.js'
import { form, openDialog } from '../../base/ui/dialog.js'
import { invitationTo } from './invitation.js'

/**
 * Offers to join an open group. One from the directory is opened instead, if the user may read or manage it.
 * @param {import('../../base/route.js').Route} route @param {import('/client.js').Listing} group
 * @param {string} place where to go afterwards
 */
export async function show(route, group, place = group.id) {
  if (group.readable === undefined) {
    const preview = await roost.previewGroup(group.id).catch(() => null)
    if (preview && (preview.readable || isAdmin())) return route.go(place)
  }
  const about = invitationTo(group, '')
  if (group.closed) return void openDialog(t('Open group'), about, element('p', {}, t('This group is closed.')))
  openDialog(t('Open group'), form({}, [about], t('Join'), async () => {
    const chat = await attempt(roost.join(group.id), 'join')
    if (!chat) return
    route.go(place)
    chat.close()
  }))
}
