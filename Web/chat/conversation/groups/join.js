import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { form, openDialog } from '../../base/ui/dialog.js'
import { invitationTo } from './invitation.js'

/**
 * Offers to join an open group that a link or a search has led to.
 * @param {import('../../base/route.js').Route} route @param {import('/client.js').Listing} group
 * @param {string} place where to go afterwards
 */
export function show(route, group, place = group.id) {
  openDialog(t('Open group'), form({}, [invitationTo(group, '')], t('Join'), async () => {
    const chat = await attempt(roost.join(group.id), 'join')
    if (!chat) return
    route.go(place)
    chat.close()
  }))
}
