import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as settled } from 'node:timers/promises'
import { Http } from '../client/http.js'
import { Liveness } from '../client/liveness.js'
import { Nodes } from '../client/nodes.js'
import { timing } from '../client/timing.js'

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
      asked.push({ host: new URL(url).host, signal, answer: body => resolve(new Response(body)) })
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
