import { element } from '../../../base/dom.js'
import { t } from '../../../base/language.js'
import { roost } from '../../../base/roost.js'
import { summary } from '../../../base/text/summary.js'
import { ask } from '../../../base/ui/ask.js'
import { note } from '../../../base/ui/notes.js'
import { newId } from '../../../client/base/ids.js'
import { MAX_FILES, mentionsFor, prepareFiles, withEmoji } from '../../../conversation/composer/outgoing.js'
import { draftOf, dropDraft, keepDraft, loadDrafts } from '../../../conversation/drafts.js'
import { UnstartedChat } from '../../../conversation/unstarted-chat.js'
import { fingerprintOf, isRevision } from './attempt.js'
import { askForTime } from './time-dialog.js'

/**
 * @typedef {import('/client.js').Chat & { rootSeq?: number }} Chat
 * @typedef {import('../../../conversation/composer/outgoing.js').Draft} Draft
 */

/**
 * Asks when to send a draft, which stays in the composer until a node has it.
 * @param {Chat | UnstartedChat} shown @param {Draft} draft
 * @param {import('../../../conversation/composer/message-composer.js').MessageComposer} composer
 */
export function show(shown, draft, composer) {
  if (draft.files.length > MAX_FILES) return note(t('You can send {count} files at once.', { count: MAX_FILES }))
  askForTime(t('Send later'), async at => {
    const files = await prepareFiles(draft)
    if (!files) return false
    const chat = shown instanceof UnstartedChat ? await shown.start() : shown
    try {
      const id = await messageId(chat, draft)
      if (!id) return false
      await schedule(chat, draft, { id, files, at })
    } finally {
      if (chat !== shown) chat.close()
    }
    // The user may have closed the dialog during an upload, and written something else.
    for (const { id } of [shown, chat]) if (fingerprintOf(draftOf(id)) === fingerprintOf(draft)) dropDraft(id)
    keepDraft(chat.id, { scheduling: null })
    composer.restore()
    return true
  }).addEventListener('close', () => composer.focus())
}

/**
 * @param {Chat} chat @param {Draft} draft
 * @param {{ id: string, files: import('/client.js').Draft['files'], at: number }} options
 */
async function schedule(chat, draft, { id, files, at }) {
  const { replyTo, preview, alsoInMain } = draft
  const text = await withEmoji(draft.text)
  const mentions = await mentionsFor(chat, text, replyTo)
  await roost.schedule(chat.conversation.id, text, {
    at, id, files, preview, alsoInMain, thread: chat.rootSeq, mentions, original: draft.asFiles,
    replyTo: /** @type {import('/client.js').Message | null} */ (replyTo) ?? undefined,
  }).catch(error => {
    if (error.code !== 'already_sent') throw error
    // Now that the user knows, another attempt is meant as another message.
    keepDraft(chat.id, { scheduling: null })
    throw new Error(t('Your earlier attempt has already been sent. Scheduling this sends another message.'))
  })
}

/**
 * A request that failed may have reached a node. So the draft keeps its id, also after a change or a reload, and a
 * retry replaces the first attempt. If the draft has become another message, the user decides.
 * @param {Chat} chat @param {Draft} draft @returns {Promise<string | null>} It is null if the user has cancelled.
 */
async function messageId(chat, draft) {
  await loadDrafts()
  const fingerprint = fingerprintOf(draft)
  const { scheduling } = draftOf(chat.id)
  let id = scheduling?.id ?? newId()
  if (scheduling && !isRevision(scheduling.fingerprint, fingerprint)) {
    const earlier = (await roost.scheduled()).find(item => item.id === id)
    const answer = earlier && await ask(t('An earlier version of this draft is already scheduled.'),
      [t('Replace it'), t('Keep both')], element('blockquote', { className: 'clip', dir: 'auto' }, summary(earlier)))
    if (answer === null) return null
    if (answer !== t('Replace it')) id = newId()
  }
  keepDraft(chat.id, { scheduling: { id, fingerprint } })
  // A read waits for the write before it, so the id is stored before a node can have it.
  await loadDrafts()
  return id
}

/**
 * Deletes what an unconfirmed attempt has scheduled, because the user has sent that draft at once instead.
 * @param {string} conversationId @param {Draft & { scheduling: { id: string, fingerprint: string } }} draft
 */
export function withdraw(conversationId, draft) {
  if (!isRevision(draft.scheduling.fingerprint, fingerprintOf(draft))) return
  const stop = roost.on('status', unschedule)
  unschedule()

  function unschedule() {
    if (roost.status !== 'online') return
    roost.unschedule({ conversationId, id: draft.scheduling.id }).then(stop, error => error.retryable || stop())
  }
}
