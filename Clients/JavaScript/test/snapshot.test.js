import assert from 'node:assert/strict'
import { once } from 'node:events'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { LocalCluster, skip } from './support/cluster.js'
import { eventually } from './support/devices.js'

test('after a snapshot of the node was put back, a client shows exactly what the node has', { skip }, async context => {
  const cluster = new LocalCluster('snapshot')
  const [data, snapshot] = ['data', 'snapshot'].map(name => join(cluster.directory, name))
  const ports = { client_port: 23_830, peer_port: 23_831, admin_port: 23_832 }
  const settings = { cluster: 'test', security: { scrypt_log_n: 10 } }
  cluster.configure([{ id: 'node-1', host: '127.0.0.1', data_dir: data, ...ports }], settings)
  const nodes = [cluster.url(0)]
  const clients = []
  context.after(() => Promise.all(clients.map(client => client.close())).then(() => cluster.stop()))
  async function start() {
    cluster.startNode(0, [], { stdio: 'ignore' })
    await eventually(() => cluster.isReady(0))
  }
  async function stop() {
    cluster.processes[0].kill('SIGTERM')
    await once(cluster.processes[0], 'exit')
  }

  await start()
  const store = memoryStore()
  clients.push(await signUp(nodes, 'alice'), await signUp(nodes, 'bob', { store }))
  const [alice, { me: { username } }] = clients
  await alice.connect()
  const hers = await alice.openDirect(username)

  /** Alice writes. Bob then starts his app, and waits until the chat has her last message. */
  async function visit(...texts) {
    for (const text of texts) await hers.send(text)
    const bob = new Roost({ nodes, store })
    clients.push(bob)
    await bob.connect()
    await until(bob, ({ status }) => status === 'online')
    const his = await bob.open(hers.id)
    const hasLast = () => his.messages.some(({ text }) => text === texts.at(-1))
    await until(his, hasLast)
    return { bob, his }
  }

  await (await visit('kept')).bob.close()
  await stop()
  cpSync(data, snapshot, { recursive: true })
  await start()
  const { bob } = await visit('lost', 'lost too')
  await eventually(async () => (await store.read('messages', '', '~')).length === 3)
  await bob.close()

  await stop()
  rmSync(data, { recursive: true })
  renameSync(snapshot, data)
  await start()
  const { his } = await visit('new')
  await until(his, () => his.messages[0].text === 'kept')
  assert.deepEqual(his.messages.map(({ text }) => text), ['kept', 'new'])
})
