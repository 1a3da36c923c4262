import '../attachments/file-tray.js'
import { show } from '../dialogs/show.js'
import { parts, write } from '../dom.js'
import { attempt } from '../errors.js'
import { placeOf } from '../menu.js'
import { roost } from '../roost.js'
import { draftOf, keepDraft } from './drafts.js'
import { MentionList } from './mention-list.js'
import { WritingAbout } from './writing-about.js'

const typesOnGlass = matchMedia('(pointer: coarse)')

/** Where one writes: a new message, an answer, or another version of an old one. */
export class MessageComposer extends HTMLElement {
  #parts = parts(this)
  #mentions = new MentionList(this.#parts.input, this.#parts.mentions)
  #about = new WritingAbout(this.#parts)
  #chat

  connectedCallback() {
    const { input, cancel, emoji, attach, tray } = this.#parts
    this.querySelector('form').addEventListener('submit', event => {
      event.preventDefault()
      this.#send()
    })
    input.addEventListener('input', () => this.#typed())
    input.addEventListener('keydown', event => this.#key(event))
    cancel.addEventListener('click', () => this.#startAnew())
    emoji.addEventListener('click', event => this.#pickEmoji(event))
    attach.addEventListener('click', event => tray.offer(placeOf(event)))
    tray.addEventListener('change', () => {
      this.#grow()
      this.focus()
    })
  }

  show(chat) {
    this.#chat = chat
    this.#about.end()
    this.#parts.tray.clear()
    this.#mentions.reset(() => chat.conversation.type === 'direct' ? [] : chat.members)
    this.#fill(draftOf(chat.id))
    this.draw()
    if (!typesOnGlass.matches) this.focus()
  }

  /** Whether one may write here can change while the chat is open. */
  draw() {
    const { canSend, blocked, peer } = this.#chat.conversation
    this.querySelector('form').hidden = !canSend
    this.#parts.closed.hidden = canSend
    this.#parts.unblock.hidden = !blocked
    this.#parts.unblock.onclick = () => attempt(roost.unblock(peer.id))
    if (!canSend) write(this.#parts.why, whyClosed(this.#chat.conversation))
  }

  focus() { this.#parts.input.focus() }

  reply(message) {
    this.#about.reply(message)
    this.focus()
  }

  edit(message) {
    this.#about.edit(message)
    this.#fill(message.text)
    this.focus()
  }

  /** Back to a new message, and to what was begun of it. */
  #startAnew() {
    this.#about.end()
    this.#fill(draftOf(this.#chat.id))
    this.focus()
  }

  #fill(text) {
    this.#parts.input.value = text
    this.#grow()
  }

  /** The field is as high as its text: the stylesheet lays a copy of the text below it. */
  #grow() {
    this.#parts.grow.dataset.text = this.#parts.input.value
    this.#parts.send.disabled = !this.#parts.input.value.trim() && !this.#files.length
  }

  /** An edit changes only the text. */
  get #files() {
    return this.#about.editing ? [] : this.#parts.tray.files
  }

  #typed() {
    this.#grow()
    this.#mentions.update()
    if (this.#about.editing) return
    keepDraft(this.#chat.id, this.#parts.input.value)
    if (this.#parts.input.value) this.#chat.keystroke()
  }

  #key(event) {
    if (event.isComposing || this.#mentions.key(event)) return
    if (event.key === 'Enter' && !event.shiftKey && !typesOnGlass.matches) {
      event.preventDefault()
      this.#send()
    } else if (event.key === 'Escape') {
      this.#startAnew()
    } else if (event.key === 'ArrowUp' && !this.#parts.input.value) {
      event.preventDefault()
      const last = this.#chat.messages.findLast(({ mine, text, seq }) => mine && text && seq)
      if (last) this.edit(last)
    }
  }

  #send() {
    const text = this.#parts.input.value.trim()
    const files = this.#files
    if (!text && !files.length) return
    const { editing, replyTo } = this.#about
    if (editing) {
      if (text !== editing.text) attempt(this.#chat.edit(editing, text))
    } else {
      // A refusal stands at the message itself.
      this.#chat.send({ text, files, replyTo: replyTo ?? undefined, mentions: this.#mentions.in(text) })
      this.#parts.tray.clear()
      keepDraft(this.#chat.id, '')
      this.dispatchEvent(new Event('sent'))
    }
    this.#startAnew()
  }

  #pickEmoji(event) {
    show('emoji-picker', placeOf(event), emoji => {
      this.#parts.input.setRangeText(emoji, this.#parts.input.selectionStart, this.#parts.input.selectionEnd, 'end')
      this.#typed()
      this.focus()
    })
  }
}

function whyClosed({ blocked, peer, role, type }) {
  if (peer?.deleted) return 'This account has been deleted.'
  if (blocked) return `You have blocked ${peer.name}.`
  return role && type === 'channel' ? 'Only admins write here.' : 'You can read this chat, but not write in it.'
}

customElements.define('message-composer', MessageComposer)
