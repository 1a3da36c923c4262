import { svg } from '../draw/elements.js'
import { History } from '../model/history.js'

const [width, height] = [300, 48]
/** Seconds without a value after which the line has a gap. */
const gap = 2.5 * History.step

/**
 * The last `span` seconds as a line, the newest at the right.
 * @param {import('../model/history.js').Point[]} points
 * @param {{ label: string, span: number, floor?: number, marks?: number[] }} options `floor`: the least that the scale
 *   reaches up to; `marks`: when something went wrong
 */
export function sparkline(points, { label, span, floor = 1, marks = [] }) {
  const end = points.at(-1)?.at ?? 0
  const top = scale(Math.max(floor, ...points.map((point) => point.value ?? 0)))
  const x = (/** @type {number} */ at) => round(width - ((end - at) / span) * width)
  const y = (/** @type {number} */ value) => round(height - 1 - (value / top) * (height - 3))
  const runs = unbroken(points)
  const lines = runs.map((run) => run.map(({ at, value }) => `${x(at)} ${y(value)}`).join('L'))
  const areas = runs.map((run, index) => `M${x(run[0].at)} ${height}L${lines[index]}V${height}Z`)
  return svg.svg(
    {
      class: 'sparkline',
      viewBox: `0 0 ${width} ${height}`,
      preserveAspectRatio: 'none',
      role: 'img',
      'aria-label': label,
    },
    marks.filter((at) => at > end - span).map((at) => svg.path({ class: 'mark', d: `M${x(at)} 0V${height}` })),
    svg.path({ class: 'area', d: areas.join('') }),
    svg.path({ class: 'line', d: lines.map((line) => `M${line}`).join('') }),
  )
}

const round = (/** @type {number} */ value) => Math.round(value * 10) / 10

/**
 * The next of 1, 2, 5, 10 …, so that the scale rests while the values move.
 * @param {number} value
 */
function scale(value) {
  const power = 10 ** Math.floor(Math.log10(value))
  return [1, 2, 5, 10].map((step) => step * power).find((step) => step >= value) ?? value
}

/** @param {import('../model/history.js').Point[]} points */
function unbroken(points) {
  /** @type {{ at: number, value: number }[][]} */
  const runs = []
  let last = -Infinity
  for (const { at, value } of points) {
    if (value === null) continue
    if (at - last > gap) runs.push([])
    runs[runs.length - 1].push({ at, value })
    last = at
  }
  return runs
}
