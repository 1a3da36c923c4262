import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { routeOf, threadOf } from '../../base/route.js'
import { nameOf } from '../../base/text/summary.js'

/**
 * Shows a voice note's player in a bar above the chats, with a way back to its message and a button that stops it.
 * @param {HTMLElement} frame @param {HTMLElement} player @param {import('/client.js').Message} message
 */
export function openBar(frame, player, message) {
  const goBack = () => message.thread ? routeOf(frame).go(threadOf(message))
    : frame.querySelector('roost-view')?.jumpTo(message.conversationId, message.seq)
  const bar = element('section', { className: 'playing-on', ariaLabel: t('Voice message') },
    element('button', { type: 'button', className: 'link clip', dir: 'auto', onclick: goBack }, nameOf(message.sender)),
    player,
    element('button', { type: 'button', className: 'icon', onclick: () => closeBar(bar) }, icon('close', t('Stop'))))
  frame.prepend(bar)
  return bar
}

/**
 * A player that is still in the bar stops, because it leaves the page.
 * @param {HTMLElement | undefined} bar
 */
export function closeBar(bar) {
  const chat = /** @type {{ host?: HTMLElement } | undefined} */ (bar?.getRootNode())?.host
  if (bar?.matches(':focus-within')) chat?.focus()
  bar?.remove()
}
