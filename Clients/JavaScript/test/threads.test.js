import assert from 'node:assert/strict'
import { after, afterEach, before, suite, test } from 'node:test'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Device } from './support/devices.js'
import { Locks } from './support/locks.js'

const texts = list => list.messages.map(({ text }) => text)
const POLL = { text: 'Where to?', poll: { options: ['Lake', 'Hills'] } }

suite('threads and polls on a node', { skip }, () => {
  let cluster
  const clients = []
  const device = async who => {
    const made = await Device.of(cluster.urls, who, { threads: true })
    clients.push(made)
    return made
  }
  /** Ann has written the root, and Bob has it. */
  const group = async (draft = 'root') => {
    const [ann, bob] = await Promise.all([device('ann'), device('bob')])
    const hers = await ann.roost.createGroup({ name: 'Tea', people: [bob.id] })
    const root = await hers.send(draft)
    const his = await until(await bob.roost.open(hers.id), ({ messages }) => messages.length === 1)
    return { ann, bob, hers, his, root, id: hers.id }
  }

  before(async () => {
    const limits = { calls_per_second_user: 0 }
    cluster = await Cluster.start(23_240, { nodes: 1, config: { partitions: 2, limits } })
  })
  afterEach(() => Promise.all(clients.splice(0).map(({ roost }) => roost.close())))
  after(() => cluster?.stop())

  test('an open thread goes on when the same user signs in again', async () => {
    const { bob: { roost }, hers, his, root } = await group()
    await hers.send({ text: 'one', thread: root.seq })
    const thread = await his.thread(root.seq)
    await roost.login(roost.me.username, 'correct horse battery')
    await roost.connect()
    await hers.send({ text: 'two', thread: root.seq })
    await until(thread, () => texts(thread).join() === 'one,two')
  })

  test('a reply is unread in its thread alone, until another device reads it', async () => {
    const { ann, hers, his, root } = await group()
    const followed = await ann.roost.threads()
    const reply = await (await his.thread(root.seq)).send('reply')
    await until(hers, ({ conversation, messages }) => conversation.threadUnread === 1 && messages[0].replies?.count === 1)
    await until(followed, ({ items }) => items[0]?.unread === 1 && items[0].root.text === 'root')
    assert.deepEqual([texts(hers), hers.conversation.unread], [['root'], 0])
    const thread = await (await (await device(ann)).roost.open(hers.id)).thread(reply.seq)
    assert.deepEqual([thread.seq, thread.following, thread.firstUnread.text], [root.seq, true, 'reply'])
    thread.markRead()
    assert.equal(thread.unread, 0)
    await until(hers, ({ conversation }) => conversation.threadUnread === 0)
    await hers.delete(root)
    await until(followed, ({ items }) => items[0].unread === 0 && items[0].root.deleted)
  })

  test('deleting a reply that read nothing leaves the others unread', async () => {
    const { hers, his, root } = await group()
    const reply = await (await his.thread(root.seq)).send('reply')
    const thread = await hers.thread(root.seq)
    await thread.delete(await thread.send({ text: 'oops', markRead: false }))
    thread.close()
    const again = await hers.thread(root.seq)
    await until(again, ({ replies, messages }) => replies?.lastSeq === reply.seq && messages.at(-1)?.deleted)
    assert.equal(again.unread, 1)
  })

  test('a reply, a poll and a vote wait without a connection, also over a restart', async () => {
    const { bob, hers, root, id } = await group(POLL)
    await bob.keepsMessage('Where to?')
    await bob.restart({ isOffline: true })
    const chat = await bob.roost.open(id)
    const thread = await chat.thread(root.seq)
    thread.vote(thread.root, [1])
    thread.send({ ...POLL, text: 'When?' })
    thread.vote(thread.messages[0], [0])
    await bob.keeps('"options":[0]')
    await bob.restart()
    const again = await (await bob.roost.open(id)).thread(root.seq)
    await until(again, ({ messages }) => messages[0]?.poll.myVotes.length === 1)
    assert.deepEqual([again.root.poll.counts, again.messages[0].poll.counts], [[0, 1], [1, 0]])
    await bob.restart({ isOffline: false })
    await until(await hers.thread(root.seq), ({ root, messages }) => root.poll.counts[1] && messages[0]?.poll.counts[0])
    assert.deepEqual((await hers.votes(root)).map(({ user, options }) => [user.id, options]), [[bob.id, [1]]])
    await hers.closePoll(root)
    await assert.rejects(hers.vote(root, [0]), { code: 'not_allowed' })
  })

  test('a vote that waited without a connection does not count under another question', async () => {
    const { bob, hers, root, id } = await group(POLL)
    await bob.keepsMessage('Where to?')
    await bob.restart({ isOffline: true })
    const offline = await bob.roost.open(id)
    offline.vote(offline.messages[0], [1])
    await bob.keeps('"options":[1]')
    await hers.edit(root, 'Where not to?')
    await bob.restart({ isOffline: false })
    const his = await bob.roost.open(id)
    await until(his, ({ messages: [poll] }) => poll.text === 'Where not to?' && poll.poll.myVotes.length === 0)
    assert.deepEqual(await hers.votes(root), [])
    assert.deepEqual((await his.vote(his.messages[0], [0])).poll.counts, [1, 0])
  })

  test('many replies push the main line neither out of a page nor out of the store', async () => {
    const { bob, hers, his, root, id } = await group()
    const replies = Array.from({ length: 160 }, (_, index) => `reply ${index}`)
    await Promise.all(replies.map(text => hers.send({ text, thread: root.seq })))
    await hers.send('last')
    await until(his, ({ messages }) => messages.length === 2)
    await bob.keepsMessage('last')
    await bob.keepsMessage('"count":160')
    // What the device has not yet acknowledged would be delivered again after its messages are dropped below.
    await until(hers, ({ messages }) => messages.at(-1).state === 'delivered')
    await bob.restart({ isOffline: true })
    const stored = await bob.roost.open(id)
    assert.deepEqual([texts(stored), stored.messages[0].replies.count], [['root', 'last'], 160])
    const thread = await stored.thread(root.seq)
    assert.ok(thread.hasOlder && thread.messages.length >= 99)
    assert.deepEqual(texts(thread), replies.slice(-thread.messages.length))

    await bob.restart({ isOffline: false })
    await bob.dropMessages('last')
    assert.deepEqual(texts(await bob.roost.open(id, { history: 2 })), ['root', 'last'])
    await bob.keepsMessage('last')
    await bob.restart({ threads: false })
    assert.deepEqual(texts(await bob.roost.open(id, { history: 3 })), ['reply 158', 'reply 159', 'last'])
  })

  test('a reply that expires during a block leaves the count of its root', async () => {
    const [ann, bob] = await Promise.all([device('ann'), device('bob')])
    const chat = await ann.roost.openDirect(bob.id)
    const root = await chat.send('root')
    await chat.send({ text: 'reply', thread: root.seq, ttl: 5 })
    await ann.roost.block(bob.id)
    await until(chat, ({ messages }) => messages[0].replies === null)
  })

  test('a reply that another device deletes during a block leaves the count of its root', async () => {
    const [ann, bob] = await Promise.all([device('ann'), device('bob')])
    const chat = await ann.roost.openDirect(bob.id)
    const root = await chat.send('root')
    const reply = await chat.send({ text: 'reply', thread: root.seq })
    const elsewhere = await (await device(ann)).roost.open(chat.id)
    await ann.roost.block(bob.id)
    await elsewhere.delete(reply)
    await until(chat, ({ messages }) => messages[0].replies === null)
  })

  test('a bot streams its answer into the thread of the question', async () => {
    const { bob, hers, his, root } = await group()
    bob.roost.on('message', ({ thread }) => void (thread && his.stream(['Fo', 'ur'], { thread })))
    const thread = await hers.thread(root.seq)
    await thread.send('Two and two?')
    await until(thread, ({ messages }) => messages[1]?.text === 'Four' && !messages[1].streaming)
    // The root's count comes in a frame of its own, which may follow the reply.
    await until(thread, ({ replies }) => replies?.count >= 2)
    assert.deepEqual([texts(hers), thread.replies.count], [['root'], 2])
  })

  test('a forwarded poll leaves its thread and its votes behind', async () => {
    const { ann, hers, root } = await group()
    const thread = await hers.thread(root.seq)
    const voted = await thread.vote(await thread.send(POLL), [0])
    assert.deepEqual(voted.poll.counts, [1, 0])
    const copy = await ann.roost.forward(voted, hers.id)
    assert.deepEqual([copy.thread, copy.poll.options, copy.poll.counts], [null, POLL.poll.options, [0, 0]])
  })

  test('a tab that does not lead follows a thread, and writes in it', async () => {
    const [store, world] = [{ name: 'threads', ...memoryStore() }, { ...environment(), locks: new Locks() }]
    const first = await signUp(cluster.urls, 'ann', { store, world, threads: true })
    const second = new Roost({ nodes: cluster.urls, store, threads: true }, world)
    clients.push({ roost: first }, { roost: second })
    await first.connect()
    await second.connect()
    const notes = await first.openDirect(first.me.id)
    const root = await notes.send('root')
    const thread = await (await second.open(notes.id)).thread(root.seq)
    const reply = await thread.send('one')
    await notes.send({ text: 'two', thread: root.seq })
    await until(thread, ({ replies, messages }) => replies?.count === 2 && messages.length === 2)
    await thread.delete(reply)
    await until(notes, ({ messages }) => messages[0].replies?.count === 1)
    await until(thread, ({ replies }) => replies.count === 1)
  })
})
