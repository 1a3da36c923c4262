import { ask } from '../ask.js'
import { show } from '../dialogs/show.js'
import { element, layer } from '../dom.js'
import { attempt } from '../errors.js'
import { t } from '../language.js'
import { openMenu } from '../menu.js'
import { note } from '../notes.js'
import { sameEmoji } from '../text/parse.js'
import { closeWith } from './close-with.js'

const FAVOURITES = ['👍', '❤️', '😂', '😮', '😢', '🙏']

/** All that one may do to a message: reactions first, the rest by how often it is wanted. */
export function messageMenu(chat, message, place, actions) {
  const menu = openMenu(t('Message'), entries(chat, message, place, actions), place)
  if (!message.deleted) closeWith(chat, message, menu)
}

function entries(chat, message, place, { reply, edit }) {
  const copy = message.text && ['copy', t('Copy text'), () => copyText(message.text)]
  if (message.state === 'failed') {
    return [
      message.error.code !== 'too_large' && ['send', t('Send again'), () => attempt(chat.retry(message))],
      message.text && chat.conversation.canSend && ['edit', t('Edit'), edit],
      copy,
      ['delete', t('Discard'), () => chat.discard(message)],
    ]
  }
  if (message.progress !== null) return [copy, ['close', t('Cancel upload'), () => chat.discard(message)]]
  const { role, type } = chat.conversation
  const leads = type !== 'direct' && (role === 'owner' || role === 'admin')
  const there = message.seq !== null && !message.deleted
  return [
    there && reactions(chat, message, place),
    there && chat.conversation.canSend && ['reply', t('Reply'), reply],
    copy,
    there && message.mine && message.type === 'text' && chat.conversation.canSend && ['edit', t('Edit'), edit],
    there && ['pin', message.pinned ? t('Unpin') : t('Pin'), () => attempt(chat.pin(message, !message.pinned))],
    there && message.reactions.length > 0 && ['smile', t('Reactions'), () => show('reactions', chat, message)],
    there && message.mine && type !== 'self' && ['read', t('Read by'), () => show('receipts', chat, message)],
    there && !message.mine && ['report', t('Report'), () => show('report', message)],
    role && message.seq !== null &&
      ['delete', t('Delete'), () => remove(chat, message, there && (message.mine || leads))],
  ]
}

function reactions(chat, message, place) {
  const isMine = emoji => message.reactions.some(reaction => reaction.mine && sameEmoji(reaction.emoji, emoji))
  const buttons = FAVOURITES.map(emoji => element('button', {
    type: 'button', role: 'menuitemcheckbox', ariaChecked: isMine(emoji), ariaLabel: t('React with {emoji}', { emoji }),
    onclick: () => attempt(chat.react(message, emoji)),
  }, emoji))
  const more = element('button', {
    type: 'button', role: 'menuitem', ariaLabel: t('More emoji'),
    onclick: () => show('emoji-picker', place, emoji => attempt(chat.react(message, emoji, true))),
  }, '+')
  return element('div', { role: 'group', className: 'emoji-row' }, ...buttons, more)
}

async function remove(chat, message, mayDeleteForAll) {
  const choices = { ...(mayDeleteForAll && { [t('Delete for everyone')]: 'all' }), [t('Delete for me')]: 'me' }
  const answer = await ask(t('Delete this message?'), Object.keys(choices))
  if (answer) await attempt(chat.delete(message, { for: choices[answer] }))
}

/**
 * Copies a text, and says whether that has worked.
 * @param {string} text
 */
async function copyText(text) {
  const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false) || copyAsSelection(text)
  note(isCopied ? t('Copied') : t('This browser does not let the page copy. Select the text and copy it yourself.'))
}

/**
 * The only way on a page without TLS.
 * @param {string} text
 */
function copyAsSelection(text) {
  const focused = layer().getRootNode().activeElement
  const field = element('textarea', { value: text, readOnly: true, className: 'unseen' })
  layer().append(field)
  field.select()
  const isCopied = document.execCommand('copy')
  field.remove()
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true })
  return isCopied
}
