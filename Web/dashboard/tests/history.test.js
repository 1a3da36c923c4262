import assert from 'node:assert/strict'
import { test } from 'node:test'
import { History, latest } from '../model/history.js'
import { lookAt } from '../model/look.js'
import { quantile } from '../model/metrics.js'
import { overview, says } from './samples.js'

/** @param {...[number, number][]} looks of each second what the nodes have counted */
function history(...looks) {
  const history = new History()
  looks.forEach((counts, second) =>
    history.add(
      lookAt(
        overview(second, ...counts.map(([id, value]) => says(`node-${id}`, { metrics: { sent_total: value } }))),
        null,
      ),
    ),
  )
  return history
}

test('rates of all nodes are added up', () => {
  assert.equal(
    latest(
      history(
        [
          [1, 0],
          [2, 100],
        ],
        [
          [1, 10],
          [2, 120],
        ],
      ).rate('sent_total'),
    ),
    30,
  )
})

test('a node that was started again counts from nothing', () => {
  assert.equal(latest(history([[1, 5_000]], [[1, 7]]).rate('sent_total')), 7)
})

test('a node that is gone has no rate, and spoils that of no other', () => {
  const gone = history(
    [
      [1, 0],
      [2, 0],
    ],
    [[1, 4]],
  )
  assert.equal(latest(gone.rate('sent_total')), 4)
  assert.equal(latest(gone.rate('sent_total', 'node-2')), null)
})

const lookWith = (/** @type {number} */ at, /** @type {number} */ count) =>
  lookAt(overview(at, says('node-1', { metrics: { a: count } })), null)

test('old looks are thinned out, and dropped after an hour', () => {
  const long = new History()
  for (let second = 0; second < 4_500; second += 0.5) long.add(lookWith(second, second))
  const points = long.rate('a')
  assert.equal(long.span, History.longest)
  assert.ok(points.length < 300 && Math.abs(points[0].at - 900) <= 2 * History.step)
  assert.ok(points.slice(1).every(({ at, value }, index) => value === 1 && at - points[index].at <= 2 * History.step))
})

test('what the nodes have kept fills in what the page has not seen', () => {
  const recalled = new History()
  recalled.add(lookWith(607, 1_214))
  assert.equal(recalled.span, History.shortest)
  const samples = (/** @type {number} */ rate) =>
    Array.from({ length: 41 }, (_, index) => ({ at: 15 * index, metrics: { a: 15 * index * rate } }))
  const nodes = [{ node_id: 'node-1', samples: samples(2) }, { node_id: 'node-2', samples: samples(5) }]
  recalled.recall(nodes)
  recalled.recall(nodes)
  assert.deepEqual(recalled.rate('a').map(({ value }) => value), [...Array(39).fill(7), 2])
  assert.equal(recalled.span, 592)
})

test('quantiles are of what came between two looks', () => {
  /** @param {number} first @param {number} second @returns {import('../model/metrics.js').Histogram} */
  const waits = (first, second) => ({ buckets: [[1, first], [2, second], [null, second]], sum: 1.5, count: second })
  assert.equal(quantile(waits(100, 100), waits(100, 110), 0.5), 1.5)
  assert.equal(quantile(waits(100, 110), waits(100, 110), 0.5), null)
})
