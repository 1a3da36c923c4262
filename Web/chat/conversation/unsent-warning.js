import { element } from '../base/dom.js'
import { t } from '../base/language.js'
import { roost } from '../base/roost.js'
import { draftKeys } from './drafts.js'

/**
 * Returns a warning for an action after which the user cannot write in a chat, if they have something to send there.
 * @param {import('/client.js').Conversation | undefined} conversation @returns {HTMLElement | ''}
 */
export function unsentWarning(conversation) {
  if (!conversation) return ''
  const { id, lastMessage, scheduled } = roost.conversations().get(conversation.id) ?? conversation
  const hasUnsent = scheduled || lastMessage?.seq === null || draftKeys().some(key => key.startsWith(id))
  if (!hasUnsent) return ''
  return element('p', {}, t('Your drafts and your waiting or scheduled messages here will not be sent.'))
}
