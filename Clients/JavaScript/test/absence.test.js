import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { migrated } from '../client/state/conversation-copies.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { FakeCluster } from './support/fake-cluster.js'

test('what an SDK of 1.2 has read offline is kept, also with the revision of a newer node', () => {
  assert.deepEqual(migrated({ read_seq: 7, revision: 90 }).own_read, { seq: 7, seen: 7 })
  assert.equal(migrated({ read_seq: 7, revision: 90, members_revision: 90 }).own_read, undefined)
})

test('nothing from before a restore is taken for the message that has its seq now', async context => {
  const cluster = Object.assign(new FakeCluster(), { id: 'old' })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const { log } = cluster.conversations.get(id)
  const first = { op: 'message', conversation_id: id, seq: 1, sender_id: ann.id, sent_at: 1 }
  log.push({ ...first, id: 'm1', content: 'Lunch?' })
  const roost = new Roost(bob.options, cluster.world())
  context.after(() => roost.close())
  await roost.connect()
  const chat = await roost.open(id)
  const [lunch] = chat.messages
  for (const session of cluster.sessions) session.close(1006)
  const waiting = chat.send({ text: 'Yes', replyTo: lunch })
  cluster.id = 'new'
  log[0] = { ...first, id: 'm2', content: 'Do you quit?' }
  assert.equal((await waiting).replyTo, null)
  assert.deepEqual([log[1].reply_to, log[1].read_seq], [undefined, 0])
  assert.equal((await chat.send({ text: 'Yes!', replyTo: lunch })).replyTo, null)
  await assert.rejects(chat.react(lunch, '👍'), { code: 'unknown_message' })
})

suite('members who come and go', { skip }, () => {
  let cluster, ann, bob, chat
  before(async () => {
    cluster = await Cluster.start(18_790, { nodes: 1, config: { partitions: 2 } })
    ann = await signUp(cluster.urls, 'ann')
    bob = await signUp(cluster.urls, 'bob', { store: memoryStore() })
    await Promise.all([ann.connect(), bob.connect()])
    chat = await ann.createGroup({ name: 'お茶', people: [bob.me.id] })
  })
  after(async () => {
    await Promise.all([ann.close(), bob.close()])
    await cluster.stop()
  })

  test('are right as soon as the change has resolved', async () => {
    const role = () => chat.members.find(({ id }) => id === bob.me.id)?.role
    for (let round = 0; round < 5; round++) {
      await chat.setRole(bob.me.id, 'admin')
      assert.equal(role(), 'admin')
      await chat.removePerson(bob.me.id)
      assert.equal(role(), undefined)
      await chat.addPeople([bob.me.id])
      assert.equal(role(), 'member')
    }
  })

  test('are told what was deleted while they were out and offline', async () => {
    const [secret, gone] = [await chat.send('secret'), []]
    await chat.send('stays')
    await until(chat, ({ messages }) => messages.at(-1).state === 'delivered')
    await bob.close()
    await chat.removePerson(bob.me.id)
    await chat.delete(secret)
    await chat.addPeople([bob.me.id])
    bob.on('gone', event => gone.push(event))
    await bob.connect()
    await until(bob, () => gone.length > 0)
    assert.deepEqual(gone, [{ conversationId: chat.id, from: secret.seq, to: secret.seq }])
  })
})
