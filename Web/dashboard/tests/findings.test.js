import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findings } from '../findings/findings.js'
import { History } from '../model/history.js'
import { lookAt } from '../model/look.js'
import { overview, says } from './samples.js'

/** @param {object} [options] */
const found = (options) => findings(lookAt(overview(1, says('node-1', options)), null), new History())
const all = [0, 1]

test('nothing is found where all is well', () => assert.deepEqual(found(), []))

test('one node down is no outage, but the last that may go', () => {
  const [worst, ...others] = found({ dead: ['node-2'] })
  assert.equal(worst.what, 'node-2 is down')
  assert.equal(worst.level, 'warn')
  assert.match(worst.means, /no other node may fail/)
  assert.match(worst.command ?? '', /--id node-2/)
  assert.deepEqual(others, [])
})

test('without a majority the first advice is how many nodes to start', () => {
  const [worst] = found({ dead: ['node-2', 'node-3'], leaderless: all })
  assert.equal(worst.level, 'bad')
  assert.equal(worst.what, 'No message can be sent')
  assert.match(worst.first, /Start node-2 or node-3/)
})

test('during an election nobody is sent to start anything', () => {
  const [worst] = found({ dead: ['node-2'], leaderless: [1] })
  assert.match(worst.first, /^Wait/)
  assert.equal(worst.command, undefined)
})

test('a conflict that a node cannot settle is passed on', () => {
  const [worst] = found({ cluster: { problems: ['correct the wrong clock'] } })
  assert.deepEqual([worst.level, worst.first], ['bad', 'correct the wrong clock.'])
})

test('a full disk comes before a certificate that ends next week', () => {
  const storage = { ...says('node-1').cluster.storage, full: true }
  const certificates = [{ kind: 'peer', valid_from: 0, expires_at: 7 * 86_400 }]
  assert.deepEqual(
    found({ cluster: { storage, certificates } }).map(({ level }) => level),
    ['bad', 'warn'],
  )
})

test('a link is broken only where both ends run', () => {
  const cut = says('node-1')
  cut.links[0].connected = false
  const find = (/** @type {any[]} */ ...nodes) => findings(lookAt(overview(1, ...nodes), null), new History())[0].what
  assert.equal(find(cut, says('node-3')), 'node-1 and node-2 cannot reach each other')
  assert.equal(find(cut), 'node-2 does not answer')
})
