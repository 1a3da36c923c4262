import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { NewestSeen } from '../client/session/newest-seen.js'
import { Records } from '../client/store/records.js'
import { Roost } from '../client/api/roost.js'
import { State } from '../client/state/state.js'
import { WriteBuffer } from '../client/store/write-buffer.js'
import { until } from './support/clients.js'
import { contents, eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'

const texts = chat => chat.messages.map(({ text }) => text)

/**
 * Bob's device in a group with `count` messages of Ann, of which the first is a secret. His session brings only what
 * the test says.
 */
async function scene(context, count) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const { log } = cluster.conversations.get(id)
  for (let seq = 1; seq <= count; seq++) {
    const content = seq === 1 ? 'secret' : `text ${seq}`
    log.push({ op: 'message', id: `m${seq}`, conversation_id: id, seq, sender_id: ann.id, content, sent_at: seq })
  }
  cluster.cursors.set(`${bob.id}/one/${id}`, count)
  const store = memoryStore()
  let hold = null
  const fetch = async (url, options) => {
    const response = await cluster.fetch(url, options)
    if (hold?.pattern.test(url)) await hold.wait()
    return response
  }
  const roost = new Roost({ ...bob.options, store }, cluster.world({ fetch }))
  context.after(() => roost.close())
  await roost.connect()

  /** Holds back the next answer from an address. Resolves once it is read, with a function that lets it go. */
  const holdBack = pattern => new Promise(isRead => {
    const wait = () => new Promise(release => {
      hold = null
      isRead(release)
    })
    hold = { pattern, wait }
  })

  /** As after an absence, the session brings the secret already deleted, and no change follows. */
  const deliverDeleted = async () => {
    log.push({ op: 'changed', kind: 'delete', conversation_id: id, seq: log.length + 1, target: 1 })
    for (const session of cluster.sessions) {
      session.tell({ op: 'message', ...cluster.current(log, log[0]), n: 1 })
      session.tell({ op: 'conversation', conversation: cluster.told(cluster.conversations.get(id), bob.id) })
    }
    await eventually(async () => (await store.read('heard', id, id)).length > 0)
  }
  return { roost, id, log, cluster, store, holdBack, deliverDeleted }
}

suite('an answer that was read before a message arrived deleted', () => {
  test('does not bring its text into a chat in which the user has just written', async context => {
    const { roost, id, holdBack, deliverDeleted } = await scene(context, 2)
    const chat = await roost.open(id, { history: 0 })
    const [held, loading] = [holdBack(/\/messages/), chat.loadOlder()]
    const release = await held
    await chat.send('mine')
    await deliverDeleted()
    release()
    await loading
    assert.deepEqual(texts(chat), ['', 'text 2', 'mine'])
  })

  test('nor into the store', async context => {
    const { roost, id, store, holdBack, deliverDeleted } = await scene(context, 2)
    const [held, opening] = [holdBack(/\/messages/), roost.open(id)]
    const release = await held
    await deliverDeleted()
    release()
    await opening
    await eventually(async () => (await store.read('messages', '', '~')).length === 2)
    assert.doesNotMatch(await contents(store), /secret/)
  })

  test('also if another tab has loaded it, which has not heard of the message yet', async () => {
    const [state, store] = [new State(), memoryStore()]
    const records = new Records({ state, buffer: new WriteBuffer(store) }, new NewestSeen())
    const secret = { id: 'm1', conversation_id: 'c', seq: 1, sender_id: 'ann', content: 'secret', sent_at: 1 }
    const deleted = { ...secret, op: 'message', revision: 2, content: null, deleted: true }
    state.receive({ op: 'conversation', conversation: { id: 'c', type: 'group', last_seq: 1, members: [] } })
    state.receive(deleted)
    await records.keep([deleted, { op: 'page', conversation_id: 'c', before: null, page: [secret] }])
    assert.deepEqual((await store.read('messages', '', '~')).map(([, { content }]) => content), [null])
  })

  test('nor into a jump whose second page is late', async context => {
    const { roost, id, holdBack, deliverDeleted } = await scene(context, 3)
    const chat = await roost.open(id, { history: 1 })
    const [held, jumping] = [holdBack(/after=/), chat.jumpTo(1)]
    const release = await held
    await deliverDeleted()
    release()
    await jumping
    assert.deepEqual(texts(chat), ['', 'text 2', 'text 3'])
  })

  test('nor into the list, which does not go on counting it', async context => {
    const { roost, id, holdBack, deliverDeleted } = await scene(context, 1)
    const list = roost.conversations()
    const [held, loading] = [holdBack(/\/conversations\?/), list.loadMore()]
    const release = await held
    await deliverDeleted()
    await until(list, () => list.get(id).unread === 0)
    release()
    await loading
    assert.equal(list.get(id).lastMessage.deleted, true)
    await until(list, () => list.get(id).unread === 0)
  })
})

suite('a jump', () => {
  test('reaches a message that the session has yet to bring', async context => {
    const { roost, id, log } = await scene(context, 2)
    const chat = await roost.open(id)
    log.push({ ...log[1], id: 'm3', seq: 3, content: 'on its way' })
    await chat.jumpTo(3)
    assert.deepEqual(texts(chat), ['secret', 'text 2', 'on its way'])
  })

  test('behind the last message keeps all that is loaded, also without a connection', async context => {
    const { roost, id, cluster } = await scene(context, 40)
    const chat = await roost.open(id)
    for (cluster.isUp of [true, false]) {
      await chat.jumpTo(41)
      assert.equal(chat.messages.length, 40)
    }
  })

  test('whose answer is late does not undo a later one', async context => {
    const { roost, id, holdBack } = await scene(context, 200)
    const chat = await roost.open(id)
    const [held, jumping] = [holdBack(/after=/), chat.jumpTo(10)]
    const release = await held
    await chat.jumpTo(100)
    release()
    await jumping
    assert.ok(texts(chat).includes('text 100'))
  })

  test('shows no page from before a reload', async context => {
    const { roost, id, log, cluster, holdBack } = await scene(context, 200)
    const chat = await roost.open(id, { history: 1 })
    const [held, jumping] = [holdBack(/after=/), chat.jumpTo(1)]
    const release = await held
    log[0].content = 'replaced'
    for (const session of cluster.sessions) session.tell({ op: 'reload', conversation_id: id })
    await until(chat, () => chat.messages.length > 1)
    release()
    await jumping
    assert.equal(texts(chat)[0], 'replaced')
  })
})

test('a copy from before the end of a stream, which comes with its acceptance, does not empty it', async context => {
  const { roost, id, log, cluster, store } = await scene(context, 0)
  const chat = await roost.open(id)
  await until(roost, ({ status }) => status === 'online')
  const [session] = cluster.sessions
  const accept = session.accepted.bind(session)
  session.catchUp = () => {}
  session.accepted = (operation, entry) => {
    if (operation.op === 'send') return accept(operation, entry)
    const accepted = { op: 'accepted', id: operation.id, conversation_id: id, seq: entry.seq, sent_at: entry.sent_at }
    const updated = { op: 'updated', n: 1, message: cluster.current([], log[0]) }
    for (const frame of [accepted, updated]) session.onmessage({ data: JSON.stringify(frame) })
  }
  const isAcknowledged = new Promise(resolve => { cluster.cut = (_, { op }) => void (op === 'ack' && resolve()) })
  const { text, streaming } = await chat.stream(['Once'])
  assert.deepEqual([text, streaming], ['Once', false])
  await isAcknowledged
  assert.deepEqual(texts(chat), ['Once'])
  assert.deepEqual((await store.read('messages', '', '~')).map(([, { content }]) => content), ['Once'])
})

suite('a copy that the application got before the session brought its message', () => {
  /** Bob has fetched the first of two messages. `deliver` brings one with these fields, and waits until it is heard. */
  async function fetched(context) {
    const { roost, id, log, cluster } = await scene(context, 2)
    const events = []
    roost.on('edited', ({ seq, text, editedAt }) => events.push(['edited', seq, text, editedAt]))
    roost.on('gone', ({ from, to }) => events.push(['gone', from, to]))
    await roost.fetchMessages(id, [1])
    const deliver = async (...changes) => {
      const heard = new Promise(resolve => roost.on('message', ({ seq }) => seq === 2 && resolve()))
      for (const session of cluster.sessions) {
        for (const index of [0, 1]) session.tell({ ...log[index], ...changes[index], n: index + 1 })
      }
      await heard
    }
    return { roost, id, log, cluster, events, deliver }
  }
  const edit = { revision: 3, content: 'public', edited_at: 5 }

  test('is told of an edit, and a message of which it has no copy is not', async context => {
    const { events, deliver } = await fetched(context)
    await deliver(edit, edit)
    assert.deepEqual(events, [['edited', 1, 'public', 5_000]])
  })

  test('is told of a deletion', async context => {
    const { events, deliver } = await fetched(context)
    await deliver({ revision: 3, content: null, deleted: true })
    assert.deepEqual(events, [['gone', 1, 1]])
  })

  test('is told of an edit even if a later request has returned the new text', async context => {
    const { roost, id, log, events, deliver } = await fetched(context)
    Object.assign(log[0], edit)
    assert.equal((await roost.fetchMessages(id, [1]))[0].text, 'public')
    await deliver()
    assert.deepEqual(events, [['edited', 1, 'public', 5_000]])
  })

  test('is told once of the changes that a reload has replaced', async context => {
    const { roost, id, log, cluster, events } = await fetched(context)
    await roost.fetchMessages(id, [2])
    Object.assign(log[0], edit)
    log.push({ op: 'changed', kind: 'delete', conversation_id: id, seq: 3, target: 2 })
    for (const session of cluster.sessions) {
      for (const n of [1, 2]) session.tell({ op: 'reload', conversation_id: id, epoch: n, n })
    }
    await eventually(() => events.length >= 2)
    await roost.fetchMessages(id, [1])
    assert.deepEqual(events, [['edited', 1, 'public', 5_000], ['gone', 2, 2]])
  })

  test('is told nothing if it is up to date', async context => {
    const { events, deliver } = await fetched(context)
    await deliver()
    assert.deepEqual(events, [])
  })
})
