import { html } from '../draw/elements.js'
import { time } from './time.js'

const { section, h2, ol, li, p, details, summary } = html
const shown = 8

/**
 * What has changed since the page was opened, and what the node has logged before.
 * @param {import('../model/watch.js').Watch} watch
 */
export function happened({ changes }) {
  const lines = changes.map((change) =>
    li({ 'data-key': change.key, class: change.isGood ? 'good' : 'bad' }, time(change.at), ' ', change.text),
  )
  return section(
    { class: 'happened' },
    h2('What happened'),
    lines.length ? ol(lines.slice(0, shown)) : p({ class: 'hint' }, 'Nothing since this node started.'),
    lines.length > shown && details(summary('Earlier'), ol(lines.slice(shown))),
  )
}
