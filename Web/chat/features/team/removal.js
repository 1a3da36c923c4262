import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { ask } from '../../base/ui/ask.js'
import { option } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'

/**
 * Says what removing somebody from the team will do, and does it if the admin agrees.
 * @param {string} id @param {string} name @returns {Promise<boolean>} whether the removal was begun
 */
export async function removeFromTeam(id, name) {
  const counts = await attempt(roost.team.previewRemoval(id), 'team')
  if (!counts) return false
  const keep = option(t('Keep their webhooks'), {}, t('Whoever has the URL of a webhook can go on posting.'))
  const question = t('{name} will be signed out, leave all groups and lose their agents.', { name }) + ' ' +
    t('Their messages and direct chats stay.')
  const link = counts.signUpLinks
    ? element('p', {}, t('The invite link by which they came stops working, for everybody who has it.')) : ''
  const details = [link, consequences(counts), counts.hooks ? keep : '']
  if (!await ask(question, [t('Remove from the team')], ...details)) return false
  const status = await attempt(roost.team.removePerson(id, { keepHooks: keep.control.checked }), 'team')
  if (!status) return false
  note(status === 'removed' ? t('{name} was removed from the team.', { name })
    : t('{name} is being removed. The server will finish that by itself.', { name }))
  return true
}

/** @param {import('/client.js').RemovalPreview} counts */
function consequences({ groups, owned, hooks, invites, scheduled }) {
  const lines = [
    groups && t('Groups to leave: {count}', { count: groups }),
    owned && t('Groups to hand over: {count}', { count: owned }),
    invites && t('Invite links to revoke: {count}', { count: invites }),
    scheduled && t('Scheduled messages to delete: {count}', { count: scheduled }),
    hooks && t('Webhooks to revoke: {count}', { count: hooks }),
  ].filter(Boolean)
  return element('ul', { hidden: !lines.length }, ...lines.map(line => element('li', {}, line)))
}
