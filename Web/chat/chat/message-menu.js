import { ask } from '../ask.js'
import { show } from '../dialogs/show.js'
import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { openMenu } from '../menu.js'
import { note } from '../notes.js'

const FAVOURITES = ['👍', '❤️', '😂', '😮', '😢', '🙏']

/** All that one may do to a message: reactions first, the rest by how often it is wanted. */
export function messageMenu(chat, message, place, { reply, edit }) {
  if (message.state === 'failed') {
    return openMenu('Message', [
      ['Send again', () => attempt(chat.retry(message))],
      ['Discard', () => chat.discard(message)],
    ], place)
  }
  if (message.progress !== null) return openMenu('Message', [['Cancel upload', () => chat.discard(message)]], place)
  const { role, type } = chat.conversation
  const leads = type !== 'direct' && (role === 'owner' || role === 'admin')
  const there = message.seq !== null && !message.deleted
  openMenu('Message', [
    there && reactions(chat, message, place),
    there && chat.conversation.canSend && ['Reply', reply],
    message.text && ['Copy text', () => copyText(message.text)],
    there && message.mine && message.type === 'text' && ['Edit', edit],
    there && [message.pinned ? 'Unpin' : 'Pin', () => attempt(chat.pin(message, !message.pinned))],
    there && message.mine && type !== 'self' && ['Who has read it', () => show('receipts', chat, message)],
    there && !message.mine && ['Report', () => show('report', message)],
    role && message.seq !== null && ['Delete', () => remove(chat, message, there && (message.mine || leads))],
  ], place)
}

function reactions(chat, message, place) {
  const mine = new Set(message.reactions.filter(({ mine }) => mine).map(({ emoji }) => emoji))
  const buttons = FAVOURITES.map(emoji => element('button', {
    type: 'button', role: 'menuitemcheckbox', ariaChecked: mine.has(emoji), ariaLabel: `React with ${emoji}`,
    onclick: () => attempt(chat.react(message, emoji)),
  }, emoji))
  const more = element('button', {
    type: 'button', role: 'menuitem', ariaLabel: 'More emoji',
    onclick: () => show('emoji-picker', place, emoji => attempt(chat.react(message, emoji, true))),
  }, '+')
  return element('div', { role: 'group', className: 'emoji-row' }, ...buttons, more)
}

async function remove(chat, message, mayDeleteForAll) {
  const choices = { ...(mayDeleteForAll && { 'Delete for everyone': 'all' }), 'Delete for me': 'me' }
  const answer = await ask('Delete this message?', Object.keys(choices))
  if (answer) await attempt(chat.delete(message, { for: choices[answer] }))
}

async function copyText(text) {
  await navigator.clipboard.writeText(text)
  note('Copied')
}
