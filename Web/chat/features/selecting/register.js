import { t } from '../../base/language.js'
import { preloads, show } from '../../base/on-demand.js'
import { messageMenu, messagePickers } from '../../conversation/slots.js'

/** @param {import('/client.js').Message} message @param {import('../../conversation/slots.js').MessageList} list */
const select = (message, list) => show('features/selecting/selection.js', list, list.items, [message])

messagePickers.push(select)

messageMenu.afterCopy.push((message, _chat, list) => [
  !message.deleted && ['sent', t('Select'), () => select(message, list)],
])

preloads.push('features/selecting/selection.js')
