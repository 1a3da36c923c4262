import { attempt } from '../../base/errors.js'
import { direction } from '../../base/language.js'
import { show, withModule } from '../../base/on-demand.js'
import { routeOf } from '../../base/route.js'
import { personBehind } from '../../base/text/mentions.js'
import { arrowKeys } from '../../base/ui/arrow-keys.js'
import { placeOf } from '../../base/ui/menu.js'
import { openMessageMenu } from '../message/message-menu.js'
import { react } from '../message/reacting.js'
import { traitsOf } from '../message/traits.js'
import { messagePickers, messageTools } from '../slots.js'

const cannotHover = matchMedia('(hover: none)')

/** What clicks, touches and keys on the messages of a list mean. */
export function listenTo(items, list) {
  const showQuoted = message => {
    const { seq, message: quoted } = message.replyTo
    const { quoteRoute } = traitsOf(message, list.chat)
    if (quoteRoute) routeOf(list).go(quoteRoute)
    else attempt(list.jumpTo(seq, quoted?.id))
  }
  const showMentioned = (message, text) => {
    const id = personBehind(text, message.mentioned)
    // A mention of everybody leads to the members.
    return id ? show('conversation/dialogs/person.js', id) : show('conversation/dialogs/details.js', list.chat)
  }
  const pick = message => messagePickers.forEach(run => run(message, list))
  const menu = (message, event) => {
    const { classList } = event.target.closest('roost-message')
    openMessageMenu(list, message, placeOf(event)).addEventListener('close', () => classList.remove('with-menu'))
    classList.add('with-menu')
  }

  // On iOS the click of a tap has no pointer type, or that of a mouse.
  let pointerType = 'mouse'
  items.addEventListener('pointerdown', event => { pointerType = event.pointerType })

  items.addEventListener('pointerover', ({ target, pointerType }) => {
    if (pointerType === 'mouse') withModule('conversation/list/hover.js', ({ hover }) => hover(target, list.chat))
  })

  items.addEventListener('click', event => {
    const message = messageOf(event)
    const button = event.target.closest('button')
    const file = button?.closest('roost-file')?.file
    const mention = event.target.closest('mark:not(a *)')
    const tool = messageTools.find(({ name }) => name === button?.dataset.do)
    if (!message || button?.closest('roost-voice')) return
    if ((event.ctrlKey || event.metaKey) && !event.target.closest('a, button, input, label')) pick(message)
    else if (file) show('conversation/attachments/viewer.js', file, list.chat, message)
    else if (mention) showMentioned(message, mention.textContent)
    else if (button?.value) react(list.chat, message, button.value)
    else if (button?.classList.contains('quote')) showQuoted(message)
    else if (tool) tool.run(message, list)
    else if (button?.dataset.do === 'stop') list.chat.stop(message)
    else if (button?.dataset.do === 'reply') list.tell('reply', message)
    else if (button?.dataset.do === 'menu' || isTap(event.target, pointerType)) menu(message, event)
  })

  items.addEventListener('contextmenu', event => {
    const message = messageOf(event)
    // Links and selected text have a menu of their own, the browser's.
    if (!message || event.target.closest('a') || String(getSelection())) return
    event.preventDefault()
    menu(message, event)
  })

  items.addEventListener('keydown', event => {
    const item = event.target.closest('roost-message, roost-event')
    if (['ArrowLeft', 'ArrowRight'].includes(event.key)) return moveInside(item, event)
    if (event.target !== item) return
    if (!item.message) return arrowKeys(event, [...items.children])
    const tool = messageTools.find(({ key }) => key === event.key)
    if (event.key === 'Enter') menu(event.target.message, event)
    else if (event.key === ' ') pick(item.message)
    else if (event.key === 'r' && !event.ctrlKey && !event.metaKey) list.tell('reply', event.target.message)
    else if (tool && !event.ctrlKey && !event.metaKey) buttonOf(item, tool)?.click()
    else return arrowKeys(event, [...items.children])
    event.preventDefault()
  })
}

const buttonOf = (item, tool) => item.querySelector(`[data-do=${tool.name}]:not([hidden])`)

const messageOf = event => event.target.closest('roost-message')?.message

/** Without a mouse there is nothing to hover: a tap on the message opens its menu. */
const isTap = (target, pointerType) =>
  (pointerType !== 'mouse' || (cannotHover.matches && !String(getSelection()))) &&
  target.closest('.bubble') && !target.closest('a, button, input, label, [data-person]')

/** Left and right go through what is to press in a message. */
function moveInside(item, event) {
  const stops = [item, ...item.querySelectorAll('button, input'), ...item.querySelectorAll('[role=button]')]
    .filter(stop => stop.offsetParent)
  const isOnward = (event.key === 'ArrowRight') === (direction() === 'ltr')
  event.preventDefault()
  stops[stops.indexOf(event.target) + (isOnward ? 1 : -1)]?.focus()
}
