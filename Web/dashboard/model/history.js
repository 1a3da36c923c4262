import { quantile } from './metrics.js'

/**
 * `value` is null where nobody has said it.
 * @typedef {{ at: number, value: number | null }} Point
 * @typedef {import('./metrics.js').Metrics} Metrics
 */

/** What the nodes counted in the last hour, as series. Each is of one node, or of all together. */
export class History {
  /** Seconds that are kept. */
  static longest = 3600
  /** Seconds that a chart shows even if less is known. */
  static shortest = 180
  /** Seconds between the samples that nodes keep. */
  static step = 15

  /** @type {{ at: number, nodes: Map<string, Metrics> }[]} */
  #looks = []

  /** Seconds that the charts show. */
  get span() {
    const known = (this.#looks.at(-1)?.at ?? 0) - (this.#looks[1]?.at ?? Infinity)
    return Math.min(History.longest, Math.max(History.shortest, known))
  }

  /** @param {import('./look.js').Look} look */
  add(look) {
    const nodes = new Map(look.nodes.flatMap((node) => (node.says?.metrics ? [[node.id, node.says.metrics]] : [])))
    this.#looks.push({ at: look.at, nodes })
    this.#thin(look.at)
  }

  /**
   * Fills in what the page has not seen itself.
   * @param {{ node_id: string, samples: { at: number, metrics: Metrics }[] }[]} nodes as `/admin/history` gives them
   */
  recall(nodes) {
    /** @type {Map<number, Map<string, Metrics>>} */
    const samples = new Map()
    for (const { node_id: id, samples: own } of nodes) {
      for (const { at, metrics } of own) samples.set(at, (samples.get(at) ?? new Map()).set(id, metrics))
    }
    const isNew = (/** @type {number} */ at) => this.#looks.every((look) => Math.abs(look.at - at) >= History.step)
    const recalled = [...samples].filter(([at]) => isNew(at)).map(([at, nodes]) => ({ at, nodes }))
    this.#looks = [...this.#looks, ...recalled].sort((one, other) => one.at - other.at)
  }

  /**
   * Keeps all looks of the last seconds, for the latest values, and of the others as many as a chart can show.
   * @param {number} now
   */
  #thin(now) {
    // It doubles as the span grows, so that what is left stays evenly spaced.
    const apart = History.step / 2 ** Math.floor(Math.log2(History.longest / this.span))
    const isFirst = (/** @type {number} */ at, /** @type {number} */ index) =>
      index === 0 || Math.floor(at / apart) > Math.floor(this.#looks[index - 1].at / apart)
    const oldest = now - History.longest - 2 * History.step
    this.#looks = this.#looks.filter(({ at }, index) => at > now - History.step || (at >= oldest && isFirst(at, index)))
  }

  /**
   * Whether any node has it.
   * @param {string} metric
   */
  has(metric) {
    return [...(this.#looks.at(-1)?.nodes.values() ?? [])].some((metrics) => metric in metrics)
  }

  /**
   * The sum of what goes up and down.
   * @param {string} metric
   * @param {string} [node]
   */
  gauge(metric, node) {
    return this.#series(node, 1, sum, (now) => Number(now[metric] ?? NaN))
  }

  /**
   * How fast a counter rises, a second.
   * @param {string} metric
   * @param {string} [node]
   */
  rate(metric, node, seconds = 4) {
    return this.#series(node, seconds, sum, (now, before, passed) => {
      const [from, to] = [Number(before[metric] ?? NaN), Number(now[metric] ?? NaN)]
      // A node that was started again counts from nothing.
      return (to < from ? to : to - from) / passed
    })
  }

  /**
   * Below which value a part of a histogram is, at the worst node.
   * @param {string} metric
   * @param {string} [node]
   */
  quantile(metric, node, part = 0.99, seconds = 10) {
    return this.#series(node, seconds, most, (now, before) => {
      const [from, to] = [before[metric], now[metric]]
      return typeof from === 'object' && typeof to === 'object' ? (quantile(from, to, part) ?? NaN) : NaN
    })
  }

  /**
   * @param {string | undefined} node
   * @param {number} seconds between the two looks that are compared
   * @param {(values: number[]) => number} gather
   * @param {(now: Metrics, before: Metrics, passed: number) => number} read NaN where there is nothing
   * @returns {Point[]}
   */
  #series(node, seconds, gather, read) {
    let first = 0
    return this.#looks.slice(1).map(({ at, nodes }, index) => {
      while (first < index && this.#looks[first + 1].at <= at - seconds) first += 1
      const before = this.#looks[first]
      const values = [...nodes].flatMap(([id, metrics]) => {
        const former = before.nodes.get(id)
        const value = former && (!node || id === node) ? read(metrics, former, at - before.at) : NaN
        return Number.isNaN(value) ? [] : [value]
      })
      return { at, value: values.length ? gather(values) : null }
    })
  }
}

const sum = (/** @type {number[]} */ values) => values.reduce((total, value) => total + value, 0)
const most = (/** @type {number[]} */ values) => Math.max(...values)

/**
 * The newest value.
 * @param {Point[]} points
 */
export const latest = (points) => points.at(-1)?.value ?? null
