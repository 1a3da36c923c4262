import { copy, element, parts, write } from '../dom.js'
import { lastWords, names } from '../text/summary.js'
import { brief } from '../text/time.js'
import { roost } from '../roost.js'
import { addressOf } from '../route.js'

/** One conversation in the list: who, what was said last, and what is unread. */
export class ConversationRow extends HTMLElement {
  #parts
  #shown

  show(conversation, open) {
    this.#parts ??= this.#build()
    this.link.ariaCurrent = open ? 'page' : null
    if (conversation === this.#shown) return
    this.#shown = conversation

    const { avatar, title, time, last, timer, muted, pinned, unread } = this.#parts
    this.link.href = addressOf(conversation.id)
    avatar.show(conversation)
    write(title, conversation.title)
    write(time, brief(conversation.activeAt, roost.now()))
    writeLine(last, conversation.typing.length ? { words: [typing(conversation)] } : lastWords(conversation))
    last.classList.toggle('typing', conversation.typing.length > 0)
    timer.toggleAttribute('hidden', !conversation.ttl)
    muted.toggleAttribute('hidden', !conversation.muted)
    pinned.toggleAttribute('hidden', !conversation.pinned)
    unread.hidden = !conversation.unread
    write(unread, `${conversation.mentions ? '@ ' : ''}${conversation.unread > 999 ? '999+' : conversation.unread}`)
    unread.ariaLabel = `${conversation.unread} unread${conversation.mentions ? ', you are mentioned' : ''}`
    this.toggleAttribute('unread', conversation.unread > 0)
    this.toggleAttribute('muted', conversation.muted)
  }

  get conversation() { return this.#shown }

  get link() { return this.querySelector('a') }

  #build() {
    this.role = 'listitem'
    this.append(copy('conversation'))
    return parts(this)
  }
}

/**
 * The line below a row's title. Every second one of `words` is a match. The words decide the direction of the line, not
 * the name: otherwise their beginning is what gets cut off.
 */
export function writeLine(line, { by = '', words }) {
  const drawing = JSON.stringify([by, words])
  if (drawing === line.drawing) return
  line.drawing = drawing
  line.replaceChildren(element('bdi', {}, by), by && ': ',
    ...words.map((text, index) => index % 2 ? element('mark', {}, text) : text))
}

const typing = ({ type, typing }) => type === 'direct' ? 'typing…' : `${names(typing)} typing…`

customElements.define('roost-conversation', ConversationRow)
