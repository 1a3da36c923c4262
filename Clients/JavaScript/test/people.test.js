import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'

describe('people', { skip, timeout: 120_000 }, () => {
  let cluster
  const clients = []

  before(async () => {
    cluster = await Cluster.start(22_110, { nodes: 1, config: { partitions: 4, auth: { list_people: true } } })
  })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await cluster?.stop()
  })

  async function join(name) {
    const client = await signUp(cluster.urls, 'user')
    clients.push(client)
    await client.connect()
    await client.updateProfile({ name })
    return client
  }

  async function operate(method, { me }, action, body = {}) {
    const options = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    assert.equal((await fetch(`${cluster.adminURLs[0]}/admin/users/${me.id}/${action}`, options)).status, 200)
  }

  async function listedFor(client) {
    const pages = [await client.listPeople({ limit: 3 })]
    while (pages.at(-1).cursor) pages.push(await client.listPeople({ limit: 3, cursor: pages.at(-1).cursor }))
    return pages.flatMap(({ items }) => items.map(({ name }) => name))
  }

  test('are listed by name across partitions, unless they cannot be found', async () => {
    const names = ['ada', 'Ann', 'Ann', 'Ärger', 'bob', 'Émile', 'Zoe', 'Яна', 'نور', '田中']
    const [ada, hidden, , disabled, blocker, deleted] = await Promise.all(names.map(join))
    assert.deepEqual(await listedFor(ada), names)
    await Promise.all([
      hidden.updateSettings({ reachableBy: 'contacts' }), operate('POST', disabled, 'disable'),
      blocker.block(ada.me.id), deleted.deleteAccount('correct horse battery'),
    ])
    assert.deepEqual(await listedFor(ada), ['ada', 'Ann', 'Zoe', 'Яна', 'نور', '田中'])
    assert.ok((await listedFor(blocker)).includes('bob'))
  })

  test('are watched while their about, their mark and their block come and go', async t => {
    const [ann, robo] = await Promise.all(['Ann', 'Robo'].map(join))
    await (await robo.openDirect(ann.me.id)).send('beep')
    await until(ann.conversations(), ({ items }) => items.length)
    let person
    t.after(ann.watchPerson(robo.me.id, latest => { person = latest }))
    const shows = wanted => until(ann, () => Object.keys(wanted).every(key => person[key] === wanted[key]))
    await shows({ about: null, bot: false, online: true, blocked: false })
    await Promise.all([
      shows({ about: '天気', bot: true }), until(robo, ({ me }) => me.bot),
      robo.updateProfile({ about: '天気' }).then(() => operate('PUT', robo, 'bot', { bot: true })),
    ])
    await Promise.all([shows({ about: null, bot: true }), robo.updateProfile({ about: null })])
    assert.equal(robo.me.about, null)
    await Promise.all([shows({ blocked: true }), ann.block(robo.me.id)])
  })
})
