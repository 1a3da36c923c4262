import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { setImmediate as settled } from 'node:timers/promises'
import { Http } from '../client/http/http.js'
import { Liveness } from '../client/session/liveness.js'
import { Nodes } from '../client/http/nodes.js'
import { timing } from '../client/session/timing.js'
import { vectors } from './support/vectors.js'

/** Two nodes that answer only when the test says so, and a clock that moves only when it says so. */
function scene() {
  const [timers, asked] = [new Set(), []]
  let now = 0
  const environment = {
    now: () => now,
    setTimer(work, delay) {
      const timer = { work, at: now + delay }
      timers.add(timer)
      return timer
    },
    clearTimer: timer => timers.delete(timer),
    fetch: (url, { signal }) => new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason))
      asked.push({ host: new URL(url).host, signal, reject, answer: (...reply) => resolve(new Response(...reply)) })
    }),
  }
  const http = new Http(new Nodes(['http://a', 'http://b'], () => 0), { token: async () => 'token' }, environment)
  async function wait(seconds) {
    for (await settled(); seconds-- > 0; await settled()) {
      now += 1_000
      for (const timer of [...timers]) if (timer.at <= now && timers.delete(timer)) timer.work()
    }
    return asked.map(({ host }) => host).join('')
  }
  return { http, asked, wait }
}

test('a silent node costs one request 3 s, and the next nothing', async () => {
  const { http, asked, wait } = scene()
  const answer = http.get('/me')
  assert.deepEqual([await wait(2), await wait(1)], ['a', 'ab'])
  asked[1].answer('"b"')
  assert.deepEqual([await answer, asked[0].signal.aborted], ['b', true])
  http.get('/me')
  assert.equal(await wait(0), 'abb')
})

test('a request that must not happen twice goes to one node', async () => {
  const { http, wait } = scene()
  const refused = assert.rejects(http.post('/register', {}, { isRepeatable: false }), { code: 'unreachable' })
  assert.equal(await wait(10), 'a')
  await refused
})

test('every request is repeated only if that is harmless', async () => {
  const { paths } = JSON.parse(readFileSync(new URL('../../../Web/reference/openapi.json', import.meta.url)))
  const decided = new Map(vectors('requests').flatMap(({ routes, repeatable }) => routes.map(route => [route, repeatable])))
  const troubles = {
    silence: ({ wait }) => wait(4),
    'a lost connection': ({ asked }) => asked[0].reject(new TypeError('fetch failed')),
    'status 503': ({ asked }) => asked[0].answer('{}', { status: 503 }),
  }
  for (const [path, operations] of Object.entries(paths).filter(([path]) => path.startsWith('/api/'))) {
    for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'].filter(each => operations[each.toLowerCase()])) {
      const route = `${method} ${path}`
      const isRepeatable = method === 'GET' || decided.get(route)
      assert.notEqual(isRepeatable, undefined, `decide in requests.json whether ${route} may be repeated`)
      for (const [name, cause] of Object.entries(troubles)) {
        const nodes = scene()
        nodes.http.call(method, path.slice('/api'.length)).catch(() => {})
        await nodes.wait(0)
        await cause(nodes)
        assert.equal(await nodes.wait(0), isRepeatable ? 'ab' : 'a', `${route} after ${name}`)
      }
    }
  }
})

test('a request that is sent once passes a node that refuses the connection', async () => {
  const { http, asked, wait } = scene()
  const invite = http.post('/conversations/tea/invites', {})
  await wait(0)
  asked[0].reject(new TypeError('fetch failed', { cause: new AggregateError([{ syscall: 'connect' }]) }))
  assert.equal(await wait(0), 'ab')
  asked[1].answer('"code"')
  assert.equal(await invite, 'code')
})

test('after a request that is sent once has failed, the next one goes to another node', async () => {
  const { http, wait } = scene()
  const refused = assert.rejects(http.post('/files', {}), { code: 'unreachable' })
  await wait(10)
  await refused
  http.post('/files', {})
  assert.equal(await wait(0), 'ab')
})

test('a response may take any time while bytes arrive, and so may the requests behind it', async () => {
  const { http, asked, wait } = scene()
  const answers = Promise.all([http.get('/conversations'), http.get('/me')])
  await wait(0)
  let body
  asked[0].answer(new ReadableStream({ start: controller => (body = controller) }))
  for (const byte of new TextEncoder().encode('"медленная линия"')) {
    body.enqueue(Uint8Array.of(byte))
    assert.equal(await wait(2), 'aa')
  }
  body.close()
  asked[1].answer('"me"')
  assert.deepEqual(await answers, ['медленная линия', 'me'])
})

test('a visible page looks for another node after 6.5 s of silence, and a hidden one at the heartbeat', () => {
  const liveness = Object.assign(new Liveness(timing), { heartbeat: 30_000 })
  assert.deepEqual([liveness.dueAt(Infinity), liveness.looked(4_999), liveness.looked(5_000)], [30_000, false, true])
  assert.deepEqual([liveness.step(Infinity, 6_499), liveness.step(Infinity, 6_500)], [null, 'dialSpare'])
})
