import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../client/api/roost.js'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { alteringOverviews } from './support/devices.js'

suite('the overview', { skip }, () => {
  let cluster, bob, cem

  before(async () => {
    cluster = await Cluster.start(19_540, { nodes: 1, config: { partitions: 4, limits: { calls_per_second_user: 0 } } })
    bob = await signUp(cluster.urls, 'bob')
    cem = await signUp(cluster.urls, 'cem')
    for (const client of [bob, cem]) await client.connect()
  })
  after(async () => {
    await Promise.all([bob, cem].map(client => client?.close()))
    await cluster?.stop()
  })

  /** Returns a lean phone that has seen a group in which Cem wrote last, and a direct chat with Bob. */
  async function absentPhone(t) {
    const store = memoryStore()
    const first = await signUp(cluster.urls, 'ann', { lean: true, store })
    await first.connect()
    const { id } = first.me
    const group = await bob.createGroup({ name: 'お茶', people: [id, cem.me.id] })
    const direct = await bob.openDirect(id)
    await direct.send('hello')
    await (await cem.open(group.id)).send('tea?')
    for (const chat of [group, direct]) {
      await until(await first.open(chat.id), ({ messages, members }) => messages.length === 1 && members.length > 1)
    }
    await first.close()
    const requests = []
    /** @param {(frame: any) => any} alter changes the overview on its way */
    async function returns(alter = frame => frame) {
      const roost = new Roost({ nodes: cluster.urls, lean: true, store }, {
        ...environment(),
        fetch: (url, init) => (requests.push(new URL(url).pathname), fetch(url, init)),
        webSocket: alteringOverviews(alter),
      })
      t.after(() => roost.close())
      await roost.connect()
      return roost
    }
    return { id, group, direct, requests, returns }
  }

  test('a visit shows new messages, names, blocks and members without any request', async t => {
    const { id, group, direct, requests, returns } = await absentPhone(t)
    await direct.send('are you there?')
    await cem.updateProfile({ name: 'Cem Yılmaz' })
    await bob.updateProfile({ name: 'Боб' })
    await group.setRole(cem.me.id, 'admin')
    const roost = await returns()
    const list = roost.conversations()
    await until(list, () => list.get(direct.id).unread === 2 && list.get(direct.id).peer.online &&
      list.get(direct.id).title === 'Боб' && list.get(group.id).lastMessage.sender.name === 'Cem Yılmaz')
    await until(await roost.open(direct.id), ({ messages }) => messages.length === 2)
    await until(await roost.open(group.id), ({ members }) =>
      members.some(({ name, role, online }) => name === 'Cem Yılmaz' && role === 'admin' && online))
    assert.deepEqual([roost.me.id, requests], [id, []])
  })

  for (const [name, alter] of Object.entries({
    'lacks its parts': ({ op, id }) => ({ op, id }),
    'is refused': ({ id }) => ({ op: 'error', id, code: 'invalid_field', detail: 'no' }),
  })) {
    test(`everything is loaded over HTTP if the overview ${name}`, async t => {
      const { group, requests, returns } = await absentPhone(t)
      await cem.updateProfile({ name })
      const list = (await returns(alter)).conversations()
      await until(list, () => list.get(group.id).lastMessage.sender.name === name)
      for (const path of ['/api/blocks', '/api/conversations', '/api/me']) assert.ok(requests.includes(path), path)
    })
  }
})
