import assert from 'node:assert/strict'
import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { after, before, suite, test } from 'node:test'
import { enablePush } from '../client/api/push.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { PushService } from './support/push-service.js'

test('enablePush gives up on a push service that never answers', async () => {
  const core = { http: { get: async () => ({}) }, environment: { setTimer: queueMicrotask } }
  const pushManager = { subscribe: () => new Promise(() => {}) }
  await assert.rejects(enablePush(core, { pushManager }), { code: 'unreachable' })
})

suite('push', { skip, timeout: 180_000 }, () => {
  let cluster, hook, alice

  before(async () => {
    hook = await PushService.start()
    const hooks = [{ url: hook.url, secret: `whsec_${'A'.repeat(32)}`, events: ['push.*'], allow_private: true }]
    cluster = await Cluster.start(23_460, { config: { partitions: 4, push: { allow_private: true }, hooks } })
    alice = await signUp(cluster.urls, 'alice')
    await alice.connect()
  })

  after(async () => {
    await alice?.close()
    await cluster?.stop()
  })

  /** Somebody whose only device has subscribed and is away, and alice's chat with them. */
  async function away(address) {
    const client = await signUp(cluster.urls, 'bob')
    const { me } = client
    await client.enablePush(address)
    await client.close()
    return [me, await alice.openDirect(me.id)]
  }

  test('reaches a browser, and is cleared when the message is read elsewhere', async context => {
    const service = await PushService.start()
    const [bob, chat] = await away(service)
    chat.send('hello')
    const push = await service.next()
    assert.deepEqual([push.type, push.message.content, push.sender.id], ['push.message', 'hello', alice.me.id])

    const desk = await signUp(cluster.urls, null, { as: bob.username })
    context.after(() => desk.close())
    await desk.connect()
    ;(await desk.open(push.conversation.id)).markRead()
    const cleared = await service.next()
    assert.deepEqual([cleared.type, cleared.read, cleared.headers.topic], ['push.read', 1, push.headers.topic])
  })

  test('brings an answer whose beginning the user has read', async context => {
    const [service, pieces] = [await PushService.start(), new PassThrough({ objectMode: true })]
    const phone = await signUp(cluster.urls, 'bob')
    context.after(() => phone.close())
    await phone.enablePush(service)
    await phone.connect()
    const own = await alice.openDirect(phone.me.id)
    const chat = await phone.open(own.id)
    await own.send('Let me think.')
    own.stream(pieces)
    pieces.write('Good')
    await until(chat, ({ messages }) => messages[1]?.text === 'Good')
    chat.markRead()
    await until(own, ({ messages }) => messages[0].state === 'read')
    await phone.close()
    pieces.end(' news')
    assert.equal((await service.next()).message.content, 'Good news')
  })

  test('reaches the webhook although all nodes died while it was owed', async () => {
    const [bob, chat] = await away({ provider: 'webhook', token: 'apns:1' })
    hook.answer.status = 503
    chat.send('are you there?')
    await once(hook, 'request')
    cluster.urls.forEach((_, index) => cluster.kill(index))
    hook.answer.status = 200
    const { data: { message, to: [user] } } = await hook.next()
    assert.deepEqual([message.content, user.user_id, user.devices[0].token], ['are you there?', bob.id, 'apns:1'])
  })
})
