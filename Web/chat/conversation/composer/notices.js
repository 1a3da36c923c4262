import { write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { leads, lifetime, slowMode } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { ask } from '../../base/ui/ask.js'
import { copyText } from '../../base/ui/clipboard.js'
import { draftOf, dropDraft } from '../drafts.js'
import { manages } from '../rights.js'

/** @typedef {import('/client.js').Conversation} Conversation */

/**
 * Says around the field which rules apply to writing in a conversation, or why the user cannot write there.
 * @param {Record<string, any>} parts of the composer @param {import('/client.js').Chat} chat
 */
export function drawNotices(parts, chat) {
  const { conversation, isBrowsed } = chat
  const { id, canSend, blocked, closed, peer, ttl, slowSeconds, visibility } = conversation
  parts.closed.hidden = canSend
  parts.unblock.hidden = !blocked
  parts.unblock.onclick = () => peer && attempt(roost.unblock(peer.id))
  parts.join.hidden = !isBrowsed || visibility !== 'open' || Boolean(closed)
  parts.join.onclick = () => attempt(roost.join(id, { history: 0 }).then(joined => joined.close()), 'join')
  parts.reopen.hidden = !closed || !manages(conversation)
  parts.reopen.onclick = () => attempt(chat.setRules({ closed: false }))
  if (!canSend) write(parts.why, isBrowsed ? whyNotJoined(conversation) : whyClosed(conversation))
  parts.lifetime.parentElement.hidden = !ttl
  write(parts.lifetime, ttl ? lifetime(ttl) : '')
  parts.slow.parentElement.hidden = !slowSeconds || !canSend || leads(conversation)
  write(parts.slow, slowSeconds ? slowMode(slowSeconds) : '')
}

/**
 * Shows a draft that cannot be sent any more, so that the user can read, copy or discard it.
 * @param {Record<string, any>} parts of the composer @param {import('/client.js').Chat} chat
 * @param {() => void} onDiscarded
 */
export function drawUnsendable(parts, { id, conversation }, onDiscarded) {
  const { text, files } = draftOf(id)
  const lines = conversation.canSend ? [] : [text.trim(), ...files.map((/** @type {File} */ { name }) => `📎 ${name}`)]
  write(parts.draft, lines.filter(Boolean).join('\n'))
  parts.unsendable.hidden = !parts.draft.textContent
  parts.copyDraft.hidden = !text.trim()
  parts.copyDraft.onclick = () => copyText(text)
  parts.discardDraft.onclick = async () => {
    if (!await ask(t('Discard what you have typed?'), [t('Discard')])) return
    dropDraft(id)
    onDiscarded()
  }
}

/** @param {Conversation} conversation an open group that the user has not joined, or one that was open */
function whyNotJoined({ closed, visibility, history }) {
  if (visibility !== 'open') return t('This is not there, or you may not see it.')
  if (closed) return t('This group is closed.')
  return history === 'all' ? t('You have not joined this group.') : t('Only members can read this group.')
}

/** @param {Conversation} conversation */
function whyClosed({ blocked, closed, peer, role, type, silencedUntil }) {
  if (peer?.deleted) return t('This account has been deleted.')
  if (peer?.removed) return t('This person has left the team.')
  if (peer?.disabled) return t('This account is disabled.')
  if (blocked && peer) return t('You have blocked {name}.', { name: peer.name })
  if (!role) return t('You are not a member of this chat any more.')
  if (closed) return t('This group is closed.')
  if (silencedUntil === Infinity) return t('An admin has silenced you. You can still read.')
  if (silencedUntil) {
    return t('An admin has silenced you until {time}. You can still read.', { time: when(silencedUntil, roost.now()) })
  }
  return type === 'channel' ? t('Only admins write here.') : t('You can read this chat, but not write in it.')
}
