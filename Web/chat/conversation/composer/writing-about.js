import { write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { nameOf, summary, wordsReady } from '../../base/text/summary.js'
import { drawThumbnail } from '../attachments/message-file.js'
import { lookUp } from '../gone.js'

/** The line above the field: which message one answers, or edits. */
export class WritingAbout {
  replyTo = null
  editing = null
  #parts

  constructor(parts) {
    this.#parts = parts
  }

  /** Shows the message as it is now. False if it is gone. */
  draw(chat) {
    const about = this.editing ?? this.replyTo
    const message = about && lookUp(chat.getSnapshot(), about, roost.now())
    const reply = message ? t('Reply to {name}', { name: nameOf(message.sender) }) : t('Reply')
    const title = this.editing ? t('Edit message') : reply
    this.#parts.about.hidden = message === null
    write(this.#parts.aboutTitle, message === null ? '' : title)
    write(this.#parts.aboutText, message ? summary(message) : '')
    drawThumbnail(this.#parts.about, message)
    wordsReady(message)?.then(() => this.draw(chat))
    return !about || message !== null
  }
}
