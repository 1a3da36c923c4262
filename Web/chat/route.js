import { layer } from './dom.js'
import { hidePopover } from './popover.js'

/** By the frames of the elements that show chats. */
const routes = new Map()

/** Of the chat that a node is part of, or of the one that the user has touched last. */
export const routeOf = (node = layer()) => routes.get(node.closest('#frame'))

/** Whether any element of the page shows this conversation, or is about to. */
export const isOpen = conversationId => [...routes.values()].some(({ open }) => open === conversationId)

export const addressOf = conversationId => `#${conversationId}`

/** Where one element is: which conversation is open, and which dialogs lie on top. Tells by `change`. */
export class Route extends EventTarget {
  open = null
  dialogs = []
  /** The page keeps `open` in its address, so links to chats work in other tabs. */
  isInAddress = false
  #fixed = null
  #frame

  /** The page has chosen the conversation, and there is no list. */
  get isFixed() { return this.#fixed !== null }

  attach(frame, signal) {
    this.#frame = frame
    routes.set(frame, this)
    frame.toggleAttribute('fixed', this.isFixed)
    frame.addEventListener('click', event => this.#followLink(event))
    signal.addEventListener('abort', () => {
      routes.delete(frame)
      // Somebody else may sign in next. The built-in chat reloads for that, which a step in its history would cancel.
      if (!this.isInAddress) this.go(this.#fixed)
    })
  }

  /** Shows only this conversation. Null brings the list back. */
  fix(conversationId) {
    this.#fixed = conversationId || null
    this.#frame?.toggleAttribute('fixed', this.isFixed)
    this.go(this.#fixed)
  }

  go(conversationId, dialogsKept = 0) {
    for (const dialog of this.dialogs.splice(dialogsKept)) dialog.close()
    if (this.#frame?.querySelector('[popover]')) hidePopover()
    this.open = conversationId
    this.dispatchEvent(new Event('change'))
  }

  /** Calls the listener now, and when another conversation is to be shown. Returns what ends that. */
  follow(listener) {
    let told
    const tell = () => told !== this.open && listener(told = this.open)
    this.addEventListener('change', tell)
    tell()
    return () => this.removeEventListener('change', tell)
  }

  /** Shows a dialog, and removes it when it is closed. */
  showOnTop(dialog) {
    this.dialogs.push(dialog)
    dialog.addEventListener('close', () => {
      dialog.remove()
      this.dialogs = this.dialogs.filter(other => other !== dialog)
      this.dispatchEvent(new Event('change'))
    })
    this.#frame.append(dialog)
    dialog.showModal()
    this.dispatchEvent(new Event('change'))
  }

  #followLink(event) {
    const link = event.target.closest('a[href^="#"]')
    if (!link || (this.isInAddress && (event.ctrlKey || event.metaKey || event.shiftKey))) return
    event.preventDefault()
    this.go(link.getAttribute('href').slice(1) || null)
  }
}
