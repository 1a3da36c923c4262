import { legend, partitionStrip } from '../charts/partitions.js'
import { latest } from '../model/history.js'
import { html } from '../draw/elements.js'
import { bytes, count, duration, rate } from '../draw/words.js'
import { sign } from './sign.js'

const { section, h2, ul, li, div, a, span, dl, dt, dd, p } = html

/**
 * How a node is, in one word and sign.
 * @param {import('../model/look.js').NodeLook} node
 * @returns {[import('../model/overview.js').Level | 'good', string]}
 */
export function stateOf(node) {
  if (node.status === 'dead') return ['bad', 'down']
  if (node.status === 'left') return node.says ? ['note', 'drained'] : ['warn', 'stopped']
  if (node.status === 'suspect') return ['warn', 'does not answer']
  const storage = node.says?.cluster?.storage
  if (storage?.full) return ['bad', 'disk full']
  if (storage?.stalled) return ['bad', 'disk hangs']
  if (storage?.waiting_rows) return ['bad', 'damaged']
  if (node.ring === 'leaving') return ['note', 'leaving']
  const phase = node.says?.cluster?.status ?? 'serving'
  return phase === 'serving' ? ['good', 'serves'] : ['note', phase]
}

/**
 * Each node with its partitions and what it does.
 * @param {import('../model/watch.js').Watch} watch
 */
export function nodes({ look, history }) {
  if (!look) return null
  return section(
    { class: 'nodes' },
    h2('Nodes and their partitions'),
    ul(
      { class: 'rows' },
      look.nodes.map((node) => {
        const [level, word] = stateOf(node)
        return li(
          { 'data-key': node.id, class: level },
          div(
            { class: 'name' },
            sign(level),
            a({ href: `#/nodes/${node.id}` }, node.id),
            span({ class: 'word' }, word),
          ),
          partitionStrip(look, node),
          figures(node, history),
        )
      }),
    ),
    p(
      { class: 'legend' },
      legend().map(([sample, words]) => span(sample, words)),
    ),
  )
}

/** @param {import('../model/look.js').NodeLook} node @param {import('../model/history.js').History} history */
function figures({ id, leads }, history) {
  // A node that is down has them all, as dashes: the first row's headings stand for every row.
  const shown = [
    ['leads', count(leads), 'Partitions that this node leads'],
    [
      'accepted',
      rate(latest(history.rate('roost_messages_accepted_total', id))),
      'Messages a second that clients of this node sent',
    ],
    ['sessions', count(latest(history.gauge('roost_sessions', id))), 'Devices connected to this node'],
    [
      'write',
      duration(latest(history.quantile('roost_commit_seconds', id))),
      '99 of 100 writes were synced within this time',
    ],
    ['memory', bytes(latest(history.gauge('process_resident_memory_bytes', id))), 'Resident memory of the process'],
  ]
  return dl(
    { class: 'figures' },
    shown.map(([name, value, title]) => div({ title }, dt(name), dd(value))),
  )
}
