import { element, icon, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { direction, t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { placeOfMessage, routeOf } from '../../base/route.js'
import { richText } from '../../base/text/rich-text.js'
import { isText, kindOf, nameOf } from '../../base/text/summary.js'
import { clock, day } from '../../base/text/time.js'
import { openDialog } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { closeWith } from '../close-with.js'
import { current } from '../gone.js'
import { download } from './download.js'
import { pictureURL } from './pictures.js'
import { Zoom } from './zoom.js'

export const styles = 'conversation/styles/viewer.css'

const TAGS = { picture: 'img', video: 'video', audio: 'audio' }
const SWIPE_PIXELS = 60
/** A longer caption is cut. The chat shows all of it. */
const MAX_CAPTION = 2000

/** Shows a picture, plays a video or a sound, and saves anything else. `among` gives the messages to go through. */
export function show(file, chat, message, among) {
  if (TAGS[kindOf(file)]) new Viewer(chat, among).show({ message, index: message.attachments.indexOf(file), file })
  else attempt(save(file))
}

/** Fills the screen with one file, and goes on to the other photos and videos of the messages that are loaded. */
class Viewer {
  #chat
  #among
  /** `{ message, index, file }`. A file gets its id only with the upload, so it is known by its place. */
  #shown
  #stop
  #captionText = ''
  #stage = element('figure')
  #origin = element('small', { className: 'clip' })
  #zoom = new Zoom(this.#stage)
  #caption = element('div', { className: 'caption', dir: 'auto', tabIndex: 0, role: 'note' })
  #zoomOut = zoomButton('−', t('Zoom out'), () => this.#zoom.zoomOut())
  #zoomIn = zoomButton('+', t('Zoom in'), () => this.#zoom.zoomIn())
  #forward = action('forward', t('Forward'), () =>
    showDialog('conversation/dialogs/forward.js', this.#chat, this.#message))
  #showInChat = action('thread', t('Show in chat'), () => routeOf(this.#dialog).go(placeOfMessage(this.#message)))
  #previous = button('back', t('Previous'), () => this.#step(-1))
  #next = button('next', t('Next'), () => this.#step(1))
  #dialog = openDialog('', this.#previous, this.#stage, this.#next, this.#caption,
    element('footer', {}, this.#zoomOut, this.#zoomIn, this.#forward, this.#showInChat))

  constructor(chat, among) {
    this.#among = among
    this.#chat = chat
    this.#dialog.className = 'viewer'
    this.#dialog.querySelector('h2').after(
      this.#origin, button('download', t('Download'), () => attempt(save(this.#shown.file))))
    const right = direction() === 'rtl' ? -1 : 1
    this.#dialog.addEventListener('keydown', event => {
      const { key, target } = event
      if (event.ctrlKey || event.metaKey || event.altKey) return
      if (target !== this.#caption && this.#zoom.useKey(key)) return event.preventDefault()
      const step = { ArrowRight: right, ArrowLeft: -right }[key]
      if (step && !target.matches('video, audio')) this.#step(step)
    })
    onSwipe(this.#stage, way => this.#zoom.isZoomed || this.#step(-way * right))
    this.#dialog.addEventListener('close', chat.on('change', () => this.#drawMessage(this.#message)))
    // The chat has not loaded every message whose photos the viewer goes through.
    this.#dialog.addEventListener('close', roost.on('edited', ({ conversationId, seq, type, content, text }) => {
      const { message } = this.#shown
      if (conversationId !== message.conversationId || seq !== message.seq) return
      this.#shown.message = { ...message, type, content, text }
      this.#drawMessage(this.#message)
    }))
  }

  /** The message of the file, which may have been sent or edited since the viewer opened. */
  get #message() { return current(this.#chat, this.#shown.message) }

  #drawMessage(message) {
    this.#showInChat.hidden = !message.seq
    this.#forward.hidden = !message.seq || message.streaming || routeOf(this.#dialog).isFixed
    const text = isText(message) ? message.text : ''
    this.#caption.hidden = !text
    if (text !== this.#captionText) this.#caption.replaceChildren(richText(text, [], MAX_CAPTION))
    this.#captionText = text
  }

  async show(shown) {
    const { message, file } = this.#shown = shown
    this.#stop?.()
    this.#stop = closeWith(this.#chat, message, this.#dialog)
    write(this.#dialog.querySelector('h2'), this.#dialog.ariaLabel = file.name)
    this.#origin.replaceChildren(element('bdi', {}, nameOf(message.sender)),
      ` · ${day(message.sentAt, roost.now())} ${clock(message.sentAt)}`)
    // The keys must go on working when a button that has the focus goes.
    this.#dialog.focus()
    this.#previous.hidden = !this.#neighbour(-1)
    this.#next.hidden = !this.#neighbour(1)
    this.#stage.replaceChildren()
    this.#zoom.reset()
    this.#drawMessage(this.#message)
    const isPicture = kindOf(file) === 'picture'
    for (const control of [this.#zoomOut, this.#zoomIn]) control.hidden = !isPicture
    const address = isPicture ? pictureURL(file, message) : roost.fileURL(file)
    const media = await address.then(src => player(file, src), error => problem(explain(error)))
    if (shown === this.#shown && this.#dialog.open) this.#stage.replaceChildren(media)
  }

  #step(step) {
    const neighbour = this.#neighbour(step)
    if (neighbour) this.show(neighbour)
  }

  #neighbour(step) {
    const all = (this.#among?.() ?? this.#chat.messages)
      .flatMap(message => message.attachments.map((file, index) => ({ message, index, file })))
      .filter(({ file }) => ['picture', 'video'].includes(kindOf(file)))
    const shown = this.#shown
    const at = all.findIndex(({ message, index }) => message.id === shown.message.id && index === shown.index)
    return at < 0 ? undefined : all[at + step]
  }
}

const button = (name, label, onclick) =>
  element('button', { type: 'button', className: `icon ${name}`, onclick }, icon(name, label))

const action = (name, label, onclick) => element('button', { type: 'button', onclick }, icon(name), label)

const zoomButton = (sign, label, onclick) =>
  element('button', { type: 'button', className: 'zoom', ariaLabel: label, title: label, onclick }, sign)

const problem = text => element('p', { className: 'empty' }, text)

const player = (file, src) => element(TAGS[kindOf(file)], {
  src, alt: file.name, controls: true, autoplay: true, playsInline: true, draggable: false,
  onerror: ({ target }) => target.replaceWith(problem(t('This file cannot be shown here.'))),
})

/** Calls the listener with 1 after a swipe to the right, and with -1 after one to the left. */
function onSwipe(stage, listener) {
  let start
  stage.addEventListener('touchstart', ({ touches, target }) => {
    // Not while zooming or zoomed in, nor on the controls of a video.
    start = touches.length === 1 && visualViewport.scale < 1.05 && !target.matches('video, audio') ? touches[0] : null
  }, { passive: true })
  stage.addEventListener('touchend', ({ changedTouches: [end] }) => {
    const [x, y] = start ? [end.clientX - start.clientX, end.clientY - start.clientY] : [0, 0]
    if (Math.abs(x) > Math.max(SWIPE_PIXELS, Math.abs(y))) listener(Math.sign(x))
  })
}

/** By way of a blob: browsers ignore `download` on a link to another node, and would leave the page. */
async function save(file) {
  if (!file.blob) note(t('Downloading {file}…', { file: file.name }))
  // A blob has this page's origin, so it must never be opened as what its sender says it is.
  const href = URL.createObjectURL(new Blob([await download(file)], { type: 'application/octet-stream' }))
  element('a', { href, download: file.name }).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}
