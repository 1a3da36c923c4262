// Everybody who opens a chat or a thread gets the same object, which stays live until each of them has closed it.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { suite, test } from 'node:test'
import { History } from '../client/core/history.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'

const ID = 'group'
const texts = list => list.messages.map(({ text }) => text)

/** A cluster with threads, at which creating or joining any conversation leads to the one group. */
class OneGroupCluster extends FakeCluster {
  answer(me, method, resource, id, part, ...rest) {
    const group = this.conversations.get(ID)
    if (resource === 'threads') return { threads: [], next_cursor: null }
    if (part === 'threads') return { root: this.current(group.log, group.log[0]), read_seq: 0, following: false }
    if (method === 'POST' && resource !== 'logout') return this.told(group, me)
    return super.answer(me, method, resource, id, part, ...rest)
  }

  told(conversation, me) { return { ...super.told(conversation, me), thread_unread: 0 } }
}

/** Ann is connected, and has nothing open. Bob has written the messages before her device existed. */
async function scene(context, written = ['root'], store = undefined) {
  const cluster = new OneGroupCluster({ speed: 1 })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  cluster.conversation(ID, [ann.id, bob.id])
  const write = (content, more) => cluster.take(
    { user: bob.id, device: 'his', refusal() {}, accepted() {} },
    { op: 'send', id: crypto.randomUUID(), conversation_id: ID, content, ...more })
  for (const text of written) write(text)
  cluster.cursors.set(`${ann.id}/one/${ID}`, written.length)
  const signedIn = { user: ann }
  const options = { ...ann.options, ...(store && { store }), getToken: () => signedIn.user.options.getToken() }
  const roost = new Roost(options, cluster.world())
  context.after(() => roost.close())
  await roost.connect()
  await until(roost, ({ status }) => status === 'online')
  const changeUser = async () => {
    await roost.logout()
    signedIn.user = bob
    await roost.connect()
  }
  /** Resolves once a new message, or a new reply, is shown. */
  const isLive = list => {
    const text = crypto.randomUUID()
    write(text, { thread: list.seq })
    return until(list, () => texts(list).includes(text))
  }
  return { cluster, roost, changeUser, isLive, write }
}

/** Each takes the client and gives a function that opens the same object at each call. */
const OPENERS = {
  open: roost => () => roost.open(ID),
  openDirect: roost => () => roost.openDirect('bob'),
  createGroup: roost => () => roost.createGroup({ name: 'Tea', people: [] }),
  acceptInvite: roost => () => roost.acceptInvite('code'),
  join: roost => () => roost.join(ID),
  async thread(roost) {
    const chat = await roost.open(ID)
    return () => chat.thread(1)
  },
}

suite('opening and closing', { timeout: 120_000 }, () => {
  test('shows what is stored without a request, although a message arrives while the store is read', async context => {
    const store = memoryStore()
    const { roost, write } = await scene(context, [], store)
    const list = roost.conversations()
    const receive = text => {
      write(text)
      return until(list, () => list.get(ID)?.lastMessage?.text === text)
    }
    await receive('one')
    await eventually(async () => (await store.read('messages', '', '~')).length === 1)
    const { read } = store
    let second
    context.mock.method(store, 'read', async (table, ...range) => {
      const records = await read.call(store, table, ...range)
      if (table === 'messages' && range[0] !== range[1]) await (second ??= receive('two'))
      return records
    })
    const loadOlder = context.mock.method(History.prototype, 'loadOlder')
    assert.deepEqual(texts(await roost.open(ID)), ['one', 'two'])
    assert.equal(loadOlder.mock.callCount(), 0)
  })

  test('every function that gives something to close is tested here', () => {
    const types = readFileSync(new URL('../client.d.ts', import.meta.url), 'utf8')
    const found = [...types.matchAll(/^ {2}(\w+)\((?:(?!^ {2}[\w/])[^])*?\): Promise<(?:Chat|Threads?)>/gm)]
    // `browse` shares nothing, but gives each caller a chat of their own. See `browsing.test.js`.
    assert.deepEqual(found.map(([, name]) => name).sort(), [...Object.keys(OPENERS), 'threads', 'browse'].sort())
  })

  for (const [name, prepare] of Object.entries(OPENERS)) {
    test(`what ${name} gives stays live until all have closed it`, async context => {
      const { roost, isLive } = await scene(context)
      const open = await prepare(roost)
      // StrictMode runs an effect, its clean-up and the effect again, before the first call has resolved.
      const [, shown] = await Promise.all([open().then(first => first.close()), open()])
      await isLive(shown)

      const preview = await open()
      assert.equal(preview, shown)
      preview.close()
      await isLive(shown)

      shown.close()
      const next = await open()
      assert.notEqual(next, shown)
      shown.close()
      await isLive(next)
    })
  }

  test('a close too many does not count against an open that is under way', async context => {
    const { roost, isLive } = await scene(context)
    const chat = await roost.open(ID)
    const opening = roost.open(ID)
    chat.close()
    chat.close()
    await isLive(await opening)
    chat.close()
    assert.notEqual(await roost.open(ID), chat)
  })

  test('a chat beside a preview gets the history that it asks for', async context => {
    const { roost } = await scene(context, ['one', 'two', 'three'])
    const [, chat] = await Promise.all([roost.open(ID, { history: 0 }), roost.open(ID, { history: 3 })])
    assert.deepEqual(texts(chat), ['one', 'two', 'three'])
  })

  test('an open that fails is not counted, and the next one is tried afresh', async context => {
    const { roost } = await scene(context, ['one', 'two'])
    const preview = await roost.open(ID, { history: 0 })
    context.mock.method(History.prototype, 'load', () => Promise.reject(new Error('loading has failed')), { times: 1 })
    await assert.rejects(roost.open(ID), /loading has failed/)
    const chat = await roost.open(ID)
    assert.deepEqual(texts(chat), ['one', 'two'])
    chat.close()
    preview.close()
    assert.notEqual(await roost.open(ID), preview)
  })

  test('the last close of a chat closes its threads, also one that is being opened', async context => {
    const { roost, isLive } = await scene(context)
    const chat = await roost.open(ID)
    const thread = await chat.thread(1)
    const preview = await roost.open(ID)
    preview.close()
    await isLive(thread)

    const opening = chat.thread(1)
    chat.close()
    await assert.rejects(opening, { code: 'closed' })
    const next = await (await roost.open(ID)).thread(1)
    thread.close()
    await assert.rejects(chat.thread(1), { code: 'closed' })
    await isLive(next)
  })

  test("closing the former user's chat and thread leaves the next user's open", async context => {
    const { roost, changeUser, isLive } = await scene(context)
    const former = await roost.open(ID)
    const formerThread = await former.thread(1)
    await changeUser()
    const chat = await roost.open(ID)
    const thread = await chat.thread(1)
    formerThread.close()
    former.close()
    await Promise.all([isLive(chat), isLive(thread)])
  })

  test('an open that a change of user overtakes is refused', async context => {
    const { cluster, roost, changeUser } = await scene(context, ['one', 'two'])
    const fetch = cluster.fetch.bind(cluster)
    let changing
    cluster.fetch = async (url, options) => {
      if (url.includes('/messages') && !changing) await (changing = changeUser())
      return fetch(url, options)
    }
    await assert.rejects(roost.open(ID), { code: 'closed' })
    await changing
  })

  test('each list of threads belongs to its opener', async context => {
    const { roost, isLive } = await scene(context)
    const [first, second] = await Promise.all([roost.threads(), roost.threads()])
    first.close()
    first.close()
    const changed = context.mock.method(second, 'changed')
    await isLive(await roost.open(ID))
    assert.ok(changed.mock.callCount() > 0)
  })
})
