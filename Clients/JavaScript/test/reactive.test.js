// Frameworks such as Vue put objects behind a `Proxy`, which has none of their private fields.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { suite, test } from 'node:test'
import { indexedDBStore } from '../client/store/indexeddb-store.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { keyValueStore } from '../key-value-store.js'
import { until } from './support/clients.js'
import { CallingCluster, installWebRTC } from './support/fake-calls.js'
import { FakeStorage } from './support/key-value-storage.js'

const proxies = new WeakMap()

/** Like Vue's `reactive`, it wraps objects and arrays at any depth, and gives accessors the proxy as `this`. */
function reactive(value) {
  if (!/^\[object (Object|Array)\]$/.test(Object.prototype.toString.call(value))) return value
  if (!proxies.has(value)) proxies.set(value, new Proxy(value, { get: (...what) => reactive(Reflect.get(...what)) }))
  return proxies.get(value)
}

/** The members of each class and interface that has a method, by its name. */
function declaredTypes() {
  const text = readFileSync(new URL('../client.d.ts', import.meta.url), 'utf8')
  const blocks = [...text.matchAll(/^(?:export |declare )?(?:class|interface) (\w+).*\{$([^]*?)^\}/gm)]
  return new Map(blocks.filter(([, , body]) => /^ {2}\w+\(/m.test(body)).map(([, name, body]) =>
    [name, [...body.matchAll(/^ {2}(?:readonly )?(?!constructor)(\w+)[(:<]/gm)].map(([, member]) => member)]))
}

class ClusterWithAll extends CallingCluster {
  answer(me, method, resource, id, part, ...rest) {
    if (resource === 'link' || id === 'link-codes') return { id: 'id', code: 'code', ticket: 'ticket' }
    if (resource === 'threads') return { threads: [], next_cursor: null }
    if (part === 'invites') return { invites: [] }
    if (part !== 'threads') return super.answer(me, method, resource, id, part, ...rest)
    const { log } = this.conversations.get(id)
    return { root: this.current(log, log[0]), read_seq: 0, following: false }
  }

  told(conversation, me) { return { ...super.told(conversation, me), thread_unread: 0 } }

  /** Claiming a link code needs no token, which the fake cluster expects of every request. */
  fetch(url, options) {
    const headers = { authorization: this.user('ann').options.getToken(), ...options.headers }
    return super.fetch(url, { ...options, headers })
  }
}

/** The client, its options and its chat are all behind proxies. */
async function scene(context, store) {
  const cluster = new ClusterWithAll({ speed: 1 })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const roost = reactive(new Roost(reactive({ ...ann.options, store }), cluster.world()))
  context.after(() => roost.close())
  await roost.connect()
  await until(roost, ({ status }) => status === 'online')
  return { roost, bob, chat: reactive(await roost.open(id)) }
}

suite('behind a proxy', { timeout: 120_000 }, () => {
  test('no member of any object that the client hands out depends on its receiver', async context => {
    installWebRTC()
    const { roost, bob, chat } = await scene(context, memoryStore())
    const thread = await chat.thread((await chat.send('root')).seq)
    const threads = await roost.threads()
    await roost.startCall(bob.id)
    await until(roost, ({ call }) => call)
    const examples = {
      Live: [roost, roost.conversations(), chat, thread, threads],
      Roost: [roost],
      Conversations: [roost.conversations()],
      MessageList: [chat, thread],
      Chat: [chat],
      Thread: [thread],
      Threads: [threads],
      Invites: [chat.invites],
      Hooks: [chat.hooks],
      SecondFactor: [roost.totp],
      Team: [roost.team],
      TeamInvites: [roost.team.invites],
      AgentTokens: [roost.agentTokens],
      LinkCode: [await roost.createLinkCode()],
      LinkClaim: [await roost.claimLinkCode('code', 'Tablet')],
      Call: [roost.call],
      Store: [memoryStore(), indexedDBStore('roost'), keyValueStore(new FakeStorage())],
    }

    for (const [type, members] of declaredTypes()) {
      assert.ok(examples[type], `${type} needs an example in this test`)
      for (const object of examples[type].map(reactive)) {
        // Reading a member runs its accessor. A method that is inherited from a class would get the proxy as `this`.
        const unbound = members.filter(name => typeof object[name] === 'function' && !Object.hasOwn(object, name))
        assert.deepEqual(unbound, [], `${type} needs bindMembers`)
      }
    }
  })

  const stores = {
    'a key-value store': () => keyValueStore(new FakeStorage()),
    'a store that clones its records, as IndexedDB does'() {
      const store = memoryStore()
      return { ...store, write: async changes => store.write(structuredClone(changes)) }
    },
  }
  for (const [name, makeStore] of Object.entries(stores)) {
    test(`a chat works, and takes its own messages back, with ${name}`, async context => {
      const { roost, bob, chat } = await scene(context, makeStore())
      await chat.send(reactive({ content: { list: ['tea'] }, type: 'order', mentions: [bob.id] }))
      await chat.send(reactive({ text: 'Чай?', replyTo: chat.messages[0] }))
      await chat.react(chat.messages[0], '👍')
      await chat.edit(chat.messages[1], 'Чай!')
      await roost.forward(chat.messages[0], chat.id)
      chat.markRead(chat.messages[1])
      const thread = reactive(await chat.thread(1))
      await thread.send('reply')

      assert.deepEqual(chat.messages.map(({ content }) => JSON.stringify(content)),
        ['{"list":["tea"]}', '"Чай!"', '{"list":["tea"]}', '"reply"'])
      assert.deepEqual(await chat.invites.list(), [])
      await roost.suspend()
      assert.equal(roost.storageError, null)
    })
  }
})
