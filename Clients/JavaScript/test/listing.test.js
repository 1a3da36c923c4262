import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'

/** Bob's device, which has listed the groups `a` and `b` with the state `s1`. The test plays the node's lists. */
async function scene(context, { cursor = null } = {}) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  for (const id of ['a', 'b', 'c']) cluster.conversation(id, [ann.id, bob.id])
  const told = (id, fields) => ({ ...cluster.told(cluster.conversations.get(id), bob.id), ...fields })
  const inner = memoryStore()
  const writes = []
  const store = { ...inner, write: changes => writes.push(changes) && inner.write(changes) }
  const stored = async () => (await store.read('account', 'list', 'list'))[0]?.[1]
  const device = { cluster, ann, bob, store, stored, told, writes, calls: [], pages: [] }

  const fetch = async (url, options) => {
    const address = url.replace('http://fake/api', '').replace('limit=50', '')
    if (address.startsWith('/conversations') && !address.includes('pinned')) device.calls.push(address)
    if (address.endsWith('/b/me')) return Response.json({ id: 'b', left: true })
    if (!address.startsWith('/conversations?') || !cluster.isUp) return cluster.fetch(url, options)
    const page = address.includes('pinned') ? {} : await device.pages.shift()
    if (page.status) return Response.json({ code: 'invalid_field' }, page)
    return Response.json({ conversations: [], next_cursor: null, ...page })
  }

  device.start = async (...pages) => {
    await device.roost?.close()
    Object.assign(device, { pages, calls: [], roost: new Roost({ ...bob.options, store }, cluster.world({ fetch })) })
    await device.roost.connect()
    return device.roost.conversations()
  }

  /** Starts anew, and resolves with the calls about conversations once `state` is stored. */
  device.visit = async (state, ...pages) => {
    await device.start(...pages)
    await eventually(async () => device.pages.length === 0 && (await stored())?.since === state)
    return device.calls.map(address => address.replace('/conversations', ''))
  }
  context.after(() => device.roost.close())
  await device.visit('s1', { conversations: ['a', 'b'].map(id => told(id)), next_cursor: cursor, state: 's1' })
  return device
}

const titles = ({ roost }) => roost.conversations().items.filter(({ role }) => role).map(({ title }) => title).sort()

suite('a device that returns', () => {
  test('takes all pages of changes, asks only about known removals, and goes on where its list ended', async context => {
    const device = await scene(context, { cursor: 'on' })
    const first = { conversations: [device.told('a', { name: 'A' })], removed: ['b', 'x'], next_cursor: '~1', state: 's2' }
    const calls = await device.visit('s2', first, { conversations: [device.told('c')], removed: ['b'] })
    assert.deepEqual(calls, ['?&since=s1', '?&cursor=%7E1&since=s1', '/b/me'])
    assert.deepEqual(titles(device), ['A', 'c'])
    device.pages.push({})
    await device.roost.conversations().loadMore()
    assert.equal(device.calls.at(-1), '/conversations?&cursor=on')
    await device.visit('s3', { state: 's3' })
    assert.equal(device.roost.conversations().hasMore, false)
  })

  test('keeps the end of a list that the application has loaded while the first page was on its way', async context => {
    const device = await scene(context, { cursor: 'on' })
    let release
    const list = await device.start(new Promise(resolve => (release = resolve)), { conversations: [device.told('c')] })
    await eventually(() => device.pages.length === 1)
    await list.loadMore()
    assert.equal(list.hasMore, false)
    release({ conversations: ['a', 'b'].map(id => device.told(id)), next_cursor: 'on', state: 's2', reset: true })
    await eventually(async () => (await device.stored())?.since === 's2')
    assert.equal(list.hasMore, false)
  })

  for (const [name, state, pages] of [
    ['a reset', 's2', whole => [{ ...whole, state: 's2', reset: true }]],
    ['a refusal of its state', 's2', whole => [{ status: 400 }, { ...whole, state: 's2' }]],
    ['a refusal of the second page', 's3', whole => [{ state: 's2', next_cursor: '~1' }, { status: 400 }, { ...whole, state: 's3' }]],
  ]) {
    test(`takes the whole list after ${name}`, async context => {
      const device = await scene(context)
      await device.visit(state, ...pages({ conversations: [device.told('a')] }))
      assert.deepEqual(titles(device), ['a'])
    })
  }

  test('follows a whole list until it has found all that it has stored', async context => {
    const device = await scene(context)
    const between = Array.from({ length: 30 }, (_, page) => ({ next_cursor: `page${page}` }))
    const last = { conversations: ['a', 'b'].map(id => device.told(id, { name: `new ${id}` })) }
    await device.visit('s2', { state: 's2', reset: true, next_cursor: 'on' }, ...between, last)
    assert.deepEqual(titles(device), ['new a', 'new b'])
  })

  test('keeps its state while a page is incomplete', async context => {
    const device = await scene(context)
    const calls = await device.visit('s3', { state: 's2', next_cursor: '~1' }, { incomplete: true }, { state: 's3' })
    assert.equal(calls.at(-1), '?&since=s1')
  })

  test('never stores a state before its list', async context => {
    const device = await scene(context)
    const { read } = device.store
    // The first change of a conversation has to wait for this.
    device.store.read = async (table, from, to) => {
      if (table === 'messages') await new Promise(setImmediate)
      return read(table, from, to)
    }
    await device.visit('s2', { conversations: [device.told('a', { name: 'Änne', cleared_to: 1 })], state: 's2' })
    const place = text => device.writes.findIndex(changes => JSON.stringify(changes).includes(text))
    assert.ok(place('Änne') >= 0 && place('Änne') <= place('"s2"'))
  })

  for (const [name, lost] of [['has no state, like one of version 1.1', ['account', 'list']], ['has lost a conversation', ['conversations', 'b']]]) {
    test(`loads the whole list if its store ${name}`, async context => {
      const device = await scene(context)
      await device.roost.close()
      await device.store.write([[...lost, null]])
      assert.deepEqual(await device.visit('s2', { conversations: ['a', 'b'].map(id => device.told(id)), state: 's2' }), ['?'])
    })
  }

  test('tells what was read offline in a conversation that has not changed', async context => {
    const device = await scene(context)
    const { cluster, ann, bob } = device
    const { log, reads } = cluster.conversations.get('a')
    log.push({ op: 'message', id: 'm1', conversation_id: 'a', seq: 1, sender_id: ann.id, content: 'hi', sent_at: 1 })
    cluster.cursors.set(`${bob.id}/one/a`, 1)
    await device.visit('s2', { conversations: [device.told('a')], state: 's2' })
    cluster.isUp = false
    const list = await device.start()
    list.markRead('a')
    await eventually(async () => (await device.store.read('conversations', 'a', 'a'))[0][1].own_read?.seq === 1)
    await device.roost.close()
    cluster.isUp = true
    assert.deepEqual(await device.visit('s3', { state: 's3' }), ['?&since=s2'])
    await eventually(() => reads.get(bob.id) === 1)
    await device.visit('s4', { conversations: [device.told('a')], state: 's4' })
    assert.deepEqual(await device.visit('s5', { state: 's5' }), ['?&since=s4'])
  })

  test('gets back a last message that it has erased by a wrong clock', async context => {
    const device = await scene(context)
    const { cluster, ann, bob } = device
    const expires_at = Date.now() / 1_000 + 3_600
    const message = { op: 'message', id: 'm1', conversation_id: 'a', seq: 1, sender_id: ann.id, content: 'hi', sent_at: 1, expires_at }
    cluster.conversations.get('a').log.push(message)
    cluster.cursors.set(`${bob.id}/one/a`, 1)
    await device.visit('s2', { conversations: [device.told('a')], state: 's2' })
    await device.roost.close()
    await device.store.write([['account', 'clock', 7_200_000]])
    cluster.isUp = false
    assert.equal((await device.start()).get('a').lastMessage, null)
    await eventually(async () => (await device.store.read('conversations', 'a', 'a'))[0][1].last_message.deleted)
    await device.roost.close()
    await device.store.write([['account', 'clock', 0]])
    cluster.isUp = true
    await until(await device.start({ state: 's3' }), list => list.get('a').lastMessage?.text === 'hi')
  })

  test('subscribes to presence once, although nothing has changed', async context => {
    const device = await scene(context)
    const { cluster, bob } = device
    for (const name of ['cem', 'dan']) cluster.conversation(name, [cluster.user(name).id, bob.id], 'direct')
    await device.visit('s2', { conversations: ['cem', 'dan'].map(id => device.told(id)), state: 's2' })
    const frames = []
    cluster.cut = (direction, frame) => void (direction === 'in' && frames.push(frame))
    await device.visit('s3', { state: 's3' })
    await eventually(() => frames.some(({ op }) => op === 'subscribe'))
    await (await device.roost.open('dan')).send('hi')
    assert.deepEqual(frames.filter(({ op }) => op === 'subscribe').map(({ presence }) => presence.length), [3])
  })
})

test('a new device loads no further page to find a conversation that its session has brought', async context => {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const { log } = cluster.conversations.get(cluster.conversation('a', [ann.id, bob.id]))
  log.push({ op: 'message', id: 'm1', conversation_id: 'a', seq: 1, sender_id: ann.id, content: 'hi', sent_at: 1 })
  const brought = () => until(roost.conversations(), list => list.get('a'))
  const pages = []
  const fetch = async (url, options) => {
    if (!url.includes('/conversations?')) return cluster.fetch(url, options)
    if (url.includes('pinned')) return Response.json({ conversations: [], next_cursor: null })
    pages.push(url)
    await brought()
    return Response.json({ conversations: [], next_cursor: 'on', state: 's1' })
  }
  const store = memoryStore()
  // The device is busy, so its timers are later than the session's frames.
  const roost = new Roost({ ...bob.options, store }, cluster.world({ fetch, pause: brought }))
  context.after(() => roost.close())
  await roost.connect()
  await eventually(async () => (await store.read('account', 'list', 'list'))[0]?.[1].since === 's1')
  assert.equal(pages.length, 1)
})
