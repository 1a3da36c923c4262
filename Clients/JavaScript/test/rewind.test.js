import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { NewestSeen } from '../client/session/newest-seen.js'
import { Nodes } from '../client/http/nodes.js'
import { Roost } from '../client/api/roost.js'
import { Session } from '../client/session/session.js'
import { timing } from '../client/session/timing.js'
import { until } from './support/clients.js'
import { eventually } from './support/devices.js'
import { FakeCluster, FEATURES } from './support/fake-cluster.js'

const copy = seq => ({ conversation_id: 'tea', seq, sent_at: 1767607200 + seq })
const texts = ({ messages }) => messages.map(({ text }) => text)

/** Bob's device, which keeps its store. The test writes Ann's messages into the log. */
function scene(context) {
  const cluster = Object.assign(new FakeCluster(), { checksSeen: true })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const { log } = cluster.conversations.get(cluster.conversation('tea', [ann.id, bob.id]))
  const inner = memoryStore()
  const device = { cluster, heard: [], writes: [] }
  const store = { ...inner, write: changes => device.writes.push(changes) && inner.write(changes) }
  const cursor = `${bob.id}/one/tea`
  let time = 1767607200

  device.write = content => {
    const fields = { id: content, conversation_id: 'tea', seq: log.length + 1, sent_at: Number(`${++time}.000001`) }
    log.push({ op: 'message', sender_id: ann.id, type: 'text', content, ...fields })
    for (const session of cluster.sessions) session.catchUp()
  }
  device.catchesUp = () => eventually(() => cluster.cursors.get(cursor) === log.length)
  device.rewind = seq => {
    log.length = seq
    cluster.cursors.set(cursor, seq)
  }
  device.seen = () => [...cluster.sessions][0].seen
  device.stored = async () => (await store.read('account', 'seen', 'seen'))[0]?.[1]
  device.start = async () => {
    await device.roost?.close()
    device.roost = new Roost({ ...bob.options, store }, cluster.world())
    device.roost.on('message', ({ text }) => device.heard.push(text))
    await device.roost.connect()
    await until(device.roost, ({ status }) => status === 'online')
  }
  context.after(() => device.roost.close())
  return device
}

suite('the newest message that a device has seen', () => {
  for (const frame of [
    { op: 'message', ...copy(2) },
    { op: 'changed', ...copy(2) },
    { op: 'accepted', ...copy(2) },
    { op: 'updated', message: copy(2) },
    { op: 'conversation', conversation: { last_message: copy(2) } },
    { op: 'loaded', messages: [copy(1), copy(2), copy(1)] },
  ]) {
    test(`may come in \`${frame.op}\``, () => {
      const newest = new NewestSeen()
      const forged = { op: 'message', ...copy(1), content: copy(9), meta: copy(9) }
      for (const each of [frame, forged, { op: 'stop', conversation_id: 'tea', seq: 9 }]) newest.hear(each)
      assert.deepEqual(newest.mark, ['tea', 2, 1767607202])
    })
  }

  test('is not taken from a response before the welcome, where it would hide a rewind', () => {
    const session = new Session(new Nodes(['http://a'], Math.random), timing, Math.random)
    const fetched = { type: 'loaded', frame: { op: 'loaded', messages: [copy(1)] } }
    for (const event of [{ type: 'start' }, { type: 'authorized' }, fetched]) session.receive(event, 0)
    assert.equal(session.newestSeen.mark, undefined)
    for (const event of [{ type: 'received', frame: { op: 'welcome', features: FEATURES } }, fetched]) session.receive(event, 0)
    assert.equal(session.newestSeen.mark[1], 1)
  })

  test('is stored in the writes of the messages, named after a restart, and forgotten at a logout', async context => {
    const device = scene(context)
    await device.start()
    assert.equal(device.seen(), null)
    for (const text of ['one', 'two']) device.write(text)
    await device.catchesUp()
    assert.ok(device.writes.every(changes => changes.some(([, key]) => key !== 'seen')))
    await device.start()
    assert.equal(device.seen(), 'tea,2,1767607202.000001')
    await device.roost.logout()
    assert.equal(await device.stored(), undefined)
  })

  test('comes from the list on a device to which nothing is delivered', async context => {
    const device = scene(context)
    device.write('old')
    device.rewind(1)
    await device.start()
    await eventually(device.stored)
    await device.start()
    assert.equal(device.seen(), 'tea,1,1767607201.000001')
  })
})

suite('a cluster that has gone back in time', () => {
  for (const how of ['restarts', 'reconnects', 'moves to a spare connection']) {
    test(`is followed by a client that ${how}`, async context => {
      const device = scene(context)
      await device.start()
      for (const text of ['kept', 'lost', 'lost too']) device.write(text)
      await device.catchesUp()
      await device.roost.open('tea')
      const [session] = device.cluster.sessions
      // The node has gone without a word.
      device.cluster.sessions.delete(session)
      device.rewind(1)
      device.write('new')
      if (how === 'reconnects') session.closed(1006)
      if (how === 'restarts') await device.start()
      await device.catchesUp()
      const chat = await device.roost.open('tea')
      await until(chat, () => texts(chat).join() === 'kept,new')
      assert.deepEqual(device.heard, ['kept', 'lost', 'lost too', 'new'])
      await device.start()
      assert.equal(device.seen(), 'tea,2,1767607204.000001')
    })
  }
})
