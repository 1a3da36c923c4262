import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { contents, eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

let stores = 0
const next = (roost, event) => new Promise(resolve => roost.on(event, resolve))
const texts = chat => chat.messages.map(({ text }) => text)

/** Lets the fake cluster answer, and the client act on that. */
async function settle() {
  for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate)
}

async function online(roost) {
  await roost.connect()
  return until(roost, ({ status }) => status === 'online')
}

/**
 * Ann's device, which has stored Bob's message `secret`. `app.token` is what a login or `getToken` gives, and
 * `app.respond` overrides a node.
 */
async function device(context, { hasGetToken = false } = {}) {
  const cluster = new FakeCluster({ speed: 200 })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const { log } = cluster.conversations.get(cluster.conversation('tea', [ann.id, bob.id]))
  const store = { name: `ended-${++stores}`, ...memoryStore() }
  const app = { cluster, store, log, ann, bob, token: ann.options.getToken(), respond: () => null }
  const world = cluster.world({
    locks: new Locks(),
    async fetch(url, init) {
      const { pathname } = new URL(url)
      if (pathname === '/api/login') return Response.json({ access_token: app.token, user_id: ann.id })
      if (!init.headers.authorization) return Response.json({ code: 'unauthorized' }, { status: 401 })
      return app.respond(pathname) ?? cluster.fetch(url, init)
    },
  })
  app.newTab = (getToken = hasGetToken ? () => app.token : undefined) => {
    const tab = new Roost({ ...ann.options, getToken, store }, world)
    context.after(() => tab.close())
    return tab
  }
  app.write = content => {
    const message = { op: 'message', type: 'text', conversation_id: 'tea', sender_id: bob.id, sent_at: 1 }
    log.push({ ...message, id: content, seq: log.length + 1, content })
    for (const session of cluster.sessions) session.catchUp()
  }
  app.has = async text => (await contents(store)).includes(text)
  app.roost = app.newTab()
  if (!hasGetToken) await app.roost.login('ann', 'password')
  await online(app.roost)
  app.chat = await app.roost.open('tea')
  app.write('secret')
  await eventually(() => cluster.cursors.size > 0)
  return app
}

/** Leaves a message in the store, which no node has taken. */
async function leaveUnsent({ cluster, chat }) {
  await new Promise(resolve => {
    cluster.refuse = () => resolve() ?? { code: 'unavailable', retryable: true, retry_after_ms: 3_600_000 }
    chat.send('unsent').catch(() => {})
  })
  cluster.refuse = () => null
}

suite('a revoked token', { timeout: 30_000 }, () => {
  for (const hasGetToken of [false, true]) {
    test(`leaves only unsent messages, ${hasGetToken ? 'with' : 'without'} getToken`, async context => {
      const app = await device(context, { hasGetToken })
      const tabs = [app.roost, await online(app.newTab())]
      await leaveUnsent(app)
      const reasons = Promise.all(tabs.map(tab => next(tab, 'signedOut')))
      app.cluster.endToken(app.token, 'revoked')
      assert.deepEqual(await reasons, ['revoked', 'revoked'])
      for (const table of ['messages', 'conversations', 'people']) assert.deepEqual(await app.store.read(table, '', '~'), [])
      assert.deepEqual([texts(app.chat), tabs[1].conversations().items], [['unsent'], []])

      for (const tab of tabs) await tab.close()
      app.token += 'new'
      const later = app.newTab()
      if (!hasGetToken) await later.login('ann', 'password')
      const chat = await (await online(later)).open('tea')
      await until(chat, () => app.log.length === 2 && texts(chat).join() === 'secret,unsent')
    })
  }

  for (const reason of ['revoked', 'removed']) {
    test(`empties a device that was offline when it was ${reason}, and says so once`, async context => {
      const app = await device(context)
      await leaveUnsent(app)
      await app.roost.close()
      app.cluster.endToken(app.token, reason)
      const tab = app.newTab()
      const told = next(tab, 'signedOut')
      tab.connect().catch(() => {})
      assert.equal(await told, reason)
      assert.deepEqual([await app.has('secret'), await app.has('unsent')], [false, reason === 'revoked'])
      await tab.close()

      const reloaded = app.newTab()
      const reasons = []
      reloaded.on('signedOut', reason => reasons.push(reason))
      await assert.rejects(reloaded.connect(), { code: 'unauthorized' })
      await settle()
      assert.deepEqual(reasons, [])
    })

    test(`that had expired before it was ${reason} is noticed at the next visit`, async context => {
      const app = await device(context)
      app.cluster.endToken(app.token)
      assert.equal(await next(app.roost, 'signedOut'), undefined)
      assert.ok(await app.has('secret'))
      await app.roost.close()
      app.cluster.endToken(app.token, reason)
      const tab = app.newTab()
      const told = next(tab, 'signedOut')
      await assert.rejects(tab.connect(), { code: 'unauthorized' })
      assert.equal(await told, reason)
      assert.equal(await app.has('secret'), false)
    })
  }

  test('is followed by a fresh one of getToken, and no message is lost or heard twice', async context => {
    const app = await device(context, { hasGetToken: true })
    const { roost, chat, cluster } = app
    const heard = []
    roost.on('message', ({ text }) => void heard.push(text))
    const statuses = []
    roost.on('status', status => statuses.push(status))
    // The node will repeat what is not acknowledged, but not the device's own message.
    const [cursors, revoked] = [new Map(cluster.cursors), app.token]
    app.write('repeated')
    await chat.send('mine')
    await eventually(async () => heard.length === 1 && await app.has('mine'))
    await chat.close()
    app.token += 'new'
    cluster.endToken(revoked, 'revoked')
    cluster.cursors = cursors
    app.write('meanwhile')
    await eventually(() => [...cluster.cursors.values()][0] === 4)
    assert.deepEqual([heard, await app.has('secret')], [['repeated', 'meanwhile'], false])
    assert.deepEqual(statuses, ['connecting', 'online'])
    assert.deepEqual((await app.store.read('messages', '', '~')).map(([, { seq }]) => seq), [4])
    assert.deepEqual(texts(await roost.open('tea')), ['secret', 'repeated', 'mine', 'meanwhile'])
  })

  test('does not fail the request that finds it out, if getToken has a fresh one', async context => {
    const app = await device(context, { hasGetToken: true })
    app.cluster.endedTokens.set(app.token, { code: 'unauthorized', reason: 'revoked' })
    app.token += 'new'
    assert.deepEqual(await app.roost.blocked(), [])
    await until(app.chat, () => app.roost.status === 'online' && texts(app.chat).join() === 'secret')
  })

  test('ends the session if every token of getToken is revoked', async context => {
    const app = await device(context, { hasGetToken: true })
    await app.roost.close()
    const tab = app.newTab(() => {
      app.cluster.endToken(app.token += 'x', 'revoked')
      return app.token
    })
    tab.connect().catch(() => {})
    assert.equal(await next(tab, 'signedOut'), 'revoked')
  })

  test('empties nothing if the new password has brought a token for enrolling a factor', async context => {
    const app = await device(context)
    app.respond = path => path === '/api/me/password'
      ? app.cluster.endToken(app.token, 'revoked') ?? Response.json({ access_token: 'enrolling', totp_required: true })
      : null
    const told = next(app.roost, 'signedOut')
    await assert.rejects(app.roost.changePassword('old', 'new'), { code: 'totp_required' })
    assert.deepEqual([await told, await app.has('secret')], [undefined, true])
  })

  for (const place of [0, 1]) {
    test(`empties nothing if ${place ? 'another' : 'this'} tab is changing the password`, async context => {
      const app = await device(context)
      const tabs = [app.roost, await online(app.newTab())]
      const fresh = `${app.token}new`
      app.respond = path => path !== '/api/me/password' ? null : (async () => {
        app.cluster.endToken(app.token, 'revoked')
        await settle()
        return Response.json({ access_token: fresh })
      })()
      await app.chat.close()
      await tabs[place].changePassword('old', 'new')
      await eventually(() => [...app.cluster.sessions].some(({ token }) => token === fresh))
      assert.equal((await app.store.read('messages', '', '~')).length, 1)
    })
  }
})

test('a paused token keeps everything, says why, and goes on after a sign-on', { timeout: 30_000 }, async context => {
  const app = await device(context)
  const { roost, cluster } = app
  await leaveUnsent(app)
  cluster.endedTokens.set(app.token, { code: 'sign_on_required', retryable: true, retry_after_ms: 30_000 })
  for (const session of cluster.sessions) session.closed(1013)
  await until(roost, ({ status, error }) => status === 'offline' && error?.code === 'sign_on_required')
  assert.ok(roost.retryAt > Date.now() + 20_000)
  await assert.rejects(roost.settings(), { code: 'sign_on_required', retryable: true })
  assert.ok(await app.has('secret'))
  cluster.endedTokens.clear()
  await until(roost, ({ status, pending }) => status === 'online' && pending === 0)
  assert.deepEqual([roost.error, texts(app.chat)], [null, ['secret', 'unsent']])
})

suite('when getToken fails', { timeout: 30_000 }, () => {
  const fail = () => { throw new Error('the back end is down') }

  for (const who of ['nobody', 'another user']) {
    test(`after it has named ${who}, the former user is shown only after their own token`, async context => {
      context.mock.method(console, 'warn', () => {})
      const app = await device(context, { hasGetToken: true })
      await app.roost.close()
      app.cluster.isUp = false
      const visit = app.newTab(() => (who === 'nobody' ? null : app.bob.options.getToken()))
      await assert.rejects(visit.connect())
      await visit.close()
      const visitor = app.newTab(fail)
      await assert.rejects(visitor.connect(), { code: 'unreachable', retryable: true })
      assert.deepEqual([visitor.me, visitor.conversations().items], [null, []])

      for (const tab of [app.newTab(), app.newTab(fail)]) {
        await tab.connect()
        assert.equal(tab.conversations().items.length, 1)
        await tab.close()
      }
    })
  }
})
