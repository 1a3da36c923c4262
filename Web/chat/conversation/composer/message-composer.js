import '../attachments/file-tray.js'
import { Follower, parts } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { unreachedIn } from '../../base/text/mentions.js'
import { placeOf } from '../../base/ui/menu.js'
import { addToDraft, draftOf, dropDraft, followDrafts, keepDraft } from '../drafts.js'
import { current } from '../gone.js'
import { attachMenu, composerExtensions } from '../slots.js'
import { placeholderOf } from '../unstarted-chat.js'
import { formatByKey, isInCodeBlock } from './formatting.js'
import { MessageEditor } from './message-editor.js'
import { drawNotices, drawUnsendable } from './notices.js'
import { learnPeople, peopleIn, send } from './outgoing.js'
import { learnOutsiders, withOutsiders } from './outsiders.js'
import { WritingAbout } from './writing-about.js'

const typesOnGlass = matchMedia('(pointer: coarse)')

/** Where one writes a message. It lends its field to `MessageEditor` while an old one is edited. */
export class MessageComposer extends Follower {
  #parts = parts(this)
  /** @type {import('./mention-list.js').MentionList | undefined} */
  #mentions
  #about = new WritingAbout(this.#parts)
  #editor = new MessageEditor(this, this.#about, { fill: text => this.#fill(text), end: () => this.#endAbout() })
  #extensions = []
  #chat
  /** What Enter and "Send anyway" do after a hint: it sends now, or asks for a time. */
  #resume
  /** The text behind the @ signs for which outsiders were last searched. */
  #checkedNames

  connectedCallback() {
    const { input, cancel, emoji, attach, tray } = this.#parts
    this.#extensions = composerExtensions.map(extend => extend(this))
    this.querySelector('form').addEventListener('submit', event => {
      event.preventDefault()
      if (this.#parts.hint.contains(event.submitter)) this.#resume()
      else this.send()
    })
    input.addEventListener('input', () => this.#typed())
    input.addEventListener('keydown', event => this.#key(event))
    cancel.addEventListener('click', () => this.#cancel())
    emoji.addEventListener('click', event => this.#pickEmoji(event))
    attach.addEventListener('click', event => tray.offer(placeOf(event),
      ...attachMenu.flatMap(entriesOf => entriesOf(this)),
      typesOnGlass.matches ? ['info', t('Formatting'), () => show('conversation/dialogs/help.js', false)]
        : ['info', t('Formatting and keys'), () => show('conversation/dialogs/help.js')]))
    tray.addEventListener('change', () => {
      keepDraft(this.#chat.id, { files: tray.files, asFiles: tray.asFiles })
      this.#grow()
      this.focus()
    })
    this.untilRemoved(...followDrafts(id => id === this.#chat?.id && this.restore()))
    this.untilRemoved(...this.#editor.follow())
  }

  get chat() { return this.#chat }

  /** @returns {HTMLTextAreaElement} */
  get textarea() { return this.#parts.input }

  /** @returns {HTMLButtonElement} It is disabled while there is nothing to send. */
  get sendButton() { return this.#parts.send }

  get isEditing() { return Boolean(this.#about.editing) }

  /** A chat, or null for none. */
  show(chat, mayFocus) {
    for (const each of this.#extensions) each.clear?.()
    this.#chat = chat
    this.#about.editing = null
    this.#mentions?.close()
    this.restore()
    if (chat) this.#editor.resume()
    if (chat && mayFocus && !typesOnGlass.matches) this.focus()
  }

  /** Shows the chat's draft, unless a message is being edited. */
  restore() {
    if (this.#about.editing) return
    if (this.#chat) takeOverDraft(this.#chat.conversation)
    const { text, replyTo, files, asFiles } = draftOf(this.#chat?.id)
    this.#about.replyTo = replyTo
    this.#parts.tray.show(files, asFiles)
    this.#fill(text)
    this.draw()
  }

  /** Whether one may write here, and what one writes about, can change while the chat is open. */
  draw() {
    if (!this.#about.draw(this.#chat)) {
      this.#editor.moveToDraft()
      return this.#endAbout()
    }
    if (!this.#chat) return
    this.#followUnsent()
    this.querySelector('form').hidden = !this.#chat.conversation.canSend
    drawNotices(this.#parts, this.#chat)
    drawUnsendable(this.#parts, this.#chat, () => this.restore())
    for (const each of this.#extensions) each.draw?.(this.#chat)
  }

  /** Once the answered message is sent, the draft needs its `seq`, since it may no longer be loaded after a reload. */
  #followUnsent() {
    if (this.#about.replyTo?.seq !== null) return
    const { seq, expiresAt } = current(this.#chat, this.#about.replyTo)
    if (!seq) return
    this.#about.replyTo = { ...this.#about.replyTo, seq, expiresAt }
    keepDraft(this.#chat.id, { replyTo: this.#about.replyTo })
  }

  focus() { this.#parts.input.focus() }

  reply({ id, seq, expiresAt, sender }) {
    this.#editor.askToLeave(() => {
      this.#about.editing = null
      keepDraft(this.#chat.id, { replyTo: { id, seq, expiresAt, senderId: sender.id } })
      this.restore()
      this.focus()
    })
  }

  edit(message) { this.#editor.begin(message) }

  /** Back to a new message, and to what was begun of it. */
  #endAbout() {
    if (!this.#about.editing) keepDraft(this.#chat.id, { replyTo: null })
    this.#about.editing = null
    this.restore()
  }

  #cancel() {
    this.#editor.askToLeave(() => {
      this.#endAbout()
      this.focus()
    })
  }

  #fill(text) {
    // Setting the same text would end a composition.
    if (this.#parts.input.value !== text) this.#parts.input.value = text
    this.#grow()
  }

  /** The field is as high as its text: the stylesheet lays a copy of the text below it. */
  #grow() {
    this.#parts.hint.hidden = true
    this.#parts.grow.dataset.text = this.#parts.input.value
    const isEmpty = !this.#parts.input.value.trim() && !this.#files.length
    this.#parts.send.disabled = isEmpty
    this.#parts.send.hidden = isEmpty && !this.#about.editing
    for (const each of this.#extensions) each.input?.()
    this.#learnOutsiders()
  }

  /** This takes a while in a large group, so it is skipped while the user types far from any @. */
  #learnOutsiders() {
    const { value } = this.#parts.input
    const names = value.match(/[@＠].{0,64}/g)?.join()
    if (this.#chat && names && names !== this.#checkedNames) learnOutsiders(value, peopleIn(this.#chat))
    this.#checkedNames = names
  }

  /** An edit changes only the text. */
  get #files() {
    const { editing } = this.#about
    return editing ? current(this.#chat, editing).attachments : this.#parts.tray.files
  }

  #typed() {
    const { value } = this.#parts.input
    this.#grow()
    this.#suggest()
    learnPeople(this.#chat, value).then(isNew => {
      if (!isNew) return
      this.#suggest()
      this.#checkedNames = undefined
      this.#learnOutsiders()
    })
    if (this.#about.editing) return this.#editor.keep()
    keepDraft(this.#chat.id, { text: value })
    if (value) this.#chat.keystroke?.()
  }

  /** The code that offers people, groups and emoji is loaded with the first @, # or colon that is typed. */
  #suggest() {
    const { input, mentions } = this.#parts
    if (!this.#mentions && !/[@＠#＃:：]/.test(input.value)) return
    withModule('conversation/composer/mention-list.js', ({ MentionList }) => {
      this.#mentions ??= new MentionList(input, mentions, () => peopleIn(this.#chat))
      if (this.#chat) this.#mentions.update()
    })
  }

  #key(event) {
    if (this.#mentions?.key(event)) return
    formatByKey(event, this.#parts.input)
    const isSending = () => event.ctrlKey || event.metaKey || !(typesOnGlass.matches || isInCodeBlock(event.target))
    if (event.key === 'Enter' && !event.shiftKey && isSending()) {
      event.preventDefault()
      if (this.#parts.hint.hidden) this.send()
      else this.#resume()
    } else if (event.key === 'Escape' && !this.#parts.about.hidden) {
      // Or a dialog of the page around would close too.
      event.preventDefault()
      this.#cancel()
    } else if (event.key === 'ArrowUp' && !event.altKey && !this.#parts.input.value) {
      event.preventDefault()
      this.#editor.beginLast()
    } else {
      for (const each of this.#extensions) each.key?.(event)
    }
  }

  get draft() {
    // A tab at the start is the empty first cell of a pasted table.
    const text = this.#parts.input.value.trimEnd().replace(/^[^\S\t]+/, '')
    return Object.assign({ ...draftOf(this.#chat.id), text }, ...this.#extensions.map(each => each.draft?.()))
  }

  closeSuggestions() { this.#mentions?.close() }

  send() {
    const { text } = this.draft
    if (!text && !this.#files.length) return
    if (this.holdBack(() => this.send())) return
    const { editing } = this.#about
    this.#about.editing = null
    if (editing) this.#editor.send(this.#chat, current(this.#chat, editing), text)
    else this.#sendNew(this.#chat, this.draft)
    this.#mentions?.close()
    this.restore()
    this.focus()
  }

  /** Holds a message back once if a name in it reaches nobody, and returns whether it did. */
  holdBack(resume) {
    const { hint, input } = this.#parts
    const { conversation: { type, memberCount }, members } = this.#chat
    if (!hint.hidden || type === 'direct' || type === 'self' || members.length < memberCount) return false
    const people = withOutsiders(input.value, peopleIn(this.#chat))
    // An edit is not held back for a name that the message has had all along.
    const { editing } = this.#about
    const former = editing ? unreachedIn(editing.text, people).map(({ word }) => word) : []
    const unreached = unreachedIn(input.value, people).find(({ word }) => !former.includes(word))
    if (!unreached) return false
    this.#resume = resume
    hint.hidden = false
    hint.replaceChildren(t('{name} reaches nobody.', { name: `@${unreached.word}` }))
    withModule('conversation/composer/mention-hint.js', ({ show }) => show(hint, input, this.#chat, people, unreached))
    return true
  }

  /** What cannot be sent becomes a draft again. */
  async #sendNew(chat, draft) {
    this.dispatchEvent(new Event('sending', { bubbles: true }))
    dropDraft(chat.id)
    for (const each of this.#extensions) each.send?.(chat, draft)
    if (await send(chat, draft)) return this.reportSent(chat)
    addToDraft(chat.id, draft)
    this.restore()
  }

  reportSent(chat) { this.dispatchEvent(new CustomEvent('sent', { composed: true, detail: chat.id })) }

  #pickEmoji(event) {
    show('conversation/dialogs/emoji-picker.js', placeOf(event), emoji => {
      this.#parts.input.setRangeText(emoji, this.#parts.input.selectionStart, this.#parts.input.selectionEnd, 'end')
      this.#typed()
      this.focus()
    })
  }
}

/** What was written to a person before there was a conversation with them belongs to that. */
function takeOverDraft({ id, type, peer }) {
  const placeholder = type === 'self' ? placeholderOf(roost.me) : peer && placeholderOf(peer)
  if (!placeholder || placeholder === id) return
  addToDraft(id, draftOf(placeholder))
  dropDraft(placeholder)
}

customElements.define('roost-composer', MessageComposer)
