import '../attachments/file-tray.js'
import { Follower, listen, parts, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { load, loaded, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { onDevice } from '../../base/storage.js'
import { unreachedIn } from '../../base/text/mentions.js'
import { isFixedPoll, leads, lifetime, slowMode } from '../../base/text/summary.js'
import { when } from '../../base/text/time.js'
import { ask } from '../../base/ui/ask.js'
import { placeOf } from '../../base/ui/menu.js'
import { note } from '../../base/ui/notes.js'
import { EDIT_KEY, addToDraft, draftOf, dropDraft, followDrafts, keepDraft } from '../drafts.js'
import { current } from '../gone.js'
import { placeholderOf } from '../unstarted-chat.js'
import { formatByKey, isInCodeBlock } from './formatting.js'
import { learnPeople, mayHaveLink, peopleIn, send } from './outgoing.js'
import { learnOutsiders, withOutsiders } from './outsiders.js'
import { WritingAbout } from './writing-about.js'

const typesOnGlass = matchMedia('(pointer: coarse)')
/** The Up key looks for the user's last message among this many. */
const MAX_SEARCHED = 1000
/** A message that is not among this many last ones is probably off the screen. */
const NEAR_END = 10
/** This module is loaded when an edit begins, or when a chat has a stored one. */
const EDITS = 'conversation/composer/unfinished-edits.js'

/** Where one writes: a new message, an answer, or another version of an old one. */
export class MessageComposer extends Follower {
  #parts = parts(this)
  /** @type {import('./mention-list.js').MentionList | undefined} */
  #mentions
  #about = new WritingAbout(this.#parts)
  #chat
  /** What Enter and "Send anyway" do after a hint: it sends now, or asks for a time. */
  #resume
  /** The text behind the @ signs for which outsiders were last searched. */
  #checkedNames

  connectedCallback() {
    const { input, cancel, emoji, attach, record, tray, also } = this.#parts
    this.querySelector('form').addEventListener('submit', event => {
      event.preventDefault()
      if (this.#parts.hint.contains(event.submitter)) this.#resume()
      else this.#send()
    })
    input.addEventListener('input', () => this.#typed())
    input.addEventListener('keydown', event => this.#key(event))
    cancel.addEventListener('click', () => this.#cancel())
    emoji.addEventListener('click', event => this.#pickEmoji(event))
    attach.addEventListener('click', event => tray.offer(placeOf(event),
      ['poll', t('Poll'), () => this.#newPoll()],
      isSecureContext && ['location', t('Location'), () => show('features/location/location.js', this.#chat.id, this)],
      this.#maySchedule ? ['sending', t('Send later'), () => this.#sendLater()]
        : ['sending', t('Scheduled messages'), () => show('features/later/dialog.js', 'scheduled')],
      typesOnGlass.matches ? ['info', t('Formatting'), () => show('conversation/dialogs/help.js', false)]
        : ['info', t('Formatting and keys'), () => show('conversation/dialogs/help.js')]))
    this.#parts.send.addEventListener('contextmenu', event => {
      event.preventDefault()
      this.#sendLater()
    })
    record.addEventListener('click', () => this.#record())
    tray.addEventListener('change', () => {
      keepDraft(this.#chat.id, { files: tray.files, asFiles: tray.asFiles })
      this.#grow()
      this.focus()
    })
    also.addEventListener('change', () => keepDraft(this.#chat.id, { alsoInMain: also.checked }))
    this.untilRemoved(...followDrafts(id => id === this.#chat?.id && this.restore()))
    this.untilRemoved(listen(window, 'roost-edit', ({ detail }) => detail === this.#chat?.id && this.#followEdit()))
    this.untilRemoved(listen(window, 'roost-update', event => this.#about.editing && event.preventDefault()))
  }

  /** A chat, or null for none. */
  show(chat, mayFocus) {
    this.querySelector('roost-recorder')?.remove()
    this.#chat = chat
    this.#about.editing = null
    this.#mentions?.close()
    this.restore()
    if (chat && (loaded.has(EDITS) || onDevice.getItem(EDIT_KEY + chat.id))) {
      withModule(EDITS, ({ unfinishedEdit }) => {
        const left = chat === this.#chat && !this.#about.editing && unfinishedEdit(chat.id)
        if (left) this.#showEdit(left.message, left.text)
      })
    }
    if (chat && mayFocus && !typesOnGlass.matches) this.focus()
  }

  /** Shows the chat's draft, unless a message is being edited. */
  restore() {
    if (this.#about.editing) return
    if (this.#chat) takeOverDraft(this.#chat.conversation)
    const { text, replyTo, files, asFiles, alsoInMain } = draftOf(this.#chat?.id)
    this.#about.replyTo = replyTo
    this.#parts.tray.show(files, asFiles)
    this.#parts.also.checked = alsoInMain
    this.#fill(text)
    this.draw()
  }

  /** Whether one may write here, and what one writes about, can change while the chat is open. */
  draw() {
    if (!this.#about.draw(this.#chat)) {
      const isRescued = this.#about.editing && loaded.get(EDITS)?.moveEditToDraft(this.#chat.id)
      if (isRescued) note(t('The message is gone. Your text is now a draft.'))
      return this.#endAbout()
    }
    if (!this.#chat) return
    this.#followUnsent()
    const { canSend, blocked, peer, ttl, slowSeconds } = this.#chat.conversation
    this.querySelector('form').hidden = !canSend
    this.#parts.also.parentElement.hidden = !this.#chat.rootSeq || Boolean(this.#about.editing)
    this.#parts.closed.hidden = canSend
    this.#parts.unblock.hidden = !blocked
    this.#parts.unblock.onclick = () => attempt(roost.unblock(peer.id))
    if (!canSend) write(this.#parts.why, whyClosed(this.#chat.conversation))
    this.#parts.lifetime.parentElement.hidden = !ttl
    write(this.#parts.lifetime, ttl ? lifetime(ttl) : '')
    this.#parts.slow.parentElement.hidden = !slowSeconds || !canSend || leads(this.#chat.conversation)
    write(this.#parts.slow, slowSeconds ? slowMode(slowSeconds) : '')
    if (this.#chat.conversation.scheduled || this.querySelector('.scheduled')) {
      withModule('features/later/scheduled/line.js', ({ draw }) => draw(this, this.#chat?.conversation))
    }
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
    this.#leaveEdit(() => {
      this.#about.editing = null
      keepDraft(this.#chat.id, { replyTo: { id, seq, expiresAt, senderId: sender.id } })
      this.restore()
      this.focus()
    })
  }

  edit(message) {
    if (message.id === this.#about.editing?.id) this.focus()
    else this.#leaveEdit(() => this.#showEdit(message, message.text))
  }

  /** Asks first if an edit would be lost. Otherwise `next` runs at once, since iOS opens its keyboard only then. */
  async #leaveEdit(next) {
    const chat = this.#chat
    const isChanged = this.#about.editing && this.#about.editing.text !== this.#parts.input.value
    if (isChanged && !await ask(t('Discard what you have typed?'), [t('Discard')])) return
    loaded.get(EDITS)?.dropEdit(chat.id)
    if (chat === this.#chat) next()
  }

  #showEdit(message, text) {
    this.#about.editing = message
    this.#fill(text)
    this.#keepEdit()
    this.draw()
    this.focus()
  }

  #keepEdit() {
    withModule(EDITS, ({ keepEdit }) =>
      this.#about.editing && keepEdit(this.#chat.id, this.#about.editing, this.#parts.input.value))
  }

  /** Another tab has changed the edit that is shown here, or ended it. */
  #followEdit() {
    if (!this.#about.editing) return
    const left = loaded.get(EDITS).unfinishedEdit(this.#chat.id)
    if (left) this.#fill(left.text)
    else this.#endAbout()
  }

  /** Back to a new message, and to what was begun of it. */
  #endAbout() {
    if (!this.#about.editing) keepDraft(this.#chat.id, { replyTo: null })
    this.#about.editing = null
    this.restore()
  }

  #cancel() {
    this.#leaveEdit(() => {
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
    this.#parts.record.hidden = !this.#parts.send.hidden
    this.#previewLink()
    this.#learnOutsiders()
  }

  /** This takes a while in a large group, so it is skipped while the user types far from any @. */
  #learnOutsiders() {
    const { value } = this.#parts.input
    const names = value.match(/[@＠].{0,64}/g)?.join()
    if (this.#chat && names && names !== this.#checkedNames) learnOutsiders(value, peopleIn(this.#chat))
    this.#checkedNames = names
  }

  /** The code for previews is loaded with the first link that is typed. */
  #previewLink() {
    const { preview, input } = this.#parts
    if (!('preview' in preview) && !mayHaveLink(input.value)) return
    withModule('features/previews/draft-preview.js', ({ draw }) => draw(preview, !this.#about.editing && this.#chat?.id, input))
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
    if (this.#about.editing) return this.#keepEdit()
    keepDraft(this.#chat.id, { text: value })
    if (value) this.#chat.keystroke?.()
  }

  /** The code that offers people and emoji is loaded with the first @ or colon that is typed. */
  #suggest() {
    const { input, mentions } = this.#parts
    if (!this.#mentions && !/[@＠:：]/.test(input.value)) return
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
      if (this.#parts.hint.hidden) this.#send()
      else this.#resume()
    } else if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault()
      this.#sendLater()
    } else if (event.key === 'Escape' && !this.#parts.about.hidden) {
      // Or a dialog of the page around would close too.
      event.preventDefault()
      this.#cancel()
    } else if (event.key === 'ArrowUp' && !event.altKey && !this.#parts.input.value) {
      event.preventDefault()
      this.#editLast()
    }
  }

  async #editLast() {
    const chat = this.#chat
    const list = this.closest('roost-view, roost-thread').querySelector('roost-messages')
    // Writing moves the read mark, so the user's last message is no newer than the mark.
    if (chat.hasNewer && !chat.messages.some(({ seq }) => seq >= chat.conversation.readSeq)) {
      await list.toLatest(false)
      if (chat !== this.#chat || chat.hasNewer || this.#parts.input.value) return
    }
    const findLast = () => chat.messages.findLast(({ mine, text }) => mine && text)
    for (let count = chat.messages.length; !findLast() && chat.hasOlder && count < MAX_SEARCHED; count += 100) {
      const isLoaded = await attempt(chat.loadOlder(100).then(() => true))
      if (!isLoaded || chat !== this.#chat || this.#parts.input.value) return
    }
    const last = findLast()
    if (!last || isFixedPoll(last)) return
    if (list.place || !chat.messages.slice(-NEAR_END).includes(last)) list.jumpTo(last.seq, last.id)
    this.edit(last)
  }

  get #draft() {
    // A tab at the start is the empty first cell of a pasted table.
    const text = this.#parts.input.value.trimEnd().replace(/^[^\S\t]+/, '')
    return { ...draftOf(this.#chat.id), text, preview: this.#parts.preview.preview }
  }

  get #maySchedule() { return !this.#about.editing && !this.#parts.send.disabled }

  #sendLater() {
    this.#mentions?.close()
    if (!this.#maySchedule || this.#hint(this.#sendLater)) return
    show('features/later/scheduled/send-later.js', this.#chat, this.#draft, this)
  }

  #send() {
    const { text } = this.#draft
    if (!text && !this.#files.length) return
    if (this.#hint(this.#send)) return
    const { editing } = this.#about
    this.#about.editing = null
    if (editing) this.#sendEdit(this.#chat, current(this.#chat, editing), text)
    else this.#sendNew(this.#chat, this.#draft)
    this.#mentions?.close()
    this.restore()
    this.focus()
  }

  /** Holds a message back once if a name in it reaches nobody, and returns whether it did. */
  #hint(resume) {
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
    if (draft.scheduling) withModule('features/later/scheduled/send-later.js', ({ withdraw }) => withdraw(chat.conversation.id, draft))
    if (await send(chat, draft)) return this.dispatchEvent(new CustomEvent('sent', { composed: true, detail: chat.id }))
    addToDraft(chat.id, draft)
    this.restore()
  }

  /** An edit that is refused, such as one that is too long, comes back into the field. */
  async #sendEdit(chat, message, text) {
    loaded.get(EDITS)?.dropEdit(chat.id)
    if (text === message.text && !message.error) return
    const userId = roost.me.id
    const isDone = await attempt(load(EDITS).then(({ edit }) => edit(chat, message, text)).then(() => true))
    if (isDone || roost.me?.id !== userId) return
    const isShown = this.isConnected && chat.id === this.#chat?.id
    if (loaded.get(EDITS)?.unfinishedEdit(chat.id) || (isShown && this.#about.editing)) {
      addToDraft(chat.id, { text, replyTo: null, files: [], asFiles: false })
    } else if (isShown) this.#showEdit(message, text)
    else withModule(EDITS, ({ keepEdit }) => keepEdit(chat.id, message, text))
  }

  /** A poll takes over the message that the draft answers, and leaves the rest of the draft alone. */
  #newPoll() {
    const chat = this.#chat
    show('features/polls/new-poll.js', chat.id, async (text, poll) => {
      if (!await send(chat, { ...draftOf(chat.id), text, poll, files: [] })) return false
      keepDraft(chat.id, { replyTo: null, alsoInMain: false })
      this.restore()
      return this.dispatchEvent(new CustomEvent('sent', { composed: true, detail: chat.id }))
    })
  }

  /** A recording becomes part of the draft first, and so is kept whatever ends it. */
  #record() {
    const [chat, me] = [this.#chat, roost.me.id]
    show('features/voice-notes/recorder.js', this, (recording, isToBeSent) => {
      if (roost.me?.id !== me) return
      addToDraft(chat.id, { text: '', replyTo: null, files: [recording], asFiles: false })
      this.restore()
      if (isToBeSent && chat === this.#chat) this.#send()
    })
  }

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

function whyClosed({ blocked, peer, role, type, silencedUntil }) {
  if (peer?.deleted) return t('This account has been deleted.')
  if (peer?.disabled) return t('This account is disabled.')
  if (blocked) return t('You have blocked {name}.', { name: peer.name })
  if (!role) return t('You are not a member of this chat any more.')
  if (silencedUntil === Infinity) return t('An admin has silenced you. You can still read.')
  if (silencedUntil) {
    return t('An admin has silenced you until {time}. You can still read.', { time: when(silencedUntil, roost.now()) })
  }
  return type === 'channel' ? t('Only admins write here.') : t('You can read this chat, but not write in it.')
}

customElements.define('roost-composer', MessageComposer)
