import { element } from '../dom.js'
import { t } from '../language.js'
import { markdownWords } from '../text/markdown-words.js'
import { wordsReady } from '../text/summary.js'
import { draw } from './draw.js'
import { ask } from './reader.js'

/**
 * @typedef {object} Wanted
 * @property {import('/client.js').Message} message
 * @property {string[]} names those who are mentioned
 * @property {number} limit how many characters are shown before "Read more"
 * @property {() => void} fallBack shows the text as it was written
 */

export const styles = 'base/markdown/markdown.css'

/** A growing text rests this many times as long as its last drawing took, so one huge block cannot fill the thread. */
const REST_FACTOR = 4
const MAX_REST_MS = 1000
const NOTHING = { text: '', count: 0 }

/** @type {WeakMap<HTMLElement, MarkdownView>} */
const views = new WeakMap()

/** @param {Wanted} wanted */
const isUnfinished = ({ message }) => message.streaming || message.interrupted

/**
 * Draws the latest text of an element. Until the parser has answered for the first time, it shows the bare words.
 * @param {HTMLElement & { wanted: Wanted }} root
 */
export function showMarkdown(root) {
  const { wanted } = root
  // The menu of the message will need them too.
  wordsReady(wanted.message)
  if (!views.has(root)) {
    views.set(root, new MarkdownView(root))
    root.className = 'plain'
    root.replaceChildren(markdownWords(wanted.message.text, isUnfinished(wanted)))
  }
  views.get(root)?.show(wanted)
}

/** Keeps an element up with the latest text. Texts that come while one is being read are skipped. */
class MarkdownView {
  #root
  /** @type {Wanted | undefined} */
  #waiting
  #isBusy = false
  /** The beginning of a growing text that is not read again, and how many children show it. */
  #settled = NOTHING
  /** A text that the parser has failed on is not tried again for each piece. */
  #hasFailed = false

  /** @param {HTMLElement} root */
  constructor(root) { this.#root = root }

  /** @param {Wanted} wanted */
  async show(wanted) {
    this.#waiting = wanted
    if (this.#isBusy) return
    this.#isBusy = true
    for (let next; (next = this.#waiting);) {
      this.#waiting = undefined
      const took = await this.#update(next)
      const rest = Math.min(took * REST_FACTOR, MAX_REST_MS)
      if (next.message.streaming) await new Promise(resolve => setTimeout(resolve, rest))
    }
    this.#isBusy = false
  }

  /**
   * Returns the milliseconds that reading and drawing took.
   * @param {Wanted} wanted
   */
  async #update(wanted) {
    const { message: { text }, names, limit } = wanted
    const goesOn = isUnfinished(wanted)
    const settled = goesOn && text.startsWith(this.#settled.text) ? this.#settled : NOTHING
    let began = performance.now()
    const question = () => {
      began = performance.now()
      return this.#root.isConnected ? { text: text.slice(settled.text.length), names, goesOn, limit } : undefined
    }
    const answer = this.#hasFailed && goesOn ? null : await ask(question)
    this.#hasFailed = !answer
    this.#root.className = answer ? 'markdown' : 'plain'
    if (answer) {
      this.#draw(answer, settled, wanted)
    } else {
      this.#settled = NOTHING
      wanted.fallBack()
    }
    return performance.now() - began
  }

  /** @param {import('./read.js').Answer} answer @param {typeof NOTHING} before @param {Wanted} wanted */
  #draw({ parts, isCut, settled }, before, wanted) {
    draw(this.#root, parts, before.count)
    // Each block has the direction of its own text. What is inside follows it, so the marks of a list stay on one side.
    for (const block of this.#root.querySelectorAll(':scope > :not([dir])')) block.setAttribute('dir', 'auto')
    const text = wanted.message.text.slice(0, before.text.length + settled.length)
    this.#settled = { text, count: before.count + settled.count }
    if (!isCut) return
    const onclick = () => this.show({ ...wanted, limit: Infinity })
    this.#root.append(element('button', { type: 'button', className: 'link', onclick }, t('Read more')))
  }
}
