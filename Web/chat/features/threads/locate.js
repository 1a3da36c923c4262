import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { note } from '../../base/ui/notes.js'

/**
 * Looks for a message that a list lacks. If it is a reply in another thread than the list's own, that opens.
 * @param {import('../../conversation/list/message-list.js').MessageList} list @param {number} seq
 */
export async function show(list, seq) {
  /** @type {import('/client.js').Chat & { rootSeq?: number }} */
  const chat = list.chat
  const thread = chat && await chat.thread(seq, { history: 1 }).catch(error => {
    const isEarlier = error.code === 'unknown_message' && seq < joinedAt(chat)
    note(isEarlier ? t('That message was sent before you joined.') : explain(error))
  })
  if (!thread) return
  // From a thread, a message of the chat itself opens as a root.
  const isElsewhere = chat.rootSeq ? thread.seq !== chat.rootSeq : thread.seq !== seq || thread.replies
  thread.close()
  if (chat !== list.chat) return
  if (isElsewhere) routeOf(list).go(`${thread.id}/${thread.seq}/${thread.seq === seq ? 0 : seq}`)
  else note(t('That message is not there any more.'))
}

/**
 * The seq at which the user was added, if the chat's history begins there. Otherwise 0.
 * @param {import('/client.js').Chat} chat
 */
function joinedAt({ hasOlder, timeline: [first] }) {
  if (hasOlder || !first || !('added' in first)) return 0
  return first.added.some(({ id }) => id === roost.me?.id) ? first.seq : 0
}
