import { element } from './dom.js'
import { HERE } from './storage.js'

/** A picture, or the first letters of a name on a colour that stays with the person. */
export class UserAvatar extends HTMLElement {
  #shown
  #drawing

  /** `who` is a person or a conversation: what has an id, an avatar and a name or title. */
  show(who) {
    if (who === this.#shown) return
    this.#shown = who
    const online = (who.peer ?? who).online === true
    this.toggleAttribute('online', online)
    const name = who.title ?? who.name
    const drawing = JSON.stringify([who.avatar, name])
    if (drawing === this.#drawing) return
    this.#drawing = drawing
    this.style.setProperty('--hue', hueOf((who.peer ?? who).id))
    this.replaceChildren(pictureOf(who.avatar) ?? initials(name))
  }
}

/** Only from here: a picture from elsewhere would tell its owner who looks at it, and from where. */
function pictureOf(address) {
  if (!/^(data:image\/|\/api\/files\/)/.test(address ?? '')) return null
  return element('img', { src: address.replace(/^\//, () => HERE), alt: '', loading: 'lazy' })
}

const letters = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

function initials(name) {
  const words = name.split(/\s+/).filter(word => /^[\p{L}\p{N}]/u.test(word))
  const chosen = words.length > 1 ? [words[0], words.at(-1)] : [words[0] ?? name]
  return chosen.map(word => [...letters.segment(word)][0]?.segment ?? '').join('').toUpperCase()
}

export const hueOf = id => [...id].reduce((sum, character) => (sum * 31 + character.codePointAt(0)) % 360, 7)

customElements.define('roost-avatar', UserAvatar)
