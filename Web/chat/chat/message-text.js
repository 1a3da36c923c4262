import { load } from '../dialogs/show.js'
import { element } from '../dom.js'
import { t } from '../language.js'
import { markdownWords } from '../text/markdown-words.js'
import { richText } from '../text/rich-text.js'

/**
 * Draws the text of a message. What comes after `limit` characters waits behind a button.
 * @param {HTMLElement} root @param {import('/client.js').Message} message @param {string[]} names @param {number} limit
 */
export function drawText(root, { type, text, streaming, interrupted }, names, limit) {
  if (type !== 'markdown') return drawPlain(root, text, names, limit)
  const goesOn = streaming || interrupted
  // The parser answers later. Its element leaves the page with a deleted message, and has the bare words until then.
  /** @type {HTMLElement & { wanted?: import('../markdown/view.js').Wanted }} */
  const view = root.querySelector('roost-markdown') ?? element('roost-markdown', {}, markdownWords(text, goesOn))
  if (!view.parentNode) root.replaceChildren(view)
  // Loads may end in any order, so each shows the latest text.
  view.wanted = { text, names, goesOn, limit, fallBack: () => drawPlain(view, text, names, limit) }
  load('../markdown/view')
    .then((/** @type {any} */ module) => module.showMarkdown(view, view.wanted), () => view.wanted?.fallBack())
}

/** @param {HTMLElement} root @param {string} text @param {string[]} names @param {number} limit */
function drawPlain(root, text, names, limit) {
  root.replaceChildren(richText(text, names, limit))
  if (text.length <= limit) return
  const all = () => root.replaceChildren(richText(text, names))
  root.append('…', element('button', { type: 'button', className: 'link', onclick: all }, t('Read more')))
}
