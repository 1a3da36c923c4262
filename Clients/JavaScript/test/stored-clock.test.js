// A device stores how far its clock is off. What a node has said since then counts instead.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Roost } from '../client/api/roost.js'
import { memoryStore } from '../client/store/memory-store.js'
import { until } from './support/clients.js'
import { eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

const DAY_MS = 86_400_000

const CLIENTS = {
  'a second `connect`': leader => leader,
  'a second tab': (_leader, openTab) => openTab(),
}

for (const [name, choose] of Object.entries(CLIENTS)) {
  test(`${name} does not go back to an outdated correction in the store`, async context => {
    const cluster = new FakeCluster()
    cluster.welcome = { time: Date.now() / 1_000 }
    const { options } = cluster.user('ann')
    const world = cluster.world({ locks: new Locks() })
    const stored = memoryStore()
    const read = (table, from, to) => (from === 'clock' ? [['clock', 3 * DAY_MS]] : stored.read(table, from, to))
    const store = { ...stored, name: context.name, read: async (...range) => read(...range) }
    const openTab = () => {
      const roost = new Roost({ ...options, store }, world)
      context.after(() => roost.close())
      return roost
    }
    const leader = openTab()
    await leader.connect()
    await until(leader, ({ status }) => status === 'online')
    await eventually(async () => (await stored.read('account', 'clock', 'clock')).length > 0)

    const roost = choose(leader, openTab)
    await roost.connect()
    await until(roost, ({ status }) => status === 'online')
    assert.ok(roost.now() < Date.now() + DAY_MS)
  })
}
