import { arrange, element, icon, iconButton, parts, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { copy } from '../../base/markup.js'
import { withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { isEmoji } from '../../base/text/parse.js'
import { richText } from '../../base/text/rich-text.js'
import { bareNameOf, isText, nameOf, summary, textOf, wordsReady } from '../../base/text/summary.js'
import { clock, day, exact, sameDay, toTheSecond } from '../../base/text/time.js'
import { drawThumbnail } from '../attachments/message-file.js'
import { hueOf } from '../people/avatar.js'
import { writeName } from '../people/people.js'
import { messageMarks, messageParts, messageTexts, messageTools } from '../slots.js'
import { traitsOf } from './traits.js'

const TOGETHER_MS = 5 * 60_000
const LONG = 2000

const STATES = {
  sending: t('Waiting to be sent'), sent: t('Sent'), delivered: t('Delivered'), read: t('Read'), failed: t('Not sent'),
}

function goesOn(before, message, traits, chat) {
  if (before.kind || before.sender.id !== message.sender.id) return false
  const earlier = traitsOf(before, chat)
  return message.sentAt - before.sentAt < TOGETHER_MS && earlier.topic === traits.topic && !earlier.hasFooter &&
    senderOf(before, earlier) === senderOf(message, traits)
}

/** An alias stands only beside the sender's own name, so it forges no sender. */
const senderOf = ({ sender }, { alias = '' }) =>
  alias ? `\u2068${bareNameOf(sender)}\u2069 · \u2068${alias}\u2069` : bareNameOf(sender)

/** One message. What it is depends on itself and on the one before it: a day begins, or somebody goes on. */
export class ChatMessage extends HTMLElement {
  #parts
  /** Names the sender to screen readers where the bubble shows no name. */
  #spokenSender = element('span', { className: 'unseen' })
  #drawn = {}
  /** What somebody has watched grow is not folded up under their eyes. */
  #limit = LONG

  /** `place` is `{ before, unread, group, canSend, names, chat }`: the message before, whether unread ones begin here … */
  show(message, place) {
    const { before, unread, group, canSend, date } = place
    const drawn = this.#drawn
    const names = place.names(message).join('\n')
    this.#parts ??= this.#build()
    this.#offerStop(message.streaming && canSend)
    this.classList.toggle('read-only', !canSend)
    for (const tool of messageTools) this.#parts[tool.name].hidden = !tool.isOffered(message, place.chat)
    for (const part of messageParts) this.#drawOnDemand(part, place.chat, message)
    const isSame = drawn.message === message && drawn.names === names && drawn.date === date
    if (isSame && drawn.before === before && drawn.unread === unread) return
    const traits = traitsOf(message, place.chat)
    this.#drawn = { message, before, unread, names, date, traits }

    const newDay = !before || !sameDay(before.sentAt, message.sentAt)
    const joined = !newDay && !unread && goesOn(before, message, traits, place.chat)
    const introduced = group && !message.mine && !joined
    this.#parts.day.hidden = !newDay
    if (newDay) write(this.#parts.day, day(message.sentAt, roost.now()))
    this.#parts.unread.hidden = !unread
    this.classList.toggle('mine', message.mine)
    this.#parts.bubble.part.toggle('mine', message.mine)
    this.classList.toggle('mentions-me', message.mentionsMe)
    this.classList.toggle('group', group)
    this.classList.toggle('joined', joined)
    this.classList.toggle('failed', message.state === 'failed')
    this.#parts.avatar.hidden = this.#parts.sender.hidden = !introduced
    this.#spokenSender.hidden = introduced
    this.#spokenSender.dataset.sender = `${message.mine ? t('You') : senderOf(message, traits)}:`
    if (introduced) {
      this.#parts.avatar.show(message.sender)
      this.#parts.avatar.ariaLabel = nameOf(message.sender)
      this.#parts.avatar.dataset.person = this.#parts.sender.dataset.person = message.sender.id
      writeName(this.#parts.sender, senderOf(message, traits), message.sender)
      this.#parts.sender.style.setProperty('--hue', hueOf(message.sender.id))
    }
    if (!isSame) this.#drawMessage(message, drawn, names, place.chat)
  }

  get message() { return this.#drawn.message }

  #build() {
    this.role = 'listitem'
    this.tabIndex = -1
    this.append(copy('message'))
    this.querySelector('.bubble').before(this.#spokenSender)
    for (const { name, isAboveText } of messageParts) {
      const place = element('div', { hidden: true })
      place.dataset.part = name
      place.classList.toggle('above-text', Boolean(isAboveText))
      this.querySelector(isAboveText ? '.body' : '.meta').before(place)
    }
    for (const { name, label } of messageTools) {
      const button = iconButton(name, name, label(), { title: label(), tabIndex: -1 })
      button.dataset.do = name
      this.querySelector('[data-do=menu]').before(button)
    }
    return parts(this)
  }

  #offerStop(isOffered) {
    const { stop } = this.#parts
    if (stop.hidden !== isOffered) return
    if (stop.matches(':focus')) this.focus({ preventScroll: true })
    stop.hidden = !isOffered
  }

  /** A part whose code is loaded with the first message that has one. The calls keep their order while they wait. */
  #drawOnDemand({ name, module }, chat, message) {
    const part = this.#parts[name]
    if (message[name] || !part.hidden) withModule(module, ({ draw }) => draw(part, chat, message))
    part.hidden = !message[name]
  }

  #drawMessage(message, drawn, names, chat) {
    if (message.streaming) this.#limit = Infinity
    this.ariaBusy = message.streaming || null
    this.classList.toggle('interrupted', message.interrupted)
    this.#drawQuote(message)
    // A reaction must not close what somebody has unfolded, nor end their selection.
    const isOther = ['text', 'type', 'deleted', 'streaming'].some(key => message[key] !== drawn.message?.[key])
    if (isOther || names !== drawn.names) this.#drawText(message, names ? names.split('\n') : [])
    this.#parts.forwarded.hidden = !message.forwarded || message.deleted
    this.#drawFiles(message)
    write(this.#parts.remark, remark(message, this.#drawn.traits))
    write(this.#parts.time, clock(message.sentAt))
    this.#parts.time.hidden = Boolean(message.waiting)
    this.#parts.time.title = exact(message.sentAt)
    this.#parts.timer.toggleAttribute('hidden', !message.expiresAt)
    this.#drawState(message)
    this.#drawReactions(message)
    for (const drawMark of messageMarks) drawMark(this, chat, drawn.message)
  }

  #drawText(message, names) {
    const { text } = this.#parts
    const readable = isText(message) && !message.deleted
    const shownParts = messageParts.filter(({ name }) => message[name])
    this.classList.toggle('note', !readable && !shownParts.some(part => part.replacesText))
    const isAlone = this.#parts.quote.hidden && !message.attachments[0] && !message.streaming &&
      !shownParts.some(part => part.hasTextAsTitle)
    this.classList.toggle('emoji', readable && isAlone && isEmoji(message.text))
    if (!readable) return write(text, summary(message))
    const limit = this.#limit === LONG ? this.#drawn.traits.foldedLength ?? LONG : this.#limit
    if (messageTexts.some(draw => draw(text, message))) return
    if (message.type !== 'markdown') return drawPlain(text, message, names, limit)
    // The parser answers later, so it gets an element of its own, which leaves the page with a deleted message.
    const view = text.querySelector('roost-markdown') ?? element('roost-markdown')
    if (!view.parentNode) text.replaceChildren(view)
    const fallBack = () => drawPlain(view, message, names, limit)
    view.wanted = { message, names, limit, fallBack }
    withModule('base/markdown/view.js', ({ showMarkdown }) => showMarkdown(view))
    if (!view.className) fallBack()
  }

  #drawQuote({ replyTo, deleted }) {
    this.#parts.quote.hidden = !replyTo || deleted || Boolean(this.#drawn.traits.hidesQuote)
    wordsReady(replyTo?.message)?.then(() => this.#drawQuote(this.message))
    const sender = replyTo?.message?.sender
    this.#parts.quote.classList.toggle('named', Boolean(sender))
    if (sender) this.#parts.quote.style.setProperty('--hue', hueOf(sender.id))
    write(this.#parts.quoteName, sender ? nameOf(sender) : replyTo ? t('Earlier message') : '')
    write(this.#parts.quoteText, replyTo?.message ? summary(replyTo.message) : replyTo ? t('Show it') : '')
    drawThumbnail(this.#parts.quote, this.#parts.quote.hidden ? null : replyTo.message)
  }

  #drawFiles(message) {
    const { attachments, progress } = message
    this.#parts.files.parentElement.hidden = !attachments.length
    // By their place: a file gets its id with the upload, and must not flicker then.
    const places = attachments.map((file, id) => ({ id, file }))
    arrange(this.#parts.files, places, () => element('roost-file'), (shown, { file }) => shown.show(file, message))
    this.#parts.progress.hidden = progress === null
    this.#parts.progress.value = progress
  }

  #drawState({ mine, deleted, state }) {
    const shown = mine && !deleted ? state : ''
    if (this.#parts.state.dataset.state === shown) return
    this.#parts.state.dataset.state = shown
    this.#parts.state.replaceChildren(...(shown ? [icon(shown, STATES[shown])] : []))
  }

  #drawReactions({ reactions }) {
    this.#parts.reactions.hidden = !reactions.length
    const make = ({ id }) => element('button', { type: 'button', tabIndex: -1, value: id })
    arrange(this.#parts.reactions, reactions.map(each => ({ ...each, id: each.emoji })), make, (chip, reaction) => {
      const { emoji, count, mine } = reaction
      delete chip.dataset.who
      Object.assign(chip, { ariaPressed: mine, ariaLabel: `${emoji} ${count}` })
      write(chip, count > 1 ? `${emoji} ${count}` : emoji)
    })
  }
}

function drawPlain(root, message, names, limit) {
  const text = textOf(message)
  root.replaceChildren(richText(text, names, limit))
  if (text.length <= limit) return
  const all = () => root.replaceChildren(richText(text, names))
  root.append('…', element('button', { type: 'button', className: 'link', onclick: all }, t('Read more')))
}

function remark({ state, error, waiting, deleted, editedAt, interrupted, attachments }, { remarks }) {
  if (state === 'failed') return explain(error, attachments.some(file => !file.id) ? 'upload' : 'send')
  if (waiting) return t('Slow mode: waiting until {time}', { time: toTheSecond(waiting.until) })
  return [...remarks, editedAt && !deleted && t('Edited'), interrupted && t('Interrupted')].filter(Boolean).join(' · ')
}

customElements.define('roost-message', ChatMessage)
