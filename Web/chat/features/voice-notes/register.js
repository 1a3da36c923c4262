import { iconButton } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { preloads, show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { addToDraft } from '../../conversation/drafts.js'
import { composerExtensions } from '../../conversation/slots.js'

composerExtensions.push(composer => {
  const button = iconButton('record', 'microphone', t('Record a voice message'), { onclick: () => record(composer) })
  composer.sendButton.before(button)
  return {
    clear: () => composer.querySelector('roost-recorder')?.remove(),
    input() { button.hidden = !composer.sendButton.hidden },
  }
})

/**
 * A recording becomes part of the draft first, and so is kept whatever ends it.
 * @param {import('../../conversation/slots.js').MessageComposer} composer
 */
function record(composer) {
  const { chat } = composer
  const userId = roost.me?.id
  /** @type {import('./recorder.js').Keep} */
  const keep = (recording, isToBeSent) => {
    if (roost.me?.id !== userId) return
    addToDraft(chat.id, { text: '', replyTo: null, files: [recording], asFiles: false })
    composer.restore()
    if (isToBeSent && chat === composer.chat) composer.send()
  }
  show('features/voice-notes/recorder.js', composer, keep)
}

preloads.push('features/voice-notes/recorder.js')
