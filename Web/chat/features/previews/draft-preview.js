import { element, icon } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { draftOf, keepDraft } from '../../conversation/drafts.js'
import { cardOf } from './card.js'
import { firstLink } from './link.js'

/**
 * @typedef {import('/client.js').LinkPreview} LinkPreview
 * @typedef {{ url: string, preview: LinkPreview | null, askedAt: number }} Link A draft's first link and its preview.
 *   In a draft, a null preview is one that the user has removed.
 * @typedef {HTMLElement & { preview?: LinkPreview | null }} Place Its `preview` is what the next message gets.
 */

export const styles = 'features/previews/previews.css'

const PAUSE_MS = 500
/** Nodes keep a picture that no message has only for a while, so an older preview is asked for again. */
const FRESH_MS = 3_600_000
/** The most fetched previews that are remembered. Beyond that, the oldest is dropped. */
const MAX_ANSWERS = 50

/** @type {WeakMap<Place, DraftPreview>} */
const previews = new WeakMap()

/**
 * Shows the preview of a draft's first link above the field, and asks for it once the typing pauses.
 * @param {Place} place @param {string | false | undefined} key names the draft, unless the field shows none
 * @param {HTMLTextAreaElement} field
 */
export function draw(place, key, field) {
  if (!previews.has(place)) previews.set(place, new DraftPreview(place, field))
  previews.get(place)?.show(key || null)
}

/** @param {Link} link */
const isStale = ({ preview, askedAt }) => Boolean(preview) && Math.abs(Date.now() - askedAt) > FRESH_MS

/** The preview of one composer. */
class DraftPreview {
  #place
  #field
  /** @type {string | null} */
  #key = null
  /** @type {Map<string, Link>} The latest answers by their links. A link that was refused has no preview here. */
  #answers = new Map()
  /** @type {{ key: string, url: string, stop: () => void } | null} The question that waits for its pause or answer. */
  #asking = null

  /** @param {Place} place @param {HTMLTextAreaElement} field */
  constructor(place, field) {
    this.#place = place
    this.#field = field
  }

  /** @param {string | null} key */
  show(key) {
    this.#key = key
    const url = key && firstLink(this.#field.value)
    /** @type {Link | null} */
    const kept = key && draftOf(key).link
    const known = kept && kept.url === url && !isStale(kept) ? kept : null
    // That a preview was removed is remembered while the link is being corrected, until the text is gone.
    if (key && kept && !known && (kept.preview || !this.#field.value)) keepDraft(key, { link: null })
    this.#draw(known?.preview ?? null)
    if (!known && this.#asking?.key === key && this.#asking?.url === url) return
    this.#asking?.stop()
    this.#asking = key && url && !known ? this.#askSoon(key, url) : null
  }

  /** @param {string} key @param {string} url */
  #askSoon(key, url) {
    const controller = new AbortController()
    const timer = setTimeout(async () => {
      const link = this.#place.isConnected ? await this.#ask(url, controller.signal) : null
      if (controller.signal.aborted || !this.#place.isConnected) return
      this.#asking = null
      if (!link?.preview) return
      keepDraft(key, { link })
      this.show(key)
    }, PAUSE_MS)
    const stop = () => {
      clearTimeout(timer)
      controller.abort()
    }
    return { key, url, stop }
  }

  /**
   * Null if no node has answered: then the next keystroke asks again.
   * @param {string} url @param {AbortSignal} signal @returns {Promise<Link | null>}
   */
  async #ask(url, signal) {
    const earlier = this.#answers.get(url)
    if (earlier && !isStale(earlier)) return earlier
    const preview = await roost.previewLink(url, { signal })
      .catch(({ code }) => ['rate_limited', 'invalid_field'].includes(code) ? null : undefined)
    if (preview === undefined) return null
    const link = { url, preview, askedAt: Date.now() }
    this.#answers.set(url, link)
    if (this.#answers.size > MAX_ANSWERS) this.#answers.delete(this.#answers.keys().next().value)
    return link
  }

  /** @param {LinkPreview | null} preview */
  #draw(preview) {
    if (this.#place.preview === preview) return
    this.#place.preview = preview
    this.#place.hidden = !preview
    if (!preview) return this.#place.replaceChildren()
    const remove = element('button', { type: 'button', className: 'icon', onclick: () => this.#remove() },
      icon('close', t('Remove the preview')))
    this.#place.replaceChildren(cardOf(preview), remove)
  }

  #remove() {
    keepDraft(this.#key, { link: { ...draftOf(this.#key).link, preview: null } })
    this.#field.focus()
    this.show(this.#key)
  }
}
