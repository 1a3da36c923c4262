// Rule 2.13 of docs/internals/sdk-behaviour.md.
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster, FEATURES } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

const TOO_OLD = { code: 'node_too_old', message: /needs Roost 1\.5 .* upgrade the nodes/, retryable: false }
const FEATURES_BY_VERSION = {
  '1.2': undefined,
  '1.3': FEATURES.filter(feature => !['lean', 'notices'].includes(feature)),
}

/** Returns a cluster with a group of Ann's, and a function that opens a tab of her browser. */
function scene(context) {
  const cluster = new FakeCluster()
  const ann = cluster.user('ann')
  const id = cluster.conversation('group', [ann.id])
  const world = cluster.world({ locks: new Locks() })
  const store = { name: context.name, ...memoryStore() }
  const openTab = () => {
    const roost = new Roost({ ...ann.options, store }, world)
    context.after(() => roost.close())
    return roost
  }
  return { cluster, id, openTab, logged: context.mock.method(console, 'error', () => {}).mock }
}

suite('a node before version 1.5', () => {
  for (const [version, features] of Object.entries(FEATURES_BY_VERSION)) {
    test(`makes \`connect\` fail at the welcome of ${version}, until it is upgraded`, async context => {
      const { cluster, openTab, logged } = scene(context)
      cluster.welcome = { features }
      const roost = openTab()
      await assert.rejects(roost.connect(), TOO_OLD)
      assert.deepEqual([roost.status, roost.error.code, roost.retryAt], ['idle', 'node_too_old', null])
      assert.deepEqual([cluster.sessions.size, logged.callCount()], [0, 0])
      await assert.rejects(roost.connect(), TOO_OLD)
      cluster.welcome = {}
      await roost.connect()
      assert.deepEqual([roost.status, roost.error], ['online', null])
    })
  }

  test('makes `connect` fail again before the next frame of the screen', async context => {
    const { cluster, openTab } = scene(context)
    cluster.welcome = { features: undefined }
    context.mock.method(performance, 'now', () => 0)
    context.mock.timers.enable({ apis: ['setTimeout'] })
    const roost = openTab()
    await assert.rejects(roost.connect(), TOO_OLD)
    await assert.rejects(roost.connect(), TOO_OLD)
    context.mock.timers.reset()
  })

  test('is reported in each tab', async context => {
    const { cluster, openTab } = scene(context)
    cluster.welcome = { features: undefined }
    for (const tab of [openTab(), openTab()]) await assert.rejects(tab.connect(), TOO_OLD)
  })

  test('is logged once if chats are shown already, and gets no unsent message', async context => {
    const { cluster, id, openTab, logged } = scene(context)
    const roost = openTab()
    await roost.connect()
    const chat = await roost.open(id)
    cluster.welcome = { features: undefined }
    for (const session of cluster.sessions) session.closed(1006)
    const sending = chat.send('waits')
    await until(roost, ({ error }) => error?.code === 'node_too_old')
    assert.deepEqual([logged.callCount(), roost.pending, cluster.conversations.get(id).log], [1, 1, []])
    cluster.welcome = {}
    await roost.connect()
    assert.equal((await sending).seq, 1)
  })

  test('is named when it lacks a route, but a later node is not', async context => {
    const { cluster, openTab } = scene(context)
    const roost = openTab()
    await roost.connect()
    await assert.rejects(roost.scheduled(), { code: 'not_found' })
    cluster.headers = {}
    await assert.rejects(roost.scheduled(), { ...TOO_OLD, status: 404 })
    assert.equal(roost.status, 'online')
  })
})
