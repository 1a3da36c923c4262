import { listen } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { load, loaded, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { onDevice } from '../../base/storage.js'
import { hasFixedText } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { note } from '../../base/ui/notes.js'
import { EDIT_KEY, addToDraft } from '../drafts.js'

/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {import('/client.js').Message} Message
 * @typedef {typeof import('./unfinished-edits.js')} Edits
 */

/** The Up key looks for the user's last message among this many. */
const MAX_SEARCHED = 1000
/** A message that is not among this many last ones is probably off the screen. */
const NEAR_END = 10
/** This module is loaded when an edit begins, or when a chat has a stored one. */
const EDITS = 'conversation/composer/unfinished-edits.js'

/** Edits a message in the field of a composer, and keeps the text until it is sent or discarded. */
export class MessageEditor {
  #composer
  #about
  #field

  /**
   * @param {import('./message-composer.js').MessageComposer} composer
   * @param {{ editing: Message | null }} about holds the message that is being edited
   * @param {{ fill(text: string): void, end(): void }} field `end` gives the field back to the draft.
   */
  constructor(composer, about, field) {
    this.#composer = composer
    this.#about = about
    this.#field = field
  }

  /** @returns {Chat} */
  get #chat() { return this.#composer.chat }

  get #text() { return this.#composer.textarea.value }

  /** Follows the edits of other tabs, and holds automatic updates back. Returns the functions that end this. */
  follow() {
    return [
      listen(window, 'roost-edit', (/** @type {CustomEvent} */ { detail }) =>
        detail === this.#chat?.id && this.#sync()),
      listen(window, 'roost-update', (/** @type {Event} */ event) => this.#about.editing && event.preventDefault()),
    ]
  }

  /** Shows the edit that the user has left unfinished in the composer's chat, if there is one. */
  resume() {
    const chat = this.#chat
    if (!loaded.has(EDITS) && !onDevice.getItem(EDIT_KEY + chat.id)) return
    withModule(EDITS, (/** @type {Edits} */ { unfinishedEdit }) => {
      const edit = chat === this.#chat && !this.#about.editing && unfinishedEdit(chat.id)
      if (edit) this.#show(edit.message, edit.text)
    })
  }

  /** @param {Message} message */
  begin(message) {
    if (message.id === this.#about.editing?.id) this.#composer.focus()
    else this.askToLeave(() => this.#show(message, message.text))
  }

  /** Edits the user's last message, and scrolls to it if necessary. */
  async beginLast() {
    const chat = this.#chat
    const list = this.#composer.parentElement?.querySelector('roost-messages')
    if (!list) return
    // Writing moves the read mark, so the user's last message is no newer than the mark.
    if (chat.hasNewer && !chat.messages.some(({ seq }) => (seq ?? 0) >= chat.conversation.readSeq)) {
      await list.toLatest(false)
      if (chat !== this.#chat || chat.hasNewer || this.#text) return
    }
    const findLast = () => chat.messages.findLast(({ mine, text }) => mine && Boolean(text))
    for (let count = chat.messages.length; !findLast() && chat.hasOlder && count < MAX_SEARCHED; count += 100) {
      const isLoaded = await attempt(chat.loadOlder(100).then(() => true))
      if (!isLoaded || chat !== this.#chat || this.#text) return
    }
    const last = findLast()
    if (!last || hasFixedText(last)) return
    if (list.place || !chat.messages.slice(-NEAR_END).includes(last)) list.jumpTo(last.seq, last.id)
    this.begin(last)
  }

  /**
   * Asks first if an edit would be lost. Otherwise `next` runs at once, since iOS opens its keyboard only then.
   * @param {() => void} next
   */
  async askToLeave(next) {
    const chat = this.#chat
    const isChanged = this.#about.editing && this.#about.editing.text !== this.#text
    if (isChanged && !await ask(t('Discard what you have typed?'), [t('Discard')])) return
    loaded.get(EDITS)?.dropEdit(chat.id)
    if (chat === this.#chat) next()
  }

  /** Stores the text of the field as the chat's unfinished edit. */
  keep() {
    withModule(EDITS, (/** @type {Edits} */ { keepEdit }) =>
      this.#about.editing && keepEdit(this.#chat.id, this.#about.editing, this.#text))
  }

  /** Saves the text of an edit whose message is gone. */
  moveToDraft() {
    const isSaved = this.#about.editing && loaded.get(EDITS)?.moveEditToDraft(this.#chat.id)
    if (isSaved) note(t('The message is gone. Your text is now a draft.'))
  }

  /**
   * An edit that is refused, such as one that is too long, comes back into the field.
   * @param {Chat} chat @param {Message} message @param {string} text
   */
  async send(chat, message, text) {
    loaded.get(EDITS)?.dropEdit(chat.id)
    if (text === message.text && !message.error) return
    const userId = roost.me?.id
    const sending = load(EDITS).then((/** @type {Edits} */ { edit }) => edit(chat, message, text))
    if (await attempt(sending.then(() => true)) || roost.me?.id !== userId) return
    const isShown = this.#composer.isConnected && chat.id === this.#chat?.id
    if (loaded.get(EDITS)?.unfinishedEdit(chat.id) || (isShown && this.#about.editing)) {
      addToDraft(chat.id, { text, replyTo: null, files: [], asFiles: false })
    } else if (isShown) this.#show(message, text)
    else withModule(EDITS, (/** @type {Edits} */ { keepEdit }) => keepEdit(chat.id, message, text))
  }

  /** @param {Message} message @param {string} text */
  #show(message, text) {
    this.#about.editing = message
    this.#field.fill(text)
    this.keep()
    this.#composer.draw()
    this.#composer.focus()
  }

  /** Another tab has changed the edit that is shown here, or ended it. */
  #sync() {
    if (!this.#about.editing) return
    const edit = loaded.get(EDITS).unfinishedEdit(this.#chat.id)
    if (edit) this.#field.fill(edit.text)
    else this.#field.end()
  }
}
