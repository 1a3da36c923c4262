import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { preloads, show } from '../../base/on-demand.js'
import { mayRespond } from '../../conversation/rights.js'
import { chatMenu, groupTiles, messageMenu, messageTraits, viewExtensions } from '../../conversation/slots.js'
import { followPins } from './follow.js'

/** @param {import('/client.js').Chat} chat */
const showPinned = chat => show('conversation/dialogs/selection.js', chat, 'pinned')

messageMenu.afterEdit.push((message, chat) => [
  !message.deleted && mayRespond(chat.conversation) &&
    ['pin', message.pinned ? t('Unpin') : t('Pin'), () => attempt(chat.pin(message, !message.pinned))],
])

messageTraits.push(({ pinned }) => pinned ? { remarks: [t('Pinned')] } : undefined)

chatMenu.push(chat => [['pin', t('Pinned messages'), () => showPinned(chat)]])

groupTiles.push(chat => ['pin', t('Pinned'), () => showPinned(chat)])

viewExtensions.push(view => ({ open: chat => followPins(chat, view.list) }))

preloads.push('features/pins/bar.js')
