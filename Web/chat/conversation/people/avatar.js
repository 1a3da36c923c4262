import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { HERE } from '../../base/storage.js'
import { loadPictures } from '../attachments/message-file.js'

const RETRY_MS = 3000
const ATTEMPTS = 3

const inView = new IntersectionObserver(entries => {
  for (const { target, isIntersecting } of entries) if (isIntersecting) /** @type {UserAvatar} */ (target).load()
})

/** A picture, or the first letters of a name on a colour that stays with the person. */
export class UserAvatar extends HTMLElement {
  #shown
  #drawing
  /** An uploaded photo that is still to be loaded. */
  #wanted = null
  #failures = 0

  /** `who` is a person or a conversation: what has an id, an avatar and a name or title. */
  show(who) {
    if (who === this.#shown) return
    this.#shown = who
    const online = (who.peer ?? who).online === true
    this.toggleAttribute('online', online)
    this.toggleAttribute('quiet', (who.peer ?? who).quiet === true)
    this.toggleAttribute('inactive', (who.peer ?? who).disabled === true)
    this.toggleAttribute('group', who.type === 'group' || who.type === 'channel')
    const name = who.title ?? who.name
    const drawing = JSON.stringify([who.avatar, name, who.visibility])
    if (drawing === this.#drawing) return
    this.#drawing = drawing
    this.style.setProperty('--hue', hueOf((who.peer ?? who).id))
    this.replaceChildren(initials(name))
    if (who.visibility === 'open') this.prepend(icon('globe', t('Open group')))
    this.#wanted = who.avatar?.startsWith('upload:') ? who.avatar : null
    this.#failures = 0
    // Only from here: a picture from elsewhere would tell its owner who looks at it, and from where.
    if (/^(data:image\/|\/api\/files\/)/.test(who.avatar ?? '')) this.#cover(who.avatar.replace(/^\//, () => HERE))
    else this.connectedCallback()
  }

  connectedCallback() {
    if (this.#wanted && this.isConnected) inView.observe(this)
  }

  disconnectedCallback() { inView.unobserve(this) }

  async load() {
    const [avatar, drawing] = [this.#wanted, this.#drawing]
    this.#wanted = null
    inView.unobserve(this)
    if (!avatar) return
    try {
      const address = await (await loadPictures()).avatarURL(avatar, this.#failures > 0)
      if (drawing === this.#drawing) await this.#cover(address).decode()
    } catch (error) {
      // Without a connection it is worth waiting.
      if (drawing !== this.#drawing || (!error.retryable && ++this.#failures >= ATTEMPTS)) return
      this.#wanted = avatar
      setTimeout(() => this.connectedCallback(), RETRY_MS)
    }
  }

  /** The initials stay below, for as long as there is no picture. */
  #cover(src) {
    const picture = element('img', {
      src, alt: '', onload: () => picture.previousSibling?.remove(), onerror: () => picture.remove(),
    })
    return this.appendChild(picture)
  }
}

const letters = new Intl.Segmenter(undefined, { granularity: 'grapheme' })

function initials(name) {
  const words = name.split(/\s+/).filter(word => /^[\p{L}\p{N}]/u.test(word))
  const chosen = words.length > 1 ? [words[0], words.at(-1)] : [words[0] ?? name]
  // Arabic letters would join, and read as a word.
  const between = /\p{sc=Arab}/u.test(name) ? '\u200c' : ''
  return chosen.map(word => [...letters.segment(word)][0]?.segment ?? '').join(between).toUpperCase()
}

export const hueOf = id => [...id].reduce((sum, character) => (sum * 31 + character.codePointAt(0)) % 360, 7)

customElements.define('roost-avatar', UserAvatar)
