import { arrange, element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { searchable } from '../../base/text/names.js'
import { titleOf } from '../../base/text/summary.js'
import { openDialog, searchField } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { addToDraft, draftOf, loadDrafts } from '../../conversation/drafts.js'
import { personRow } from '../../conversation/people/people.js'
import { sharedDraft } from './shared-draft.js'

/** @typedef {import('/client.js').Conversation} Conversation */
/** @typedef {ReturnType<typeof sharedDraft>} Draft */

/** This is long enough to sign in. Whoever opens the chat later may be somebody else. */
const MAX_AGE_MS = 600_000
const MAX_ROWS = 100
const MAX_FILES = 100

const forgetShared = async () => (await caches.open('roost')).delete('shared')

/**
 * Asks which chat gets what another app has shared. It only fills a draft, because any website can post such a form.
 * @param {Response} shared the form, as `worker.js` has stored it
 */
export async function show(shared) {
  const isFresh = Math.abs(Date.now() - Number(shared.headers.get('shared-at'))) < MAX_AGE_MS
  const draft = isFresh && await shared.formData().then(sharedDraft, () => note(t('That did not work.')))
  if (!draft || (!draft.text && !draft.files.length)) return void await forgetShared()
  await loadDrafts()
  chooseChat(draft).addEventListener('close', forgetShared)
}

/** @param {Draft} draft */
function chooseChat(draft) {
  const chats = roost.conversations()
  const field = searchField(t('Find a chat'), () => chats.hasMore && chats.find(field.value).then(draw, () => {}))
  field.addEventListener('input', draw)
  const list = element('ul')
  const nothing = element('p', { className: 'empty', role: 'status' }, t('Nothing found.'))
  const words = [...draft.files.map(({ name }) => name), draft.text.slice(0, 200)].filter(Boolean).join(' · ')
  draw()
  return openDialog(t('Share in a chat'), element('p', { className: 'clip shared', dir: 'auto' }, words), field,
    element('div', { className: 'found' }, list, nothing))

  function draw() {
    const wanted = searchable(field.value.trim())
    const found = chats.items.filter(chat => chat.canSend && searchable(titleOf(chat)).includes(wanted))
    arrange(list, found.slice(0, MAX_ROWS), (/** @type {Conversation} */ chat) => rowOf(chat, draft), () => {})
    nothing.hidden = found.length > 0
  }
}

/** @param {Conversation} chat @param {Draft} draft */
function rowOf(chat, draft) {
  const { id, avatar } = chat
  const row = personRow({ id, avatar, name: titleOf(chat) }, '', element('button', { type: 'button' }, t('Choose')))
  row.firstChild.show(chat)
  row.addEventListener('click', () => {
    if (draftOf(chat.id).files.length + draft.files.length > MAX_FILES) {
      return note(t('You can send {count} files at once.', { count: MAX_FILES }))
    }
    addToDraft(chat.id, draft)
    // The chat may be open already.
    row.getRootNode().querySelector('roost-composer').restore()
    routeOf(row).go(chat.id)
  })
  return row
}
