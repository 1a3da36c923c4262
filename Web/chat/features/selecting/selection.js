import { element, icon, listen, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { ask } from '../../base/ui/ask.js'
import { copyText } from '../../base/ui/clipboard.js'
import { note } from '../../base/ui/notes.js'
import { allAtOnce, oneByOne, report } from '../../conversation/batch.js'
import { letterOf } from '../../conversation/composer/formatting.js'
import { lookUp } from '../../conversation/gone.js'
import { manages } from '../../conversation/rights.js'
import { contentToCopy } from '../later/marks.js'
import { MAX_PICKS, Picks, canPick } from './picks.js'
import { transcript } from './transcript.js'

/**
 * @typedef {import('/client.js').Message} Message
 * @typedef {import('../../conversation/list/message-list.js').MessageList} MessageList
 * @typedef {import('../../conversation/message/chat-message.js').ChatMessage} ChatMessage
 */

export const styles = 'features/selecting/selecting.css'

/** @type {Selection | undefined} Only one list selects at a time. */
let active

/**
 * Begins to select in the list of a chat or a thread.
 * @param {MessageList} list @param {HTMLElement} items the parent of its messages @param {Message[]} messages
 */
export function show(list, items, messages) {
  // The user may have opened another chat while this module was loading.
  if (list.chat?.conversation.id !== messages[0].conversationId || !messages.some(canPick)) return
  active?.close()
  active = new Selection(list, items, messages)
}

/** While it lasts, clicks and keys on the messages select them, and a bar offers what to do with them. */
class Selection {
  #list
  #items
  /** @type {import('/client.js').Chat} */
  #chat
  #route
  #picks = new Picks()
  #count = element('strong', { role: 'status' })
  #actions = {
    copy: button('copy', t('Copy text'), () => this.#copy()),
    forward: button('forward', t('Forward'), () => this.#forward()),
    delete: button('delete', t('Delete'), () => this.#delete()),
  }
  #bar = element('div', { className: 'selection-bar', role: 'group', ariaLabel: t('Selected messages') },
    button('close', t('Cancel'), () => this.close()), this.#count, ...Object.values(this.#actions))
  /** @type {(() => void)[]} */
  #stops
  /** @type {ChatMessage | undefined} The message that gets the focus back from the bar. */
  #lastItem

  /** @param {MessageList} list @param {HTMLElement} items @param {Message[]} messages */
  constructor(list, items, messages) {
    this.#list = list
    this.#items = items
    this.#chat = list.chat
    this.#route = routeOf(list)
    for (const message of messages) this.#picks.add(message)
    // The list makes and removes elements as it scrolls, and replaces all of them for another chat.
    const observer = new MutationObserver(() => this.#update())
    observer.observe(items, { childList: true })
    this.#stops = [
      () => observer.disconnect(),
      // The list draws a change in the next frame, and the marks follow what it has drawn.
      this.#chat.on('change', () => requestAnimationFrame(() => requestAnimationFrame(() => this.#update()))),
      roost.on('gone', ({ conversationId, from, to }) => {
        if (conversationId !== this.#chat.conversation.id) return
        this.#picks.refresh(({ seq }) => from <= Number(seq) && Number(seq) <= to ? null : undefined)
        this.#update()
      }),
      // A selected message may no longer be among those that the chat has loaded.
      roost.on('edited', ({ conversationId, seq, type, content, text }) => {
        if (conversationId !== this.#chat.conversation.id) return
        this.#picks.refresh(message => message.seq === seq ? { ...message, type, content, text } : undefined)
      }),
      listen(items, 'click', (/** @type {MouseEvent} */ event) => this.#clicked(event), true),
      listen(items, 'contextmenu', take, true),
      listen(items, 'keydown', (/** @type {KeyboardEvent} */ event) => this.#pressed(event), true),
      listen(list.parentElement, 'keydown', (/** @type {KeyboardEvent} */ event) => this.#useShortcut(event), true),
    ]
    this.#actions.forward.hidden = this.#route.isFixed
    list.classList.add('selecting')
    list.after(this.#bar)
    getSelection()?.removeAllRanges()
    // As with a dialog, Back ends the selection, and so does going elsewhere.
    this.#route.dialogs.push(this)
    this.#route.dispatchEvent(new Event('change'))
    this.#draw()
    this.#lastItem = this.#shown.findLast(({ message }) => this.#picks.has(message))
    this.#lastItem?.focus({ preventScroll: true })
  }

  close() {
    if (active !== this) return
    active = undefined
    for (const stop of this.#stops) stop()
    if (this.#bar.matches(':focus-within')) this.#lastItem?.focus({ preventScroll: true })
    this.#bar.remove()
    this.#list.classList.remove('selecting')
    for (const box of this.#items.querySelectorAll('.pick')) box.remove()
    if (!this.#route.dialogs.includes(this)) return
    this.#route.dialogs = this.#route.dialogs.filter((/** @type {unknown} */ dialog) => dialog !== this)
    this.#route.dispatchEvent(new Event('change'))
  }

  get #shown() { return [...this.#items.querySelectorAll('roost-message')] }

  /** The selected messages as they are at this moment. */
  get #messages() {
    const state = this.#chat.getSnapshot()
    this.#picks.refresh(message => lookUp(state, message, roost.now()))
    return this.#picks.messages
  }

  #update() {
    if (active !== this) return
    if (this.#list.chat !== this.#chat || !this.#messages.length) this.close()
    else this.#draw()
  }

  #draw() {
    write(this.#count, t('{count} selected', { count: this.#picks.size }))
    this.#actions.delete.hidden = !this.#chat.conversation.role
    for (const item of this.#shown) {
      const box = item.querySelector('.pick') ?? checkbox()
      box.ariaChecked = String(this.#picks.has(item.message))
      if (!canPick(item.message)) box.remove()
      else if (!box.parentNode) item.prepend(box)
    }
  }

  /** @param {ChatMessage} item @param {boolean} isRange */
  #choose(item, isRange) {
    const { message } = item
    const fits = isRange ? this.#picks.extendTo(message, this.#chat.messages) : this.#picks.toggle(message)
    if (!fits) note(t('You can select up to {count} messages.', { count: MAX_PICKS }))
    this.#lastItem = item
    item.focus({ preventScroll: true })
    this.#update()
  }

  /** @param {MouseEvent} event */
  #clicked(event) {
    const item = itemOf(event)
    if (!item) return
    take(event)
    this.#choose(item, event.shiftKey)
  }

  /** @param {KeyboardEvent} event */
  #pressed(event) {
    const item = itemOf(event)
    if (!item || event.ctrlKey || event.metaKey || event.altKey) return
    const step = event.shiftKey && { ArrowUp: -1, ArrowDown: 1 }[event.key]
    if (step) {
      const next = this.#shown[this.#shown.indexOf(item) + step] ?? item
      this.#picks.add(item.message)
      next.focus()
      this.#choose(next, true)
    } else if (event.key === ' ' || event.key === 'Enter') {
      this.#choose(item, event.shiftKey)
    } else if (event.key !== 'r' && event.key !== 't') {
      // Other keys keep their meaning. R and T are swallowed, because they would reply in a field that is hidden.
      return
    }
    take(event)
  }

  /** @param {KeyboardEvent} event */
  #useShortcut(event) {
    if (event.target?.closest('textarea, input')) return
    if (event.key === 'Escape') this.close()
    else if (event.key === 'Delete' || event.key === 'Backspace') this.#delete()
    else if ((event.ctrlKey || event.metaKey) && letterOf(event) === 'c') this.#copy()
    else return
    take(event)
  }

  #copy() {
    const messages = this.#messages
    this.close()
    if (messages.length) copyText(transcript(messages.map(contentToCopy)))
  }

  #forward() {
    const messages = this.#messages
    if (messages.some(({ call, streaming }) => call || streaming)) {
      note(t('Calls and unfinished answers cannot be forwarded. Deselect them first.'))
    } else if (messages.length) {
      showDialog('conversation/dialogs/forward.js', this.#chat, messages, () => this.close())
    }
  }

  async #delete() {
    const chat = this.#chat
    const asked = this.#messages
    if (!asked.length || !chat.conversation.role) return
    const forAll = t('Delete for everyone')
    const mayDeleteForAll = manages(chat.conversation) || asked.every(({ mine }) => mine)
    const question = asked.length === 1 ? t('Delete this message?')
      : t('Delete {count} messages?', { count: asked.length })
    const answer = await ask(question, [...mayDeleteForAll ? [forAll] : [], t('Delete for me')])
    if (!answer) return
    const messages = this.#messages
    // Without a connection, deleting for everyone waits in the SDK's queue, and the user must not wait with it.
    this.close()
    const failures = answer === forAll ? await allAtOnce(messages, message => chat.delete(message))
      : await oneByOne(messages, message => chat.delete(message, { for: 'me' }))
    if (!failures.length) return
    note(report('delete', failures, messages.length))
    // What is left is selected again for another try, unless the user has moved on.
    const isBusy = this.#route.dialogs.length || this.#list.parentElement?.querySelector('textarea:focus')
    if (this.#list.chat === chat && !isBusy) show(this.#list, this.#items, failures.map(({ message }) => message))
  }
}

/** @param {string} name @param {string} title @param {() => unknown} onclick */
const button = (name, title, onclick) =>
  element('button', { type: 'button', className: 'icon', title, onclick }, icon(name, title))

const checkbox = () => element('button', {
  type: 'button', className: 'pick', role: 'checkbox', tabIndex: -1, ariaLabel: t('Select'),
}, icon('sent'))

/** @param {Event} event */
const itemOf = event => /** @type {ChatMessage | null} */ (event.target?.closest('roost-message'))

/**
 * Keeps an event from doing what it does outside a selection.
 * @param {Event} event
 */
function take(event) {
  event.preventDefault()
  event.stopPropagation()
}
