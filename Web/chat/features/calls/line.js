import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { callWords } from '../../base/text/summary.js'
import { callLength } from './length.js'

export const styles = 'features/calls/calls.css'

/**
 * Draws the message that a call has left, or removes it if the message is deleted.
 * @param {HTMLElement} place @param {import('/client.js').Chat} chat @param {import('/client.js').Message} message
 */
export function draw(place, chat, { call, mine }) {
  if (!call) return place.replaceChildren()
  const callBack = () => show('features/calls/actions.js', chat.conversation.peer, call.video)
  if (!place.firstChild) place.append(lineOf(call, mine, callBack))
  const button = /** @type {HTMLButtonElement} */ (place.querySelector('button'))
  button.hidden = !chat.conversation.canSend
}

/** @param {import('/client.js').CallSummary} call @param {boolean} isMine @param {() => unknown} callBack */
function lineOf(call, isMine, callBack) {
  const { outcome, video, duration } = call
  const detail = outcome === 'answered' ? callLength(duration) : video ? t('Video call') : t('Voice call')
  const label = t('Call back')
  const button = element('button', {
    type: 'button', className: 'icon', tabIndex: -1, ariaLabel: label, title: label, onclick: callBack,
  }, icon(video ? 'video' : 'phone'))
  const isMissed = !isMine && (outcome === 'missed' || outcome === 'busy')
  const words = element('strong', { className: isMissed ? 'danger' : '' }, callWords(call, isMine))
  return element('div', { className: 'call-line' }, element('p', {}, words, ' ', element('small', {}, detail)), button)
}
