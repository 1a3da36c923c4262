import { element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { linkTo, routeOf } from '../../base/route.js'
import { sameEmoji } from '../../base/text/parse.js'
import { hasFixedText, isText, kindOf, nameOf, summary } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { copyText } from '../../base/ui/clipboard.js'
import { openMenu } from '../../base/ui/menu.js'
import { closeWith } from '../close-with.js'
import { current, isInMain } from '../gone.js'
import { manages, mayRespond, mayRestrict } from '../rights.js'
import { messageMenu, messageOriginals } from '../slots.js'
import { markUnread } from '../unread-marks.js'
import { FAVOURITES, react } from './reacting.js'
import { traitsOf } from './traits.js'

/** All that one may do to a message: reactions first, the rest by how often it is wanted. */
export function openMessageMenu(list, message, place) {
  const { chat } = list
  const menu = openMenu(labelOf(message), entries(list, message, place), place)
  if (!message.deleted) closeWith(chat, message, menu)
  menu.addEventListener('close', chat.on('change', () => {
    write(menu.firstChild, menu.ariaLabel = labelOf(current(chat, message)))
  }))
  return menu
}

const labelOf = message => `\u2068${nameOf(message.sender)}\u2069: ${summary(message)}`

function entries(list, message, place) {
  const { chat } = list
  const reply = () => list.tell('reply', message)
  const edit = () => list.tell('edit', message)
  const { text } = messageOriginals.map(({ toCopy }) => toCopy(message)).find(Boolean) ?? message
  const { isRecord } = traitsOf(message, chat)
  const copy = text && !isRecord && ['copy', t('Copy text'), () => copyText(text)]
  const voice = message.attachments.find(file => kindOf(file) === 'voice')
  const download = voice &&
    ['download', t('Download'), () => show('conversation/attachments/viewer.js', voice, chat, message)]
  if (message.seq === null) {
    const { canSend } = chat.conversation
    const mayRetry = message.error && message.error.code !== 'too_large'
    return [
      mayRetry && ['send', t('Send again'), () => attempt(chat.retry(message))],
      canSend && ['reply', t('Reply'), reply],
      copy, download,
      canSend && isText(message) && ['edit', t('Edit'), edit],
      message.progress > 0 && ['close', t('Cancel upload'), () => chat.discard(message)],
      ['delete', t('Delete'), () => removeUnsent(chat, message)],
    ]
  }
  const { role, type } = chat.conversation
  const there = !message.deleted
  const isWhole = there && !message.streaming
  const mayDeleteForAll = there && ((role && message.mine) || manages(chat.conversation))
  const added = slot => slot.flatMap(entriesOf => entriesOf(message, chat, list))
  // Of a large group only some members are known: for the others the server decides.
  const sender = chat.members.find(({ id }) => id === message.sender.id) ?? { ...message.sender, role: 'member' }
  return [
    there && mayRespond(chat.conversation) && reactions(chat, message, place),
    there && chat.conversation.canSend && ['reply', t('Reply'), reply],
    ...added(messageMenu.afterReply),
    isWhole && !isRecord && !routeOf().isFixed &&
      ['forward', t('Forward'), () => show('conversation/dialogs/forward.js', chat, message)],
    ...added(messageMenu.afterForward),
    ...added(messageMenu.content),
    copy, download,
    ...added(messageMenu.afterCopy),
    there && ['link', t('Copy link'), () => copyText(linkTo(message))],
    there && role && chat.id === message.conversationId && !routeOf().isFixed &&
      ['unread', t('Mark unread from here'), () => markUnread(message.conversationId, message.seq)],
    isWhole && message.mine && isText(message) && !hasFixedText(message) && chat.conversation.canSend &&
      ['edit', t('Edit'), edit],
    ...added(messageMenu.afterEdit),
    there && message.reactions.length > 0 &&
      ['smile', t('Reactions'), () => show('conversation/dialogs/reactions.js', chat, message)],
    there && message.mine && type !== 'self' && !chat.isBrowsed && isInMain(message) &&
      ['read', t('Read by'), () => show('conversation/dialogs/receipts.js', chat, message)],
    ...added(messageMenu.moderation),
    !message.mine && mayRestrict(chat.conversation, sender) &&
      ['block', t('Silence or ban'), () => show('conversation/groups/restrict.js', chat, sender)],
    (role || mayDeleteForAll) && ['delete', t('Delete'), () => remove(chat, message, mayDeleteForAll)],
  ]
}

function reactions(chat, message, place) {
  const isMine = emoji => message.reactions.some(reaction => reaction.mine && sameEmoji(reaction.emoji, emoji))
  const buttons = FAVOURITES.map(emoji => element('button', {
    type: 'button', role: 'menuitemcheckbox', ariaChecked: isMine(emoji), ariaLabel: t('React with {emoji}', { emoji }),
    onclick: () => react(chat, message, emoji),
  }, emoji))
  const more = element('button', {
    type: 'button', role: 'menuitem', ariaLabel: t('More emoji'),
    onclick: () => show('conversation/dialogs/emoji-picker.js', place, emoji => react(chat, message, emoji, true)),
  }, '+')
  return element('div', { role: 'group', className: 'emoji-row' }, ...buttons, more)
}

async function remove(chat, message, mayDeleteForAll) {
  const choices = {
    ...(mayDeleteForAll && { [t('Delete for everyone')]: 'all' }),
    ...(chat.conversation.role && { [t('Delete for me')]: 'me' }),
  }
  const answer = await ask(t('Delete this message?'), Object.keys(choices))
  if (answer) await attempt(chat.delete(message, { for: choices[answer] }))
}

/** If it is sent while the user decides, it is deleted for everyone. */
async function removeUnsent(chat, message) {
  if (await ask(t('Delete this message?'), [t('Delete')])) await attempt(chat.delete(current(chat, message)))
}
