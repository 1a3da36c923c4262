import { attempt } from '../base/errors.js'
import { t } from '../base/language.js'
import { show } from '../base/on-demand.js'
import { roost } from '../base/roost.js'
import { routeOf, threadOf } from '../base/route.js'
import { ask } from '../base/ui/ask.js'
import { openMenu } from '../base/ui/menu.js'
import { conversationWith, hasLevel } from './rights.js'
import { dismissMentions, hasUnread, markRead, markUnread } from './unread-marks.js'
import { unsentWarning } from './unsent-warning.js'

const HOUR = 3_600_000

/** What one sets for oneself in a conversation, from the list as from the open chat. */
export function conversationMenu(conversation, place, more = []) {
  const { id, muted, pinned, archived, role, lastMessage } = conversation
  const list = roost.conversations()
  const hasList = !routeOf().isFixed
  const isUnread = hasUnread(conversation)
  // The user has no settings in an open group that they have not joined.
  if (!list.get(id)) return openMenu(conversation.title, more, place)
  openMenu(conversation.title, [
    ...more,
    lastMessage?.thread && ['thread', t('Show the last reply'), () => routeOf().go(threadOf(lastMessage))],
    isUnread && ['sent', t('Mark as read'), () => markRead(conversation)],
    !isUnread && hasList && role && lastMessage?.seq &&
      ['unread', t('Mark as unread'), () => markUnread(id, lastMessage.seq)],
    hasList && ['pin', pinned ? t('Unpin') : t('Pin to the top'), () => attempt(list.pin(id, !pinned))],
    !muted && hasLevel(conversation) &&
      ['bell', t('Notifications'), () => show('conversation/dialogs/notification-level.js', conversation)],
    !muted && ['sending', t('Mute for 8 hours'), () => attempt(list.mute(id, roost.now() + 8 * HOUR))],
    [muted ? 'bell' : 'muted', muted ? t('Unmute') : t('Mute'), () => attempt(list.mute(id, !muted))],
    hasList && ['archive', archived ? t('Unarchive') : t('Archive'), () => attempt(list.archive(id, !archived))],
    ['delete', t('Clear history'), () => clear(list, id)],
    conversation.peer && !conversation.blocked && ['block', t('Block'), () => block(conversation.peer)],
    conversation.blocked && ['person', t('Unblock'), () => attempt(roost.unblock(conversation.peer.id))],
  ], place)
}

async function clear(list, id) {
  const answer = await ask(t('Remove all messages of this chat, for you alone?'), [t('Clear history')])
  if (answer) await attempt(list.clear(id).then(() => dismissMentions(id)))
}

export async function block(person) {
  const { id, name } = person
  const question = t('Block {name}? Their messages will not reach you any more.', { name })
  const answer = await ask(question, [t('Block')], unsentWarning(conversationWith(person)))
  if (answer) await attempt(roost.block(id))
}
