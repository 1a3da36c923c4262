import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { note } from '../../base/ui/notes.js'
import { faceOf } from '../../conversation/groups/invitation.js'
import { mayAddTo } from '../../conversation/rights.js'

/**
 * The groups that the user may put people into: their own, and the largest open ones.
 * @returns {Promise<Map<string, string>>} the names by id, in alphabetical order
 */
export async function groupsToOffer() {
  const { items, incomplete } = await roost.directory()
  if (incomplete) note(t('Some groups cannot be listed right now.'))
  const own = roost.conversations().items
    .filter(group => mayAddTo(group) || (group.role && group.visibility === 'open'))
  const all = [...items.map(faceOf), ...own.map(({ id, title }) => ({ id, name: title }))]
  return new Map(all.sort((one, other) => one.name.localeCompare(other.name, locale)).map(({ id, name }) => [id, name]))
}
