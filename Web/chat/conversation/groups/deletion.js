import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { fold } from '../../base/text/names.js'
import { field } from '../../base/ui/dialog.js'
import { step } from '../../base/ui/step.js'
import { unsentWarning } from '../unsent-warning.js'

/** @param {string} name @returns {string} the name without the differences that a reader cannot see */
const typable = name => fold(name).replace(/[\s\p{Cf}\p{Variation_Selector}]/gu, '')

/**
 * The form with which the owner deletes a group, after typing its name.
 * @param {import('/client.js').Chat} chat
 */
export function deletion(chat) {
  const { title } = chat.conversation
  const form = step([
    element('p', {}, t('All its messages and files are deleted, for everyone. Nobody can bring them back.')),
    unsentWarning(chat.conversation),
    field(t('Type “{chat}” to confirm', { chat: title }), { name: 'title', required: true, autocomplete: 'off' }),
  ], t('Delete group'), values => {
    if (typable(values.title) !== typable(title)) throw new Error(t('That is not the name of this group.'))
    return chat.deleteGroup()
  }, 'team')
  form.classList.add('final')
  // The name is only a confirmation.
  form.toggleAttribute('data-unguarded')
  return form
}
