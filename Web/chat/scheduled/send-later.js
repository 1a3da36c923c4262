import { draftOf, dropDraft, keepDraft } from '../chat/drafts.js'
import { MAX_FILES, mentionsFor, prepareFiles, withEmoji } from '../chat/outgoing.js'
import { UnstartedChat, release } from '../chat/unstarted-chat.js'
import { newId } from '../client/ids.js'
import { t } from '../language.js'
import { note } from '../notes.js'
import { roost } from '../roost.js'
import { isOpen } from '../route.js'
import { askForTime } from './time-dialog.js'

/**
 * @typedef {import('/client.js').Chat & { rootSeq?: number }} Chat
 * @typedef {import('../chat/outgoing.js').Draft} Draft
 */

/**
 * Asks when to send a draft, which stays in the composer until a node has it.
 * @param {Chat | UnstartedChat} shown @param {Draft} draft
 * @param {import('../chat/message-composer.js').MessageComposer} composer
 */
export function show(shown, draft, composer) {
  if (draft.files.length > MAX_FILES) return note(t('You can send {count} files at once.', { count: MAX_FILES }))
  askForTime(t('Send later'), async at => {
    const files = await prepareFiles(draft)
    if (!files) return false
    const chat = shown instanceof UnstartedChat ? await shown.start() : shown
    try {
      await schedule(chat, draft, files, at)
    } finally {
      if (chat !== shown && !isOpen(shown.id)) release(chat)
    }
    // The user may have closed the dialog during an upload, and written something else.
    for (const { id } of [shown, chat]) if (fingerprintOf(draftOf(id)) === fingerprintOf(draft)) dropDraft(id)
    keepDraft(chat.id, { scheduling: null })
    composer.restore()
    return true
  }).addEventListener('close', () => composer.focus())
}

/** @param {Chat} chat @param {Draft} draft @param {import('/client.js').Draft['files']} files @param {number} at */
async function schedule(chat, draft, files, at) {
  const { replyTo, preview, alsoInMain } = draft
  const text = await withEmoji(draft.text)
  const mentions = await mentionsFor(chat, text, replyTo)
  await roost.schedule(chat.conversation.id, text, {
    at, id: messageId(chat.id, draft), files, preview, alsoInMain, thread: chat.rootSeq, mentions,
    replyTo: /** @type {import('/client.js').Message | null} */ (replyTo) ?? undefined,
  })
}

/** @param {Draft} draft */
const fingerprintOf = ({ text, files }) => JSON.stringify([text.trim(), ...files.map(({ name, size }) => [name, size])])

/**
 * A request that failed may have reached a node. So the same draft keeps its id, also after a reload, and a retry
 * replaces the first attempt. A different draft must not replace it, and gets a new id.
 * @param {string} key @param {Draft} draft @returns {string}
 */
function messageId(key, draft) {
  const fingerprint = fingerprintOf(draft)
  const { scheduling } = draftOf(key)
  const id = scheduling?.fingerprint === fingerprint ? scheduling.id : newId()
  keepDraft(key, { scheduling: { id, fingerprint } })
  return id
}
