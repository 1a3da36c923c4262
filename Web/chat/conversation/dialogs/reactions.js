import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { handleOf } from '../../base/text/summary.js'
import { byName, openDialog } from '../../base/ui/dialog.js'
import { closeWith } from '../close-with.js'
import { personRow } from '../people/people.js'

/**
 * Who has reacted to a message, and with what.
 * @param {import('/client.js').Chat} chat @param {import('/client.js').Message} message
 */
export async function show(chat, message) {
  /** @type {import('/client.js').Reactor[] | undefined} */
  const reactors = await attempt(chat.reactions(message))
  if (!reactors) return
  const rows = reactors.sort((one, other) => byName(one.user, other.user)).map(({ user, emoji }) =>
    personRow(user, handleOf(user), element('b', { className: 'chosen-emoji' }, emoji.join(' '))))
  closeWith(chat, message, openDialog(t('Reactions'), element('ul', {}, ...rows)))
}
