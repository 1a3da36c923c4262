import { sparkline } from '../charts/sparkline.js'
import { latest } from '../model/history.js'
import { html } from '../draw/elements.js'
import { count, duration, rate } from '../draw/words.js'

const { dl, div, dt, dd, p } = html

/**
 * `floor` is the least that the scale of the chart reaches up to, so that little does not look like much.
 * @typedef {{
 *   name: string, means: string, metric: string, kind: 'gauge' | 'rate' | 'quantile', floor: number,
 *   write: (value: number | null) => string, headline?: (nodes: import('../model/look.js').NodeLook[]) => string
 * }} VitalSign
 */

/**
 * Nodes keep the history of these: see `MetricsHistory.swift`.
 * @type {VitalSign[]}
 */
const vitalSigns = [
  {
    name: 'Messages accepted',
    means: 'Messages that clients sent, each safe on a majority of its replicas.',
    metric: 'roost_messages_accepted_total',
    kind: 'rate',
    floor: 10,
    write: rate,
  },
  {
    name: 'Messages delivered',
    means: 'Messages written to devices: one for each device that gets it.',
    metric: 'roost_messages_delivered_total',
    kind: 'rate',
    floor: 10,
    write: rate,
  },
  {
    name: 'Time to write',
    means: 'Of 100 writes to the slowest disk, 99 were done within this time. Every message waits for one.',
    metric: 'roost_commit_seconds',
    kind: 'quantile',
    floor: 0.01,
    write: duration,
  },
  {
    name: 'Sessions',
    means: 'Devices that are connected.',
    metric: 'roost_sessions',
    kind: 'gauge',
    floor: 10,
    write: count,
  },
  {
    name: 'Elections',
    means: 'How often nodes stood to replace a lost leader. Some are normal when a node goes; they must end.',
    metric: 'roost_failover_elections_total',
    kind: 'rate',
    floor: 1,
    write: (value) => (value ? `${count(value * 60)}/min` : 'none'),
    // They are over in a moment, often before somebody opens the page, so the nodes remember them.
    headline(nodes) {
      const elections = nodes.reduce((sum, { says }) => sum + (says?.cluster?.recent?.elections ?? 0), 0)
      return `${count(elections)} in 3 min`
    },
  },
]

/**
 * What the cluster does, as lines of up to an hour, with a mark where something went wrong.
 * @param {import('../model/watch.js').Watch} watch
 * @param {string} [node] of one node alone
 */
export function vitals({ history, changes, look }, node) {
  // The warning about few replicas describes a setting, not something that happened at that time.
  const marks = changes.filter(({ isGood, text }) => !isGood && !text.startsWith('replication is')).map(({ at }) => at)
  const nodes = look?.nodes.filter(({ id }) => !node || id === node) ?? []
  const { span } = history
  const shown = `last ${duration(span)}`
  const charts = dl(
    { class: 'vitals' },
    vitalSigns
      .filter(({ metric }) => history.has(metric))
      .map(({ name, means, metric, kind, floor, write, headline }) => {
        const points = history[kind](metric, node)
        const highest = Math.max(...points.map((point) => point.value ?? 0))
        return div(
          { 'data-key': name, title: `${means} At most ${write(highest)} in what is shown.` },
          dt(name),
          dd(headline ? headline(nodes) : write(latest(points))),
          dd(sparkline(points, { label: `${name}, the ${shown}`, span, floor, marks })),
        )
      }),
  )
  const isMarked = marks.some((at) => at > (look?.at ?? 0) - span)
  const aboutMarks = isMarked && ' A red line marks a problem listed under “What happened”.'
  return div(charts, p({ class: 'hint' }, `The ${shown}.`, aboutMarks))
}
