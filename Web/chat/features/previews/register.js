import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { load, preloads, withModule } from '../../base/on-demand.js'
import { afterSending, composerExtensions, messageMenu, messageParts } from '../../conversation/slots.js'

/** @param {string} text */
const mayHaveLink = text => /:\/\/|www\./i.test(text)

messageParts.push({ name: 'preview', module: 'features/previews/card.js', isAboveText: true, isNotStored: true })

messageMenu.afterEdit.push((message, chat) => [
  message.mine && message.preview && chat.conversation.canSend &&
    ['close', t('Remove the preview'), () => attempt(chat.edit(message, message.content, { preview: null }))],
])

composerExtensions.push(composer => {
  const place = element('div', { hidden: true })
  place.dataset.part = 'preview'
  composer.querySelector('roost-tray')?.before(place)
  return {
    /** The code for previews is loaded with the first link that is typed. */
    input() {
      if (!('preview' in place) && !mayHaveLink(composer.textarea.value)) return
      withModule('features/previews/draft-preview.js', (/** @type {typeof import('./draft-preview.js')} */ { draw }) =>
        draw(place, !composer.isEditing && composer.chat?.id, composer.textarea))
    },
    draft: () => ({ preview: place.preview }),
  }
})

afterSending.push(async (chat, { text, preview, poll, link }, sent) => {
  if (preview || poll || !mayHaveLink(text)) return
  const [message, { addPreview }] = await Promise.all([sent, load('features/previews/late.js')])
  await addPreview(chat, message, !link?.preview && link?.url)
})

preloads.push('features/previews/late.js', 'features/previews/card.js', 'features/previews/draft-preview.js')
