import { chooseFiles, element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { isPicture, kindOf } from '../../base/text/summary.js'
import { openMenu } from '../../base/ui/menu.js'
import { note } from '../../base/ui/notes.js'
import { refusesSize } from '../composer/outgoing.js'
import { fileLabel, playerOf } from './message-file.js'
import { forSending, isPhoto } from './photo.js'

const MAX_FILES = 100

/** The files that go with the next message: chosen, pasted, dropped, photographed or recorded. Tells by `change`. */
export class FileTray extends HTMLElement {
  #files = []
  #items = element('div')
  #asFiles = element('input', { type: 'checkbox', onchange: () => this.#checkOriginals() })
  #choice = element('label', { hidden: true }, this.#asFiles, t('Send as file'),
    element('small', {}, t('The original, which may say where it was taken')))

  get files() { return this.#files }

  /** Pictures and videos are to be sent as they are. */
  get asFiles() { return this.#asFiles.checked }

  connectedCallback() {
    this.append(this.#items, this.#choice)
    /** @type {HTMLElement} */
    const view = this.closest('roost-view, roost-thread')
    view.dataset.dropping = t('Drop files to attach them')
    const take = (event, data) => {
      const files = [...data.files]
      if (!files.length) return
      const entries = [...data.items].filter(({ kind }) => kind === 'file').map(item => item.webkitGetAsEntry?.())
      const folder = entries.find(entry => entry?.isDirectory)
      if (folder) note(t('{file} is a folder. Compress it, or choose the files in it.', { file: folder.name }))
      // Cells of a spreadsheet come as a text and as a picture. A copied file comes with its name, which is no message.
      const text = event.type === 'paste' && data.getData('text/plain').trim()
      if (!text || files.every(({ name }) => text.includes(name))) event.preventDefault()
      this.#add(files.filter((_, index) => !entries[index]?.isDirectory))
    }
    view.addEventListener('paste', event => take(event, event.clipboardData))
    view.addEventListener('drop', event => take(event, event.dataTransfer))
    view.addEventListener('dragover', event => {
      if (view.classList.toggle('dropping', event.dataTransfer.types.includes('Files'))) event.preventDefault()
    })
    for (const end of ['drop', 'dragleave']) view.addEventListener(end, () => view.classList.remove('dropping'))
  }

  /** `more` are further entries of the menu. */
  offer(place, ...more) {
    const choose = properties => chooseFiles(properties, files => this.#add(files))
    // Phones have a better camera app than a page can be.
    const photograph = () => 'capture' in HTMLInputElement.prototype
      ? choose({ accept: 'image/*', capture: 'environment' })
      : show('conversation/attachments/camera.js', photo => this.#add([photo]))
    openMenu(t('Attach'), [
      ['file', t('Photo or file'), () => choose({ multiple: true })], ['camera', t('Camera'), photograph], ...more,
    ], place)
  }

  show(files, asFiles) {
    const isSame = files.length === this.#files.length && files.every((file, index) => file === this.#files[index])
    this.#files = files
    this.#asFiles.checked = asFiles
    this.hidden = !files.length
    if (isSame) return
    this.#items.replaceChildren(...files.map((file, index) => this.#item(file, index)))
    this.#choice.hidden = !files.some(file => isPhoto(file) || kindOf(file) === 'video')
    // Photos are ready by the time they are sent.
    for (const file of files) forSending(file).then(sent => this.#files.includes(file) && this.#check(file, sent))
  }

  /** A photo may fit only once it is scaled down. A recording stays whatever its size, since there is no other copy. */
  #check(file, sent) {
    if (refusesSize(sent ?? file) && !file.blob) this.#change(this.#files.filter(other => other !== file))
    else if (sent !== file) this.#choice.hidden = false
  }

  #checkOriginals() {
    if (this.asFiles && this.#files.some(refusesSize)) this.#asFiles.checked = false
  }

  #add(files) {
    const all = [...this.#files]
    for (const file of files) {
      if (!file.size) note(t('{file} is empty.', { file: file.name }))
      else if (all.length >= MAX_FILES) note(t('You can send {count} files at once.', { count: MAX_FILES }))
      else all.push(file)
    }
    this.#change(all)
  }

  #change(files) {
    this.show(files, this.asFiles && files.length > 0)
    this.dispatchEvent(new Event('change'))
  }

  #item(file, index) {
    const onclick = () => this.#change(this.#files.filter((_, other) => other !== index))
    return element('div', {}, preview(file),
      element('button', { type: 'button', className: 'icon', onclick },
        icon('close', t('Remove {name}', { name: file.name }))))
  }
}

function preview(file) {
  const label = element('div', { className: 'file' }, ...fileLabel(file))
  if (!isPicture(file)) return kindOf(file) === 'voice' ? playerOf(file, 0, label) : label
  const src = URL.createObjectURL(file)
  const release = () => URL.revokeObjectURL(src)
  return element('img', { src, alt: file.name, onload: release, onerror: release })
}

customElements.define('roost-tray', FileTray)
