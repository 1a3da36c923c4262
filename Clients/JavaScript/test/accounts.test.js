import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { contents, eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

/** Ann has a note to herself in a browser whose tabs share a store. Bob has no conversation. */
async function browser(store = { name: 'accounts', ...memoryStore() }) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const world = cluster.world({ locks: new Locks() })
  const tab = options => new Roost({ ...options, store }, world)
  const first = tab(ann.options)
  await first.connect()
  const chat = await first.open(cluster.conversation('notes', [ann.id]))
  await chat.send('secret')
  return { cluster, store, ann, bob, tab, first, chat }
}

suite('accounts in one browser', { timeout: 120_000 }, () => {
  test('a tab of somebody else connects, sees nothing of the user before, and signs that one out', async () => {
    const { store, bob, tab, first } = await browser()
    const second = tab(bob.options)
    await second.connect()
    await until(first, ({ status, me }) => status === 'signedOut' && me === null)
    assert.deepEqual([second.me.username, second.conversations().items], ['bob', []])
    assert.ok(!(await contents(store)).includes('secret'))
    const third = tab(bob.options)
    await third.connect()
    await Promise.all([first, second, third].map(each => each.close()))
  })

  test('a tab connects although the leading one is signed out', async () => {
    const { ann, tab, first } = await browser()
    await first.logout()
    const second = tab(ann.options)
    await second.connect()
    await until(second, ({ status }) => status === 'online')
    await Promise.all([first.close(), second.close()])
  })

  test('a cached token is asked for until it is new, and the session goes on', async () => {
    const cluster = new FakeCluster()
    const { options } = cluster.user('ann')
    const [old, written] = [options.getToken(), []]
    let calls = 0
    const client = new Roost({ ...options, getToken: () => (++calls < 4 ? old : `${old}new`) }, cluster.world())
    await client.connect()
    cluster.cut = (_, { op, token }) => op === 'token' && !written.push(token)
    const [session] = cluster.sessions
    session.tell({ op: 'token_expiring', expires_in_ms: 60_000 })
    await eventually(() => written.length > 0)
    assert.deepEqual([written, cluster.sessions.has(session)], [[`${old}new`], true])
    await client.close()
  })

  test('a store that fails is reported and tried again, and loses nothing', async context => {
    context.mock.method(console, 'error', () => {})
    const memory = memoryStore()
    let isFull = false
    const write = changes => (isFull ? Promise.reject(new Error('full')) : memory.write(changes))
    const { first, chat } = await browser({ ...memory, write })
    isFull = true
    const sent = chat.send('later')
    await until(first, ({ storageError }) => storageError?.code === 'storage')
    isFull = false
    assert.equal((await sent).state, 'sent')
    await until(first, ({ storageError }) => storageError === null)
    await first.close()
  })
})
