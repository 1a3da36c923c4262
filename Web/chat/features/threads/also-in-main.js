import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { draftOf, keepDraft } from '../../conversation/drafts.js'

/**
 * Lets the composer of a thread send a reply to the chat too.
 * @param {import('../../conversation/slots.js').MessageComposer} composer
 * @returns {import('../../conversation/slots.js').ComposerExtension}
 */
export function withAlsoInMain(composer) {
  const box = element('input', {
    type: 'checkbox', onchange: () => keepDraft(composer.chat.id, { alsoInMain: box.checked }),
  })
  const label = element('label', { className: 'also', hidden: true }, box, t('Also send to the chat'))
  composer.sendButton.after(label)
  return {
    draw({ id, rootSeq }) {
      label.hidden = !rootSeq || composer.isEditing
      if (rootSeq) box.checked = draftOf(id).alsoInMain
    },
  }
}
