import { element } from '../dom.js'
import { LOAD_PATIENCE_MS, nextMessage, startWorker } from '../start-worker.js'
import { FILES } from '../storage.js'
import { grammarOf } from './languages.js'

/** @typedef {import('./runs.js').Run} Run */

export const styles = 'base/code/code.css'

const SCRIPT = new URL('base/code/worker.js', FILES)
/** If colouring a block takes longer than this, Prism's worker is ended, and the block stays plain. */
const PATIENCE_MS = 3000
/** The code after this many characters stays plain. */
const MAX_LENGTH = 50_000
/** A growing block is coloured again at most this often. */
const REST_MS = 200

/** @type {Map<HTMLElement, string>} The blocks that wait for their turn, each once, with their grammars. */
const waiting = new Map()
/** @type {WeakSet<HTMLElement>} Prism has run out of time on these blocks, so they are not tried again as they grow. */
const tooSlow = new WeakSet()
/** @type {Worker | undefined} */
let worker
let isBusy = false

/**
 * Colours the text of an element, some time later. It stays plain if the language is unknown, or if Prism cannot be
 * loaded or takes too long.
 * @param {HTMLElement} code @param {string} language
 */
export function color(code, language) {
  const grammar = grammarOf(language)
  if (!grammar) return
  waiting.set(code, grammar)
  // The caller has yet to put a new block into the page.
  queueMicrotask(colorWaiting)
}

async function colorWaiting() {
  if (isBusy) return
  isBusy = true
  for (const [code, grammar] of waiting) {
    waiting.delete(code)
    if (!code.isConnected || tooSlow.has(code)) continue
    await colorBlock(code, grammar).catch(() => {
      // A worker remembers an import that has failed, so the next block gets a new one.
      worker?.terminate()
      worker = undefined
    })
    if (code.closest('[aria-busy=true]')) await new Promise(resolve => setTimeout(resolve, REST_MS))
  }
  isBusy = false
}

/** @param {HTMLElement} code @param {string} grammar */
async function colorBlock(code, grammar) {
  worker ??= await startWorker(SCRIPT)
  worker.postMessage({ grammar })
  if (!await nextMessage(worker, LOAD_PATIENCE_MS)) throw new Error('the grammar has failed to load')
  const text = (code.textContent ?? '').slice(0, MAX_LENGTH)
  worker.postMessage({ grammar, text })
  const runs = await nextMessage(worker, PATIENCE_MS).catch(error => {
    tooSlow.add(code)
    throw error
  })
  if (!runs || !code.textContent?.startsWith(text)) return
  if (!mayBeSelected(code)) return paint(code, runs)
  document.addEventListener('selectionchange', () => color(code, grammar), { once: true })
}

/**
 * Whether the user's selection may begin or end in a block, where new nodes would destroy it. Browsers disagree about
 * the ends of a selection in a shadow root, so this compares the text.
 * @param {HTMLElement} code
 */
function mayBeSelected(code) {
  const lines = String(getSelection()).trim().split('\n')
  return [lines[0], lines.at(-1)].some(line => line && code.textContent?.includes(line))
}

/**
 * Cuts the element's own text into runs. The first nodes stay if they are right, as most are in a growing block.
 * @param {HTMLElement} code @param {Run[]} runs
 */
function paint(code, runs) {
  const text = code.textContent ?? ''
  let end = 0
  const nodes = runs.map(({ length, color }) => {
    const piece = text.slice(end, end + length)
    end += length
    return color ? element('span', { className: `code-${color}` }, piece) : new Text(piece)
  })
  if (end < text.length) nodes.push(new Text(text.slice(end)))
  const shown = [...code.childNodes]
  let kept = 0
  while (nodes[kept]?.isEqualNode(shown[kept] ?? null)) kept++
  for (const node of shown.slice(kept)) node.remove()
  code.append(...nodes.slice(kept))
}
