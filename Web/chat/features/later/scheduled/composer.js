import { t } from '../../../base/language.js'
import { show, withModule } from '../../../base/on-demand.js'

/** @typedef {import('../../../conversation/slots.js').MessageComposer} MessageComposer */

/** @param {MessageComposer} composer */
const maySchedule = composer => !composer.isEditing && !composer.sendButton.disabled

/** @param {MessageComposer} composer */
function sendLater(composer) {
  composer.closeSuggestions()
  if (!maySchedule(composer) || composer.holdBack(() => sendLater(composer))) return
  show('features/later/scheduled/send-later.js', composer.chat, composer.draft, composer)
}

/** @param {MessageComposer} composer @returns {import('../../../conversation/slots.js').MenuEntries} */
export const schedulingEntries = composer => [
  maySchedule(composer) ? ['sending', t('Send later'), () => sendLater(composer)]
    : ['sending', t('Scheduled messages'), () => show('features/later/dialog.js', 'scheduled')],
]

/**
 * Lets a composer send later, and count the scheduled messages of its chat.
 * @param {MessageComposer} composer @returns {import('../../../conversation/slots.js').ComposerExtension}
 */
export function withScheduling(composer) {
  composer.sendButton.addEventListener('contextmenu', event => {
    event.preventDefault()
    sendLater(composer)
  })
  return {
    key(event) {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return
      event.preventDefault()
      sendLater(composer)
    },
    draw({ conversation }) {
      if (!conversation.scheduled && !composer.querySelector('.scheduled')) return
      withModule('features/later/scheduled/line.js', (/** @type {typeof import('./line.js')} */ { draw }) =>
        draw(composer, composer.chat?.conversation))
    },
    send(chat, draft) {
      if (!draft.scheduling) return
      withModule('features/later/scheduled/send-later.js', (/** @type {any} */ { withdraw }) =>
        withdraw(chat.conversation.id, draft))
    },
  }
}
