import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { suite, test } from 'node:test'
import { NodeWebSocket } from '../client/node-websocket.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'

/** A connected client in a group. `pending` has its timers that have neither run nor been cleared. */
async function watchedClient() {
  const cluster = new FakeCluster({ speed: 1 })
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const pending = new Set()
  const roost = new Roost(ann.options, cluster.world({
    setTimer(work, delay) {
      const timer = setTimeout(() => {
        pending.delete(timer)
        work()
      }, delay)
      pending.add(timer)
      return timer
    },
    clearTimer(timer) {
      pending.delete(timer)
      clearTimeout(timer)
    },
  }))
  await roost.connect()
  return { cluster, bob, roost, chat: await roost.open(id), pending }
}

suite('a closed client lets a program end', { timeout: 60_000 }, () => {
  const activities = {
    'it has made an address for a file that is not sent yet': ({ roost }) => roost.fileURL({ blob: new Blob(['a']) }),
    'the user was typing': ({ chat }) => chat.keystroke(),
    'somebody else was typing': ({ cluster, bob, chat }) => {
      const frame = { op: 'typing', conversation_id: chat.id, user_ids: [bob.id] }
      for (const session of cluster.sessions) session.onmessage({ data: JSON.stringify(frame) })
      return until(chat, ({ typing }) => typing.length === 1)
    },
  }
  for (const [name, act] of Object.entries(activities)) {
    test(`although ${name}`, async () => {
      const client = await watchedClient()
      await act(client)
      await client.roost.close()
      assert.equal([...client.pending].filter(timer => timer.hasRef()).length, 0)
    })
  }

  test('although its node never answers the closing of the socket', async context => {
    const server = createServer().on('upgrade', ({ headers }, socket) => {
      const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`
      socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n' +
        `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}\r\n\r\n`)
      context.after(() => socket.destroy())
    })
    context.after(() => server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const webSocket = new NodeWebSocket(`ws://127.0.0.1:${server.address().port}`, [])
    const [, socket] = await once(webSocket.request, 'upgrade')
    context.mock.timers.enable({ apis: ['setTimeout'] })
    webSocket.close()
    context.mock.timers.runAll()
    assert.ok(socket.destroyed)
  })
})
