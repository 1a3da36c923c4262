import { layer } from './dom.js'
import { roost } from './roost.js'
import { HERE } from './storage.js'
import { hidePopover } from './ui/popover.js'

/** By the frames of the elements that show chats. */
const routes = new Map()

/** Of the chat that a node is part of, or of the one that the user has touched last. */
export const routeOf = (node = layer()) => routes.get(node.closest('#frame'))

export const addressOf = conversationId => `#${conversationId}`

/** What `go` takes to open the thread of a message. A reply's thread opens at that reply. */
export const threadOf = ({ conversationId, thread, seq }) => [conversationId, thread, seq].filter(Boolean).join('/')

/**
 * What `go` takes to show a message. A reply is shown in its thread.
 * @param {{ conversationId: string, thread?: number | null, seq: number | null }} message
 */
export const placeOfMessage = ({ conversationId, thread, seq }) => `${conversationId}/${thread ?? 0}/${seq}`

/**
 * The address of a message in the built-in chat.
 * @param {import('/client.js').Message} message
 */
export const linkTo = message => HERE + addressOf(placeOfMessage(message))

/** Where one element is: which conversation and thread are open, and which dialogs lie on top. Tells by `change`. */
export class Route extends EventTarget {
  open = null
  /** The `seq` of the open thread's root, or 0. */
  thread = 0
  /** The `seq` of a message that the open thread, or else the chat, has yet to jump to, or 0. */
  reply = 0
  /** `threads` or `mentions`, if the sidebar shows those instead of the chats. */
  otherList = null
  dialogs = []
  /** @type {HTMLDialogElement | null} The dialog that stands beside the chat. Back closes it before the layers. */
  panel = null
  /** The page keeps `open` in its address, so links to chats work in other tabs. */
  isInAddress = false
  #fixed = null
  #frame
  /** The thread was opened from a list that filled the screen, so closing it leads back there and not to its chat. */
  #skipsChat = false

  /** The page has chosen the conversation, and there is no list. */
  get isFixed() { return this.#fixed !== null }

  /** What Back takes away one by one below the dialogs, as places for `go`. The top one is last. */
  get layers() {
    const { open, thread } = this
    const chat = open && !this.#skipsChat ? [open] : []
    return [...this.otherList ? [null] : [], ...chat, ...thread ? [`${open}/${thread}`] : []]
  }

  attach(frame, signal) {
    this.#frame = frame
    routes.set(frame, this)
    frame.toggleAttribute('fixed', this.isFixed)
    frame.addEventListener('click', event => this.#followLink(event))
    signal.addEventListener('abort', () => {
      routes.delete(frame)
      this.otherList = null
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

  /**
   * `place` is null for the list, or `conversation`, `conversation/root` or `conversation/root/reply`. With a root
   * of 0, the last is a message of the chat itself.
   */
  go(place, dialogsKept = 0) {
    const [conversationId, ...seqs] = place?.replace(/^[\da-f-]{36}/i, id => id.toLowerCase()).split('/') ?? [null]
    const [thread = 0, reply = 0] = seqs.map(seq => /^\d{1,15}$/.test(seq) ? Number(seq) : 0)
    this.#closeDialogs(dialogsKept)
    if (this.#frame?.querySelector('[popover]')) hidePopover()
    if (!thread || conversationId !== this.open) {
      this.#skipsChat = thread > 0 && !this.isFixed && this.#frame?.querySelector('#talk')?.offsetParent === null
    }
    Object.assign(this, { open: conversationId, thread, reply })
    this.dispatchEvent(new Event('change'))
  }

  closeThread() { this.go(this.#skipsChat ? null : this.open) }

  showList(name) {
    this.otherList = name
    this.dispatchEvent(new Event('change'))
  }

  showPanel(panel) {
    this.panel = panel
    this.dispatchEvent(new Event('change'))
  }

  /** Keeps only so many of the layers. */
  returnTo(depth) {
    const place = this.layers[depth - 1] ?? null
    if (!depth) this.otherList = null
    this.go(place)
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

  /** A dialog with unsaved text refuses, and asks the user. After a sign-out, none can refuse. */
  #closeDialogs(kept) {
    const refuses = dialog =>
      dialog.open && routes.has(this.#frame) && !dialog.dispatchEvent(new Event('cancel', { cancelable: true }))
    const closing = this.dialogs.slice(kept).filter(dialog => !refuses(dialog))
    this.dialogs = this.dialogs.filter(dialog => !closing.includes(dialog))
    for (const dialog of closing) dialog.close()
  }

  #followLink(event) {
    const link = event.target.closest('a[href]')
    if (!link || (this.isInAddress && (event.ctrlKey || event.metaKey || event.shiftKey))) return
    if (!link.getAttribute('href').startsWith('#') && !this.#leadsHere(link)) return
    event.preventDefault()
    this.go(link.hash.slice(1) || null)
  }

  /** Whether somebody has pasted a link to a chat that this element can show. It may name another node. */
  #leadsHere({ href, hash }) {
    const id = /^#([\da-f-]{36})(\/\d+){0,2}$/.exec(hash)?.[1]
    if (this.isFixed) return id === this.open
    return id && (href === HERE + hash || roost.conversations().get(id))
  }
}
