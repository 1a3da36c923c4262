import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { ask } from '../../base/ui/ask.js'
import { hasUnread, markRead } from '../../conversation/unread-marks.js'

/** Marks every chat as read. That cannot be undone, so the user is asked. What arrives meanwhile is marked too. */
export async function show() {
  if (!await ask(t('Mark all chats and threads as read?'), [t('Mark all as read')])) return
  const list = roost.conversations()
  list.items.filter(hasUnread).forEach(markRead)
  while (list.hasMore) {
    const known = new Set(list.items.map(({ id }) => id))
    if (!await attempt(list.loadMore().then(() => true))) return
    list.items.filter(chat => !known.has(chat.id) && hasUnread(chat)).forEach(markRead)
  }
}
