import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changes } from '../model/changes.js'
import { logged } from '../model/log.js'
import { lookAt } from '../model/look.js'
import { overview, says } from './samples.js'

const look = (/** @type {object} */ options, id = 'node-2') => lookAt(overview(1, says(id, options)), null)
const texts = (/** @type {any} */ old, /** @type {any} */ now) => changes(old, now).map(({ text }) => text)

test('two equal looks are no news', () => assert.deepEqual(texts(look({}), look({})), []))

test('a killed node is told with who took over from it', () => {
  assert.deepEqual(texts(look({}), look({ dead: ['node-1'] })), [
    'node-1 is down',
    'node-2 now leads 2 more partitions',
  ])
})

test('a page that is opened after a restart tells that the node is back', async () => {
  const lines = ['node-1: link lost: closed', 'node-1: link up'].map((message) => ({
    at: 1,
    level: 'notice',
    message,
    fields: {},
  }))
  const told = await logged(lines, 2, /** @type {any} */ ({ names: async () => new Map() }))
  assert.deepEqual(
    told.map(({ text }) => text),
    ['node-1 is back', 'node-1: link lost: closed'],
  )
})

test('a node that was restarted between two looks is told', () => {
  const later = says('node-2')
  later.cluster.members[0].epoch += 1
  assert.deepEqual(texts(look({}), lookAt(overview(1, later), null)), ['node-1 has started again'])
})

test('a link that breaks is news before anybody is held for dead', () => {
  const cut = says('node-2')
  cut.links[0].connected = false
  const now = (/** @type {any[]} */ ...nodes) => lookAt(overview(1, cut, ...nodes), null)
  assert.deepEqual(texts(look({}), now(says('node-3'))), ['Link node-1 – node-2 is broken'])
  assert.deepEqual(texts(look({}), now()), ['node-1 does not answer'])
})
