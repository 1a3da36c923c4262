import { element } from '../base/dom.js'
import { t } from '../base/language.js'
import { show } from '../base/on-demand.js'
import { titleOf } from '../base/text/summary.js'
import { mayAddTo } from './rights.js'

/**
 * Says who or what a chat without messages is, and what to do next.
 * @param {HTMLElement & { drawn?: object }} place @param {import('/client.js').Chat} chat
 */
export function draw(place, chat) {
  const { conversation } = chat
  if (place.drawn === conversation) return
  place.drawn = conversation
  const avatar = element('roost-avatar')
  avatar.show(conversation)
  const addPeople = () => show('conversation/dialogs/details.js', chat, true)
  const invite = () => show('conversation/groups/invite-links.js', chat)
  const actions = element('div', { className: 'actions', hidden: !mayAddTo(conversation) },
    element('button', { type: 'button', onclick: addPeople }, t('Add people')),
    element('button', { type: 'button', onclick: invite }, t('Invite with a link')))
  place.replaceChildren(element('div', { className: 'invitation' }, avatar,
    element('strong', { dir: 'auto' }, titleOf(conversation)),
    element('p', { className: 'description', dir: 'auto' }, conversation.description ?? conversation.peer?.about ?? ''),
    element('small', {}, nextStep(conversation))), actions)
}

/** @param {import('/client.js').Conversation} conversation */
function nextStep({ type, peer, canSend }) {
  if (!canSend) return t('No messages yet')
  if (type === 'self') return t('Keep notes, links and files here. Only you see them.')
  return peer ? t('Say hello to {name}.', { name: peer.name }) : t('Write a message to get things going.')
}
