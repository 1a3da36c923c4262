import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { sameEmoji } from '../../base/text/parse.js'
import { names } from '../../base/text/summary.js'
import { recentReactions } from '../message/reacting.js'
import { mayRespond } from '../rights.js'

/** @typedef {import('/client.js').Message} Message */

export const styles = 'conversation/styles/hover.css'

const MAX_NAMES = 10

/** It moves to the message below the mouse. Without a mouse, the message's menu has the same. */
const quick = element('div', { className: 'quick' })
/** @type {WeakMap<Message, Promise<import('/client.js').Reactor[]>>} */
const reactors = new WeakMap()

/**
 * Offers the recent reactions beside a message, and tells who has given one of its reactions.
 * @param {HTMLButtonElement} target @param {import('/client.js').Chat | null} chat
 */
export async function hover(target, chat) {
  const item = target.closest('roost-message')
  if (!item || !chat) return
  const { message } = item
  if (!message.seq || message.deleted || !mayRespond(chat.conversation)) quick.remove()
  else if (!item.contains(quick) || quick.textContent !== recentReactions().join('')) {
    quick.replaceChildren(...recentReactions().map(emoji => element('button', {
      type: 'button', className: 'icon', tabIndex: -1, value: emoji, ariaLabel: t('React with {emoji}', { emoji }),
    }, emoji)))
    item.querySelector('.tools')?.append(quick)
  }
  if (!target.matches('.reactions button')) return
  if (!reactors.has(message)) reactors.set(message, chat.reactions(message))
  const all = await reactors.get(message)?.catch(() => void reactors.delete(message)) ?? []
  const people = all.filter(({ emoji }) => emoji.some(each => sameEmoji(each, target.value))).map(({ user }) => user)
  if (people.length) target.dataset.who = names(people, MAX_NAMES)
}
