import { show } from '../dialogs/show.js'
import { element, icon } from '../dom.js'
import { openMenu } from '../menu.js'
import { note } from '../notes.js'
import { isPicture } from '../text/summary.js'
import { fileLabel } from './message-file.js'

const MAX_FILES = 10

/** The files that go with the next message: chosen, pasted, dropped or photographed. Tells by `change`. */
export class FileTray extends HTMLElement {
  #files = []

  get files() { return this.#files }

  connectedCallback() {
    const view = this.closest('chat-view')
    const take = (event, { files }) => {
      if (!files.length) return
      event.preventDefault()
      this.#add(files)
    }
    view.addEventListener('paste', event => take(event, event.clipboardData))
    view.addEventListener('drop', event => take(event, event.dataTransfer))
    view.addEventListener('dragover', event => {
      if (view.classList.toggle('dropping', event.dataTransfer.types.includes('Files'))) event.preventDefault()
    })
    for (const end of ['drop', 'dragleave']) view.addEventListener(end, () => view.classList.remove('dropping'))
  }

  offer(place) {
    const choose = properties => {
      const input = element('input', { type: 'file', onchange: () => this.#add(input.files), ...properties })
      input.click()
    }
    // Phones have a better camera app than a page can be.
    const photograph = () => 'capture' in HTMLInputElement.prototype
      ? choose({ accept: 'image/*', capture: 'environment' })
      : show('camera', photo => this.#add([photo]))
    openMenu('Attach', [['Photo or file', () => choose({ multiple: true })], ['Camera', photograph]], place)
  }

  clear() {
    this.#files = []
    this.replaceChildren()
  }

  #add(files) {
    for (const file of files) {
      if (!file.size) note(`${file.name} is empty.`)
      else if (this.#files.length === MAX_FILES) note(`A message can have ${MAX_FILES} files.`)
      else {
        this.#files.push(file)
        this.append(this.#item(file))
      }
    }
    this.dispatchEvent(new Event('change'))
  }

  #item(file) {
    const onclick = () => {
      this.#files.splice([...this.children].indexOf(item), 1)
      item.remove()
      this.dispatchEvent(new Event('change'))
    }
    const item = element('div', {},
      isPicture(file) ? thumbnail(file) : element('div', { className: 'file' }, ...fileLabel(file)),
      element('button', { type: 'button', className: 'icon', onclick }, icon('close', `Remove ${file.name}`)))
    return item
  }
}

function thumbnail(file) {
  const src = URL.createObjectURL(file)
  const release = () => URL.revokeObjectURL(src)
  return element('img', { src, alt: file.name, onload: release, onerror: release })
}

customElements.define('file-tray', FileTray)
