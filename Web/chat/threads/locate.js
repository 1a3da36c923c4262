import { attempt } from '../errors.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { isOpen, routeOf } from '../route.js'

/**
 * Looks for a message that a list lacks. If it is a reply in another thread than the list's own, that opens.
 * @param {import('../chat/message-list.js').MessageList} list @param {number} seq
 */
export async function show(list, seq) {
  /** @type {import('/client.js').Chat & { rootSeq?: number }} */
  const chat = list.chat
  const thread = chat && await attempt(chat.thread(seq, { history: 1 }))
  if (!thread) return
  // From a thread, a message of the chat itself opens as a root.
  const isElsewhere = chat.rootSeq ? thread.seq !== chat.rootSeq : thread.seq !== seq || thread.replies
  release(thread)
  if (chat !== list.chat) return
  if (isElsewhere) routeOf(list).go(`${thread.id}/${thread.seq}/${thread.seq === seq ? 0 : seq}`)
  else note(t('That message is not there any more.'))
}

/**
 * Closes a thread, unless an element shows it: the client gives them all the same one.
 * @param {import('/client.js').Thread} thread
 */
export function release(thread) {
  if (!isOpen(thread.id, thread.seq)) thread.close()
}
