import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Archive, storedMessages } from '../client/store/archive.js'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { WriteBuffer } from '../client/store/write-buffer.js'
import { keyValueStore } from '../key-value-store.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'
import { LimitedStorage } from './support/key-value-storage.js'

const message = (conversation_id, seq, sent_at = seq) => ({
  id: `${conversation_id}-${seq}`, conversation_id, seq, sent_at, sender_id: 'bob', type: 'text', content: '茶'.repeat(100),
})
const seqsFrom = (first, last) => Array.from({ length: last - first + 1 }, (_, index) => first + index)
const all = (store, table) => store.read(table, '', '~')
const bufferOf = store => new WriteBuffer(store, { ...environment(), pause: () => new Promise(setImmediate) })

/** An application's own store, whose error does not say that it is full. */
function customStore(limit) {
  const memory = memoryStore()
  let sizes = new Map()
  return {
    read: memory.read,
    clear: () => memory.clear(sizes.clear()),
    async write(changes) {
      const next = new Map(sizes)
      for (const [table, key, value] of changes) next.set(`${table}/${key}`, value ? JSON.stringify(value).length : 0)
      if ([...next.values()].reduce((sum, size) => sum + size, 0) > limit) throw new Error('error 13')
      sizes = next
      await memory.write(changes)
    },
  }
}

test('a client sends after a restart, although 92 chats of 140 messages have filled 6 MB', async context => {
  const cluster = new FakeCluster()
  const ann = cluster.user('ann')
  const id = cluster.conversation('tea', [ann.id])
  const storage = new LimitedStorage()
  const start = async () => {
    const client = new Roost({ ...ann.options, store: keyValueStore(storage) }, cluster.world())
    context.after(() => client.close())
    await client.connect()
    return { client, chat: await client.open(id) }
  }
  const first = await start()
  cluster.isUp = false
  for (const session of cluster.sessions) session.closed(1006)
  first.chat.send('unsent').catch(() => {})
  await until(first.chat, () => [...storage.items.keys()].some(key => key.includes('records/outbox/')))
  await first.client.close()

  const keyOf = (chat, seq) => `roost:records/messages/chat${chat}/${String(seq).padStart(16, '0')}`
  for (const chat of seqsFrom(1, 92)) {
    for (const seq of seqsFrom(1, 140)) await storage.setItem(keyOf(chat, seq), JSON.stringify(message(`chat${chat}`, seq, chat)))
  }
  await storage.setItem('theme', 'x'.repeat(storage.limit - storage.used - 'theme'.length))

  cluster.isUp = true
  const { client, chat } = await start()
  chat.send('new')
  await until(chat, () => chat.messages.at(-1)?.state === 'sent', { within: 60_000 })
  assert.deepEqual(cluster.conversations.get(id).log.map(({ content }) => content), ['unsent', 'new'])
  assert.equal(client.storageError, null)
  const kept = seqsFrom(1, 92).filter(chat => storage.items.has(keyOf(chat, 140)))
  assert.deepEqual([kept, storage.items.has('theme')], [seqsFrom(24, 92), true])
})

const STORES = { 'key-value': limit => keyValueStore(new LimitedStorage(limit)), custom: customStore }

for (const [kind, storeOf] of Object.entries(STORES)) {
  suite(`a full ${kind} store`, () => {
    test('keeps what is unsent and the end of each chat, wherever a write meets the limit', async context => {
      context.mock.method(console, 'error', () => {})
      for (let limit = 2_000; limit < 30_000; limit += 1_700) {
        const store = storeOf(limit)
        const buffer = bufferOf(store)
        const archive = new Archive(buffer.forThisUser())
        for (const round of seqsFrom(0, 11)) {
          const [chat, first] = [`chat${round % 4}`, Math.floor(round / 4) * 10 + 1]
          for (const seq of seqsFrom(first, first + 9)) await archive.add(message(chat, seq, round))
          buffer.put('outbox', `${round}`, { operation: { conversation_id: chat } })
          await buffer.flush()
        }
        assert.deepEqual([(await all(store, 'outbox')).length, buffer.error], [12, null], `limit ${limit}`)
        for (const chat of seqsFrom(0, 3)) {
          const seqs = (await storedMessages(buffer, `chat${chat}`)).map(({ seq }) => seq)
          assert.deepEqual(seqs, seqsFrom(31 - seqs.length, 30), `limit ${limit}`)
        }
      }
    })

    test('gives up entries of the list when it has no messages, but not one with an unsent message', async context => {
      context.mock.method(console, 'error', () => {})
      const store = storeOf(6_000)
      const buffer = bufferOf(store)
      buffer.put('outbox', 'one', { operation: { conversation_id: 'chat10' } })
      for (const time of seqsFrom(10, 29)) {
        buffer.put('conversations', `chat${time}`, { active_at: time, name: 'x'.repeat(500) })
        await buffer.flush()
      }
      const times = (await all(store, 'conversations')).map(([, { active_at }]) => active_at)
      assert.deepEqual(times, [10, ...seqsFrom(31 - times.length, 29)])
      assert.ok(times.length > 4)
    })

    test('says so while unsent messages fill it, and drops none', async context => {
      context.mock.method(console, 'error', () => {})
      const store = storeOf(1_000)
      const failed = new Promise(errorChanged => {
        const buffer = new WriteBuffer(store, { pause: () => new Promise(() => {}) }, () => errorChanged(buffer))
        buffer.put('outbox', 'one', { operation: { content: 'x'.repeat(600) } })
        buffer.flush().then(() => {
          buffer.put('outbox', 'two', { operation: { content: 'x'.repeat(600) } })
          buffer.flush()
        })
      })
      const buffer = await failed
      assert.deepEqual([buffer.error.code, (await buffer.range('outbox', '', '~')).length], ['storage', 2])
    })
  })
}

test('older history leaves no gap in a chat that has made room, and its newest page is stored again', async () => {
  const storage = new LimitedStorage(20_000)
  const buffer = bufferOf(keyValueStore(storage))
  const archive = new Archive(buffer.forThisUser())
  const page = (first, last) => seqsFrom(first, last).map(seq => message('tea', seq))
  const stored = async () => (await storedMessages(buffer, 'tea')).map(({ seq }) => seq)
  await archive.addPage('tea', null, page(11, 20))
  await buffer.flush()
  storage.limit = storage.used
  buffer.put('outbox', 'one', { operation: {} })
  await buffer.flush()
  await archive.add(message('tea', 15))
  await archive.addPage('tea', 11, page(9, 10))
  await archive.add(message('tea', 21))
  assert.deepEqual(await stored(), [21])
  await archive.addPage('tea', null, page(19, 21))
  assert.deepEqual(await stored(), [19, 20, 21])
})

test('a storage without a free byte can be emptied at sign-out', async () => {
  const storage = new LimitedStorage()
  const store = keyValueStore(storage)
  await store.write([['messages', 'tea/1', message('tea', 1)], ['account', 'token', 'secret']])
  storage.limit = storage.used
  await bufferOf(store).clear()
  assert.equal(storage.items.size, 0)
})

test('a store that fails for another reason keeps its copies', async context => {
  context.mock.method(console, 'error', () => {})
  const memory = memoryStore()
  await memory.write([['messages', 'tea/1', message('tea', 1)]])
  for (const times of seqsFrom(1, 8)) {
    let left = times
    const buffer = bufferOf({ ...memory, write: async changes => (left-- > 0 ? assert.fail('lost') : memory.write(changes)) })
    buffer.put('outbox', 'one', { operation: {} })
    await buffer.flush()
    assert.equal((await all(memory, 'messages')).length, 1)
  }
})
