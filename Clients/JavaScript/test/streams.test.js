import assert from 'node:assert/strict'
import { on, once } from 'node:events'
import { PassThrough } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { memoryStore } from '../client.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { contents, eventually } from './support/devices.js'

const source = () => new PassThrough({ objectMode: true })
const shows = (chat, text, options) => until(chat, ({ messages }) => messages.at(-1)?.text === text, options)

describe('streamed answers', { skip, timeout: 600_000 }, () => {
  let cluster
  const clients = []

  before(async () => { cluster = await Cluster.start(21_700, { config: { limits: { max_content: 2_000 } } }) })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await cluster?.stop()
  })

  async function connected(node, name, options) {
    const client = await signUp([cluster.urls[node % cluster.urls.length]], name, options)
    clients.push(client)
    const heard = []
    client.on('message', message => heard.push(message))
    await client.connect()
    await until(client, ({ status }) => status === 'online')
    return Object.assign(client, { heard })
  }

  /** A bot at the first node has begun an answer, and a reader at the second sees it. */
  async function begun(options = {}) {
    const isReady = url => fetch(`${url}/readyz`).then(({ ok }) => ok, () => false)
    for (const url of cluster.adminURLs) await eventually(() => isReady(url), { within: 120_000 })
    const [bot, reader] = [await connected(0, 'bot'), await connected(1, 'reader', options)]
    const [own, pieces] = [await bot.openDirect(reader.me.id), source()]
    const chat = await reader.open(own.id)
    const streamed = own.stream(pieces)
    pieces.write('日本')
    await shows(chat, '日本')
    return { bot, reader, own, chat, pieces, streamed }
  }

  const leaderOf = async ({ id }) =>
    (await (await fetch(`${cluster.adminURLs[0]}/admin/conversations/${id}`)).json()).leader.at(-1) - 1

  for (const [victim, indexOf] of [["the bot's node", () => 0], ["the reader's node", () => 1], ['the leader', leaderOf]]) {
    test(`it goes on when ${victim} dies`, async () => {
      const { reader, own, chat, pieces, streamed } = await begun()
      cluster.kill(await indexOf(chat))
      pieces.write('語 👍')
      for (const each of [chat, own]) await shows(each, '日本語 👍')
      assert.deepEqual([chat.messages[0].streaming, reader.heard], [true, []])
      pieces.end('!')
      await until(reader, ({ heard }) => heard.length > 0)
      for (const { text, streaming, interrupted, editedAt } of [await streamed, ...chat.messages, ...reader.heard]) {
        assert.deepEqual([text, streaming, interrupted, editedAt], ['日本語 👍!', false, false, null])
      }
    })
  }

  for (const kind of ['its store', 'an empty store']) {
    test(`a listener that starts again with ${kind} sees the text so far, and gets the message at its end`, async () => {
      const store = memoryStore()
      const { reader, own, pieces } = await begun({ store, device: 'one' })
      await eventually(async () => (await store.read('heard', '', '~')).length === 2)
      await reader.close()
      assert.doesNotMatch(await contents(store), /日本/)
      const again = await connected(2, null, { as: reader.me.username, device: 'one', ...(kind === 'its store' && { store }) })
      await shows(await again.open(own.id), '日本')
      pieces.end('語')
      await until(again, ({ heard }) => heard.length > 0)
      await own.send('next')
      await until(again, ({ heard }) => heard.length > 1)
      assert.deepEqual(again.heard.map(({ text }) => text), ['日本語', 'next'])
    })
  }

  test('a reader stops it, and the source is told', async () => {
    const { own, chat, pieces } = await begun()
    pieces.end()
    let aborted
    const streamed = own.stream(async function* (signal) {
      aborted = once(signal, 'abort')
      yield 'Once'
      yield* on(new EventTarget(), 'never', { signal })
    })
    await shows(chat, 'Once')
    chat.stop(chat.messages.at(-1))
    const { text, interrupted } = await streamed
    await aborted
    assert.deepEqual([text, interrupted], ['Once', false])
  })

  test('its deletion by somebody else cancels the source', async () => {
    const { bot, reader, pieces, streamed: first } = await begun()
    pieces.end()
    await first
    const group = await reader.createGroup({ name: 'Tea', people: [bot.me.id] })
    let aborted
    const streamed = (await bot.open(group.id)).stream(async function* (signal) {
      aborted = once(signal, 'abort')
      yield 'Once'
      yield* on(new EventTarget(), 'never', { signal })
    })
    await shows(group, 'Once')
    await Promise.all([assert.rejects(streamed, { code: 'unknown_message' }), group.delete(group.messages.at(-1))])
    await aborted
  })

  test('a source that throws interrupts it', async () => {
    const { chat, pieces, streamed } = await begun()
    pieces.destroy(new Error('the model is gone'))
    await assert.rejects(streamed, /the model is gone/)
    await until(chat, ({ messages: [{ interrupted, text }] }) => interrupted && text === '日本')
  })

  test("beyond the cluster's max_content it ends with what fits", async () => {
    const { chat, pieces, streamed } = await begun()
    pieces.write('x'.repeat(3_000))
    await assert.rejects(streamed, { code: 'too_large' })
    await until(chat, ({ messages: [{ interrupted }] }) => interrupted)
    assert.match(chat.messages[0].text, /^日本x{1700,1992}$/)
  })

  test('when the bot is gone, the cluster ends it with what there is', async () => {
    // Only the leader has the text, and a single node never hands its partitions over.
    await Promise.all(clients.splice(0).map(client => client.close()))
    await cluster.stop()
    cluster = await Cluster.start(21_700, { nodes: 1 })
    const { bot, reader, streamed } = await begun()
    await bot.close()
    await assert.rejects(streamed, { code: 'closed' })
    await until(reader, ({ heard }) => heard.length > 0, { within: 120_000 })
    assert.deepEqual(reader.heard.map(({ text, interrupted }) => [text, interrupted]), [['日本', true]])
  })
})
