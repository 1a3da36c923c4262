import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { State } from '../client/state/state.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

const TABLES = ['account', 'conversations', 'messages', 'heard', 'outbox', 'people']
let stores = 0

/** An application in which Ann is signed in. `app.user` is who gets the tokens, and `app.respond` overrides a node. */
async function application(context) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  cluster.conversation('both', [ann.id, bob.id])
  cluster.conversation('private', [ann.id])
  const store = { name: `identity-${++stores}`, ...memoryStore() }
  const app = { cluster, store, ann, bob, user: ann, requests: [], respond: () => null }
  const world = cluster.world({
    locks: new Locks(),
    fetch(url, init) {
      app.requests.push(init)
      return app.respond(new URL(url).pathname, init) ?? cluster.fetch(url, init)
    },
  })
  app.newTab = options => {
    const getToken = () => app.user.options.getToken()
    const tab = new Roost({ ...ann.options, getToken, store, events: true, ...options }, world)
    context.after(() => tab.close())
    return tab
  }
  app.stored = async () => (await Promise.all(TABLES.map(table => store.read(table, '', '~')))).flat()
  app.tell = frame => cluster.sessions.forEach(session => session.onmessage({ data: JSON.stringify(frame) }))
  app.cut = code => cluster.sessions.forEach(session => session.closed(code))
  app.roost = await online(app.newTab())
  return app
}

async function online(roost) {
  await roost.connect()
  return until(roost, ({ status }) => status === 'online')
}

/** Leaves a message of Ann's in the store, which no node has taken. */
async function leaveUnsent({ cluster, roost }) {
  const refused = new Promise(resolve => {
    cluster.refuse = () => {
      resolve()
      return { code: 'unavailable', retryable: true, retry_after_ms: 3_600_000 }
    }
  })
  ;(await roost.open('both')).send('unsent').catch(() => {})
  await refused
  cluster.refuse = () => null
}

const next = (roost, event) => new Promise(resolve => roost.on(event, resolve))
const listed = roost => roost.conversations().items.map(({ id }) => id).sort()
const refusal = reason => Promise.resolve(Response.json({ code: 'unauthorized', reason }, { status: 401 }))

/** Bob has only his own chats, and his first message is the only one in the chat that he shares with Ann. */
async function assertIsBobs({ cluster, bob }, roost) {
  await until(roost, ({ me, status }) => me?.id === bob.id && status === 'online')
  await (await roost.open('both')).send('first')
  assert.deepEqual(listed(roost), ['both'])
  const { log } = cluster.conversations.get('both')
  assert.deepEqual(log.map(({ sender_id, content }) => [sender_id, content]), [[bob.id, 'first']])
}

suite('when another user signs in to the application', { timeout: 30_000 }, () => {
  test('no cache can answer for the former one', async context => {
    const { requests } = await application(context)
    assert.deepEqual([...new Set(requests.map(({ cache }) => cache))], ['no-store'])
    assert.ok(requests.every(({ headers }) => !('cache-control' in headers)))
  })

  for (const [stop, start] of [['close', 'connect'], ['suspend', 'resume']]) {
    test(`${start} after ${stop} asks for the token again`, async context => {
      const app = await application(context)
      await leaveUnsent(app)
      await app.roost[stop]()
      app.user = app.bob
      await app.roost[start]()
      await assertIsBobs(app, app.roost)
    })
  }

  test('a closed tab forgets the former one, although another tab has emptied the store', async context => {
    const app = await application(context)
    await leaveUnsent(app)
    await app.roost.close()
    app.user = app.bob
    await (await online(app.newTab())).close()
    await app.roost.connect()
    await assertIsBobs(app, app.roost)
  })

  test('a request of the former one is not repeated with the new token', async context => {
    const app = await application(context)
    app.respond = (_, { headers }) => headers.authorization.endsWith(app.ann.options.getToken()) ? refusal() : null
    app.user = app.bob
    await assert.rejects(app.roost.updateProfile({ name: 'Ann' }), { code: 'closed' })
    assert.equal(app.requests.filter(({ method }) => method === 'PUT').length, 1)
    await assertIsBobs(app, app.roost)
  })

  test('a chat of the former one sends nothing under the new name', async context => {
    const app = await application(context)
    const chat = await app.roost.open('both')
    app.user = app.bob
    app.tell({ op: 'token_expiring', expires_in_ms: 60_000 })
    await assertIsBobs(app, app.roost)
    for (const call of [chat.send('hello'), chat.stream(['hello']), chat.pin({ id: 'any', seq: 1 })]) {
      await assert.rejects(call, { code: 'closed' })
    }
  })

  test('the renewal of a token notices it', async context => {
    const app = await application(context)
    app.user = app.bob
    app.tell({ op: 'token_expiring', expires_in_ms: 60_000 })
    await assertIsBobs(app, app.roost)
  })

  test('nothing of the former one is shown while no node can say whose the token is', async context => {
    const app = await application(context)
    await app.roost.close()
    app.user = app.bob
    app.cluster.isUp = false
    await assert.rejects(app.roost.connect(), { code: 'unreachable' })
    assert.deepEqual([app.roost.me, listed(app.roost)], [null, []])
  })

  test('a token that was asked for before close is not used', async context => {
    const app = await application(context)
    await app.roost.close()
    let answer
    const asked = new Promise(resolve => {
      app.user = { options: { getToken: () => new Promise(give => resolve(answer = give)) } }
    })
    const abandoned = assert.rejects(app.roost.connect(), { code: 'closed' })
    await asked
    app.roost.close()
    app.user = app.bob
    const connecting = app.roost.connect()
    answer(app.ann.options.getToken())
    await Promise.all([abandoned, connecting])
    await assertIsBobs(app, app.roost)
  })

  test('a call of getToken that never settles is repeated', async context => {
    const cluster = new FakeCluster({ speed: 500 })
    const { options } = cluster.user('ann')
    const answers = [new Promise(() => {})]
    const roost = new Roost({ ...options, getToken: () => answers.pop() ?? options.getToken() }, cluster.world())
    context.after(() => roost.close())
    await online(roost)
  })
})

suite('when a node refuses a token', { timeout: 30_000 }, () => {
  const ways = {
    'in a session': (app, reason) => app.tell({ op: 'signed_out', reason }),
    'at a handshake': (app, reason) => app.tell({ op: 'error', code: 'unauthorized', reason }),
    'in a response to another tab': (app, reason, tab) => {
      app.respond = () => refusal(reason)
      return assert.rejects(tab.settings(), { code: 'unauthorized' })
    },
  }
  for (const [way, refuse] of Object.entries(ways)) {
    for (const reason of ['disabled', 'deleted', 'removed', 'unheard_of', undefined]) {
      const hasEnded = ['disabled', 'deleted', 'removed'].includes(reason)
      test(`${way} with the reason ${reason}, ${hasEnded ? 'nothing' : 'an unsent message'} is kept`, async context => {
        const app = await application(context)
        const tabs = [app.roost, await online(app.newTab())]
        await leaveUnsent(app)
        const reasons = Promise.all(tabs.map(tab => next(tab, 'signedOut')))
        await refuse(app, reason, tabs[1])
        app.cut(4401)
        assert.deepEqual(await reasons, tabs.map(() => hasEnded ? reason : undefined))
        if (!hasEnded) return assert.match(JSON.stringify(await app.stored()), /"content":"unsent"/)
        assert.deepEqual(await app.stored(), [])
        for (const tab of tabs) assert.deepEqual([tab.me, tab.pending, listed(tab)], [null, 0, []])
      })
    }
  }

  test('nothing is kept if the account is disabled after its stored token has ended', async context => {
    const app = await application(context)
    await app.roost.close()
    const token = app.ann.options.getToken()
    await app.store.write([['account', 'token', token], ['account', 'refused', token]])
    app.respond = () => refusal('disabled')
    const tab = app.newTab({ getToken: undefined })
    const hasEnded = new Promise(resolve => tab.on('signedOut', reason => reason && resolve(reason)))
    await assert.rejects(tab.connect(), { code: 'unauthorized' })
    assert.equal(await hasEnded, 'disabled')
    assert.deepEqual(await app.stored(), [])
  })

  test('of another, disabled account, the stored user keeps everything', async context => {
    const app = await application(context)
    await leaveUnsent(app)
    await app.roost.close()
    app.user = app.bob
    app.respond = () => refusal('disabled')
    await assert.rejects(app.newTab().connect(), { code: 'unauthorized', reason: 'disabled' })
    assert.match(JSON.stringify(await app.stored()), /"content":"unsent"/)
  })
})

suite('a connected client', { timeout: 30_000 }, () => {
  const change = ({ cluster }, { id }, fields) => Object.assign(cluster.users.get(id), fields)
  const watch = (context, roost, { id }) => {
    const person = {}
    context.after(roost.watchPerson(id, shown => Object.assign(person, shown)))
    return person
  }

  test('takes the profiles of a restored cluster, although their revisions are lower', async context => {
    const app = await application(context)
    const { roost, ann, bob } = app
    const person = watch(context, roost, bob)
    const lost = { name: 'Lost', status: { text: 'lost' }, revision: 9 }
    for (const user of [ann, bob]) app.tell({ op: 'user', user: change(app, user, lost) })
    await until(roost, ({ me }) => me.name === 'Lost' && person.name === 'Lost')
    for (const user of [ann, bob]) change(app, user, { name: 'Restored', status: null, revision: 1 })
    app.cluster.id = 'restored'
    app.cut(1006)
    await until(roost, ({ me }) => me.name === 'Restored' && person.name === 'Restored')
    assert.deepEqual([roost.me.status, person.status], [null, null])
    for (const user of [ann, bob]) app.tell({ op: 'user', user: change(app, user, { name: 'New', revision: 2 }) })
    await until(roost, ({ me }) => me.name === 'New' && person.name === 'New')
    await roost.close()
    assert.doesNotMatch(JSON.stringify(await app.stored()), /lost/i)
  })

  for (const status of [503, 429]) {
    test(`loads its account, its blocks and names again after the status ${status}`, async context => {
      const app = await application(context)
      const failures = { '/api/me': 2, '/api/blocks': 2, '/api/users': 2 }
      const cem = app.cluster.user('cem')
      app.respond = path => {
        if (failures[path]-- > 0) return Promise.resolve(Response.json({}, { status }))
        return path === '/api/blocks' ? Promise.resolve(Response.json([{ user_id: cem.id }])) : null
      }
      const person = watch(context, app.roost, cem)
      app.tell({ op: 'user', user: { ...app.cluster.users.get(app.ann.id) } })
      change(app, app.ann, { role: 'admin' })
      await until(app.roost, ({ me }) => me.role === 'admin' && person.blocked && person.name === 'cem')
    })
  }

  test('fetches a conversation of which it has only a copy without members', async context => {
    const app = await application(context)
    app.cluster.conversation('new', [app.ann.id, app.bob.id])
    const { members: _, ...conversation } = app.cluster.told(app.cluster.conversations.get('new'), app.ann.id)
    app.tell({ op: 'conversation', conversation })
    await until(app.roost.conversations(), ({ items }) => items.some(({ id }) => id === 'new'))
  })

  test('knows no presence of those whom it does not watch, or may no longer see', async context => {
    const app = await application(context)
    const { roost, bob } = app
    const chat = await roost.open('both')
    const online = () => chat.members.find(({ id }) => id === bob.id).online
    const told = async (...frames) => {
      const isTaken = next(roost, 'team')
      for (const frame of [...frames, { op: 'team' }]) app.tell(frame)
      await isTaken
      return online()
    }
    const presence = status => ({ op: 'presence', user_id: bob.id, status })
    assert.equal(await told({ op: 'subscribed' }, presence('online'), { op: 'subscribed' }), true)
    assert.equal(await told({ op: 'subscribed', refused: [bob.id] }, presence('offline')), null)
    assert.equal(await told({ op: 'subscribed' }, presence('offline')), false)
    await roost.open('private')
    assert.equal(await told({ op: 'subscribed', id: 'an older one' }), false)
    assert.equal(await told({ op: 'subscribed' }), null)
  })

  test('reads a message that has crossed the own one of the user', async context => {
    const { roost, ann, bob, cluster } = await application(context)
    const chat = await roost.open('both')
    const { log, reads } = cluster.conversations.get('both')
    const message = { op: 'message', conversation_id: 'both', sent_at: 1, type: 'text', content: 'hello' }
    log.push({ ...message, id: 'a', seq: 1, sender_id: bob.id }, { ...message, id: 'b', seq: 2, sender_id: ann.id })
    for (const session of cluster.sessions) session.catchUp()
    await until(chat, ({ messages }) => messages.length === 2)
    chat.markRead()
    await chat.send('The node answers this after it has taken the mark.')
    assert.equal(reads.get(ann.id), 2)
  })

  test('lists conversations that were active at the same time as every other device does', async context => {
    const { roost } = await application(context)
    assert.deepEqual(roost.conversations().items.map(({ id }) => id), ['private', 'both'])
  })

  test('drops a name from the history once it is replaced, as nodes do', async context => {
    const app = await application(context)
    const chat = await app.roost.open('both')
    const event = { op: 'changed', kind: 'conversation', conversation_id: 'both', sender_id: app.bob.id, sent_at: 1 }
    const { log } = app.cluster.conversations.get('both')
    log.push({ ...event, id: 'a', seq: 1, changed: ['name'], name: 'Former' })
    log.push({ ...event, id: 'b', seq: 2, changed: ['name'], name: 'Tea' })
    log.push({ ...event, id: 'c', seq: 3, changed: ['ttl'], name: 'Tea', ttl: 60 })
    log.push({ ...event, id: 'd', seq: 4, op: 'message', kind: undefined, type: 'text', content: 'last' })
    for (const session of app.cluster.sessions) session.catchUp()
    await until(chat, () => app.cluster.cursors.get(`${app.ann.id}/one/both`) === 4)
    assert.deepEqual(chat.timeline.slice(0, 3).map(({ changed }) => changed),
      [{ name: undefined }, { name: 'Tea' }, { ttl: 60 }])
    assert.doesNotMatch(JSON.stringify(await app.stored()), /Former/)
  })

  test('does not tell again after a restore that an open chat was cleared', () => {
    const gone = []
    const state = new State(() => 0, ({ to }) => gone.push(to))
    const copy = cleared_to => ({ op: 'conversation', conversation: { id: 'both', members: [], cleared_to } })
    state.timeline('both')
    for (const frame of [copy(0), copy(2), { op: 'restored' }, copy(2), copy(3)]) state.receive(frame)
    assert.deepEqual(gone, [2, 3])
  })

  test('tells all tabs when the team or the settings may have changed', async context => {
    const app = await application(context)
    const tabs = [app.roost, await online(app.newTab())]
    const told = Promise.all(tabs.flatMap(tab => [next(tab, 'team'), next(tab, 'settings')]))
    app.tell({ op: 'team' })
    app.tell({ op: 'user', user: app.cluster.users.get(app.ann.id) })
    await told
  })
})
