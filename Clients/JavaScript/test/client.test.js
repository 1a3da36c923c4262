import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'

/** Two people in a group, connected. */
async function pair(cluster = new FakeCluster()) {
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const clients = [ann, bob].map(({ options }) => new Roost(options, cluster.world()))
  await Promise.all(clients.map(client => client.connect()))
  const chats = await Promise.all(clients.map(client => client.open(id)))
  return { cluster, clients, chats, end: () => Promise.all(clients.map(client => client.close())) }
}

const texts = chat => chat.messages.map(({ text }) => text)

suite('a client', () => {
  test('shows a message at once, and then that it was sent', async () => {
    const { chats: [hers, his], end } = await pair()
    const sent = hers.send('hello')
    assert.deepEqual(hers.messages.map(({ text, state }) => [text, state]), [['hello', 'sending']])
    assert.equal((await sent).state, 'sent')
    await until(his, chat => chat.messages.length === 1)
    assert.equal(his.messages[0].id, hers.messages[0].id)
    assert.equal(his.messages[0].sender.username, 'ann')
    await end()
  })

  test('follows a cluster that was restored from a backup', async () => {
    const { cluster, clients: [, bob], chats: [hers, his], end } = await pair()
    for (const text of ['kept', 'lost', 'lost too']) await hers.send(text)
    await until(his, chat => chat.messages.length === 3)
    for (const session of cluster.sessions) session.closed(1006)
    const { log } = cluster.conversations.get('group')
    log.length = 1
    cluster.cursors.clear()
    cluster.id = 'second'
    await assert.rejects(hers.delete(hers.messages[1]), { code: 'unknown_message' })
    const isHeard = new Promise(resolve => bob.on('message', ({ text }) => { if (text === 'new') resolve() }))
    await hers.send('new')
    await isHeard
    for (const chat of [hers, his]) await until(chat, () => texts(chat).join() === 'kept,new')
    assert.equal(log.length, 2)
    await end()
  })

  test('loses, doubles and reorders nothing, wherever the socket is cut', async () => {
    const said = Array.from({ length: 5 }, (_, index) => String(index))
    for (let step = 0, isCut = true; isCut; step++) {
      const cluster = new FakeCluster()
      const { clients: [, bob], chats: [hers, his], end } = await pair(cluster)
      const heard = []
      bob.on('message', message => { heard.push(message.text) })
      let frames = 0
      isCut = false
      cluster.cut = () => (isCut ||= frames === step, frames++ === step)
      await Promise.all(said.map(text => hers.send(text)))
      await until(his, chat => chat.messages.length >= said.length)
      assert.deepEqual([texts(hers), texts(his), heard], [said, said, said], `cut at frame ${step}`)
      await end()
    }
  })

  test('keeps what was done without a connection, over a restart too', async () => {
    const { cluster, clients: [ann, bob], chats: [, his] } = await pair()
    const store = memoryStore()
    const options = { ...cluster.user('ann').options, store }
    await ann.close()
    const first = new Roost(options, cluster.world())
    await first.connect()
    const hers = await first.open('group')
    await hers.send('before')
    cluster.isUp = false
    for (const session of cluster.sessions) session.closed(1006)
    for (const text of ['one', 'two', 'three']) hers.send(text)
    await until(first, ({ pending }) => pending === 3)
    await first.close()

    const second = new Roost(options, cluster.world())
    await second.connect()
    const again = await second.open('group')
    assert.deepEqual(again.messages.map(({ text, state }) => `${text} ${state}`),
      ['before sent', 'one sending', 'two sending', 'three sending'])
    cluster.isUp = true
    second.retryNow()
    await until(his, ({ messages }) => messages.length === 4)
    assert.deepEqual(texts(his), ['before', 'one', 'two', 'three'])
    await until(second, ({ pending }) => pending === 0)
    assert.deepEqual(again.messages.map(({ state }) => state), ['sent', 'sent', 'sent', 'sent'])
    await Promise.all([second.close(), bob.close()])
  })

  test('shows edits, reactions and deletions at once, and others hear of them', async () => {
    const { chats: [hers, his], end } = await pair()
    const [first, second] = [await hers.send('frist'), await hers.send('oops')]
    const edited = hers.edit(first, 'first')
    const deleted = hers.delete(second)
    const reacted = hers.react(first, '👍')
    assert.deepEqual(hers.messages.map(({ text, deleted }) => [text, deleted]), [['first', false], ['', true]])
    assert.deepEqual(hers.messages[0].reactions, [{ emoji: '👍', count: 1, mine: true }])
    await Promise.all([edited, deleted, reacted])
    await until(his, ({ messages }) => messages[0]?.text === 'first' && messages[1]?.deleted)
    assert.deepEqual(hers.messages.map(({ text, deleted }) => [text, deleted]), [['first', false], ['', true]])
    await end()
  })

  test('shows what was refused as failed, and takes back other refusals', async () => {
    const { cluster, chats: [hers], end } = await pair()
    const said = await hers.send('hello')
    cluster.refuse = ({ content }) => (content === 'rude' ? { code: 'not_allowed', detail: 'be nice' } : null)
    await assert.rejects(hers.send('rude'), { code: 'not_allowed' })
    await assert.rejects(hers.edit(said, 'rude'), { code: 'not_allowed' })
    assert.deepEqual(hers.messages.map(({ text, state }) => [text, state]), [['hello', 'sent'], ['rude', 'failed']])
    cluster.refuse = () => null
    await hers.retry(hers.messages[1])
    assert.deepEqual(hers.messages.map(({ text, state }) => [text, state]), [['hello', 'sent'], ['rude', 'sent']])
    await end()
  })

  test('acknowledges a message when those who listen for messages are done with it', async () => {
    const { cluster, clients: [, bob], chats: [hers], end } = await pair()
    const heard = []
    let finish = () => {}
    bob.on('message', async ({ text }) => {
      heard.push(text)
      if (text === 'slow') await new Promise(resolve => { finish = resolve })
    })
    await hers.send('slow')
    await hers.send('next')
    await until(bob.conversations(), ({ items }) => items[0].lastMessage.text === 'next')
    assert.deepEqual(heard, ['slow'], 'one after the other')
    // The connection breaks before that is done: it comes again, and is known.
    const isBack = new Promise(resolve => bob.on('status', status => status === 'online' && resolve()))
    for (const session of cluster.sessions) session.closed(1006)
    await isBack
    finish()
    await hers.send('last')
    await until(bob.conversations(), () => heard.length === 3)
    assert.deepEqual(heard, ['slow', 'next', 'last'])
    await end()
  })

  test('shows what is not stored yet in a chat that is opened meanwhile', async () => {
    const { clients: [, bob], chats: [hers, his], end } = await pair()
    await hers.send('stored')
    await until(his, chat => chat.messages.length === 1)
    his.close()
    let finish = () => {}
    const isDone = new Promise(resolve => { finish = resolve })
    bob.on('message', ({ text }) => text === 'slow' && isDone)
    for (const text of ['slow', 'next']) await hers.send(text)
    await until(bob.conversations(), ({ items }) => items[0].lastMessage.text === 'next')
    assert.deepEqual(texts(await bob.open(his.id)), ['stored', 'slow', 'next'])
    finish()
    await end()
  })

  test('hands each message over once, also to whoever closes and connects again', async () => {
    const { cluster, clients: [, bob], chats: [hers], end } = await pair()
    const heard = []
    bob.on('message', ({ text }) => { heard.push(text) })
    cluster.cut = (_, { op }) => op === 'ack'
    await hers.send('one')
    await until(bob.conversations(), () => heard.length > 0)
    await bob.close()
    cluster.cut = () => false
    await hers.send('two')
    await bob.connect()
    await until(bob.conversations(), () => heard.includes('two'))
    assert.deepEqual(heard, ['one', 'two'])
    await end()
  })

  test('notices a socket that has died without a word', async () => {
    const { cluster, clients: [ann], chats: [hers, his], end } = await pair()
    const [dead] = cluster.sessions
    dead.tell = () => {}
    dead.hear = () => {}
    const sent = hers.send('are you there?')
    ann.retryNow()
    assert.equal((await sent).state, 'sent')
    await until(his, ({ messages }) => messages.length === 1)
    await end()
  })

  test('counts what is unread, and marks it read', async () => {
    const { cluster, clients: [, bob], chats: [hers, his], end } = await pair()
    for (const text of ['one', 'two', 'three']) await hers.send(text)
    const chats = bob.conversations()
    await until(chats, ({ items }) => items[0].unread === 3)
    his.markRead(his.messages[1])
    assert.deepEqual([chats.items[0].unread, chats.unread], [1, 1])
    his.markRead()
    assert.equal(chats.unread, 0)
    await hers.send('four')
    await until(chats, ({ unread }) => unread === 1)
    await his.send('I know')
    assert.equal(chats.unread, 0)
    assert.equal(cluster.conversations.get('group').reads.get(bob.me.id), 3)
    await end()
  })

  test('is signed out only when the node has answered that the account is deleted', async () => {
    const cluster = new FakeCluster()
    const happened = []
    // A node closes the account's sockets before it answers.
    const fetch = async (url, options) => {
      if (options.method !== 'DELETE') return cluster.fetch(url, options)
      for (const session of cluster.sessions) session.closed(4403)
      const answer = await cluster.fetch(url, options)
      await new Promise(setImmediate)
      happened.push('answered')
      return answer
    }
    const client = new Roost(cluster.user('ann').options, cluster.world({ fetch }))
    await client.connect()
    await until(client, ({ status }) => status === 'online')
    client.on('signedOut', () => happened.push('signedOut'))
    await client.deleteAccount('secret')
    assert.deepEqual(happened, ['answered', 'signedOut'])
    await client.close()
  })

  test('stays connected when the deletion of the account is refused', async () => {
    const cluster = new FakeCluster()
    const fetch = async (url, options) => options.method === 'DELETE'
      ? Response.json({ code: 'forbidden', detail: 'wrong password' }, { status: 403 })
      : cluster.fetch(url, options)
    const client = new Roost(cluster.user('ann').options, cluster.world({ fetch }))
    await client.connect()
    await assert.rejects(client.deleteAccount('wrong'), { code: 'forbidden' })
    await until(client, ({ status }) => status === 'online')
    await client.close()
  })

  test('moves through history', async () => {
    // With fast timers, a busy machine takes the time that these pages need for a dead connection.
    const cluster = new FakeCluster({ speed: 1 })
    const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
    const id = cluster.conversation('group', [ann.id, bob.id])
    const { log } = cluster.conversations.get(id)
    for (let seq = 1; seq <= 500; seq++) {
      log.push({ op: 'message', type: 'text', id: `m${seq}`, conversation_id: id, seq, sender_id: ann.id, content: `${seq}`, sent_at: seq })
      cluster.cursors.set(`${bob.id}/one/${id}`, seq)
    }
    const client = new Roost(bob.options, cluster.world())
    await client.connect()
    const chat = await client.open(id, { history: 20 })
    assert.deepEqual([chat.messages[0].text, chat.messages.length, chat.hasOlder], ['481', 20, true])
    await chat.loadOlder(30)
    assert.deepEqual([chat.messages[0].text, chat.messages.length], ['451', 50])
    await chat.jumpTo(100)
    assert.ok(chat.messages.some(({ text }) => text === '100') && chat.hasNewer && chat.hasOlder)
    const answer = { ...log[0], id: 'answer', seq: 501, content: '501', reply_to: 7 }
    log.push(answer)
    for (const session of cluster.sessions) session.catchUp()
    await chat.loadNewer(400)
    assert.deepEqual([chat.messages.at(-1).text, chat.hasNewer], ['501', false])
    await until(chat, ({ messages }) => messages.at(-1).replyTo.message?.text === '7')
    await chat.loadOlder(100)
    assert.deepEqual([texts(chat), chat.hasOlder], [Array.from({ length: 501 }, (_, index) => `${index + 1}`), false])
    await client.close()
  })
})
