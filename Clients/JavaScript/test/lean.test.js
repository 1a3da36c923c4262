import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'

test('a backlog that is no number of events is refused at once', () => {
  for (const backlog of [-1, 1.5, 'abc', NaN]) {
    assert.throws(() => new Roost({ nodes: ['http://127.0.0.1:1'], backlog }), { code: 'invalid_field' })
  }
})

suite('lean answers', { skip }, () => {
  let cluster, ann, bob, cem, token
  const password = 'correct horse battery'
  const request = (path, init) => fetch(`${cluster.urls[0]}/api${path}`, {
    ...init, headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', ...init?.headers },
  })
  const call = async (path, body) => (await request(path, body && { method: 'POST', body: JSON.stringify(body) })).json()
  const group = name => bob.createGroup({ name, people: [ann.me.id, cem.me.id] })

  before(async () => {
    const limits = { calls_per_second_user: 0 }
    cluster = await Cluster.start(19_520, { nodes: 1, config: { partitions: 2, limits } })
    ann = await signUp(cluster.urls, 'ann', { lean: true, backlog: 5, store: memoryStore() })
    bob = await signUp(cluster.urls, 'bob')
    cem = await signUp(cluster.urls, 'cem')
    for (const client of [ann, bob, cem]) await client.connect()
    token = (await call('/login', { username: ann.me.username, password })).access_token
  })
  after(async () => {
    await Promise.all([ann, bob, cem].map(client => client?.close()))
    await cluster?.stop()
  })

  test('a person stands once, and their status changes no row', async () => {
    const [chat, direct] = [await group('お茶'), await bob.openDirect(ann.me.id)]
    const [lean, whole] = [await call('/conversations?lean=true'), await call('/conversations')]
    const members = Object.fromEntries(lean.conversations.map(row => [row.id, row.members]))
    assert.deepEqual(members[chat.id], [{ user_id: ann.me.id, role: 'member', delivered_seq: 0, read_seq: 0 }])
    assert.deepEqual(lean.people.map(each => each.user_id), members[direct.id].map(each => each.user_id))
    await bob.updateProfile({ status: { text: 'Обед' } })
    const changes = await call(`/conversations?lean=true&since=${lean.state}`)
    assert.deepEqual([changes.conversations, changes.people.flatMap(each => each.status?.text ?? [])], [[], ['Обед']])
    assert.equal((await call(`/conversations?since=${whole.state}`)).conversations.length, 2)
    assert.equal((await call(`/conversations?since=${lean.state}`)).reset, true)
  })

  test('an open chat gets its members when the user has been brought back while they were away', async () => {
    const his = await group('Back')
    const chat = await ann.open(his.id)
    await his.removePerson(ann.me.id)
    await until(chat, ({ conversation }) => !conversation.role)
    await ann.close()
    await his.removePerson(cem.me.id)
    await his.addPeople([ann.me.id])
    // Another session takes the events, so only the list tells this client of the return.
    const device = (await ann.devices()).find(({ current }) => current).id
    const other = await signUp(cluster.urls, null, { as: ann.me.username, device })
    const heard = new Promise(resolve => other.on('message', resolve))
    await other.connect()
    await his.send('Welcome back')
    await heard
    await until(his, ({ messages }) => messages.at(-1).state === 'delivered')
    await other.close()
    await ann.connect()
    await until(chat, ({ conversation, members }) => conversation.role && members.length === 2)
  })

  test('an open chat has its members and its ticks, and a row has those of its last message', async () => {
    const { id } = await group('Ticks')
    await until(ann.conversations(), () => ann.conversations().get(id))
    const chat = await ann.open(id)
    await until(chat, () => chat.members.length === 3)
    await (await bob.open(id)).removePerson(cem.me.id)
    await until(chat, () => chat.members.length === 2)
    const { seq } = await chat.send('Hello')
    await until(bob.conversations(), () => bob.conversations().get(id).unread)
    bob.conversations().markRead(id)
    await until(chat, () => chat.messages.at(-1).state === 'read')
    assert.equal((await call('/conversations?lean=true&q=ticks')).conversations[0].read_by_all, seq)
  })

  test('ticks follow a disable and an enable, whatever a device knows of the members', async () => {
    const dee = await signUp(cluster.urls, 'dee')
    const admin = action => fetch(`${cluster.adminURLs[0]}/admin/users/${dee.me.id}/${action}`,
      { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' })
    const his = await bob.createGroup({ name: 'Paused', people: [ann.me.id, dee.me.id] })
    const chat = await ann.open(his.id)
    await chat.send('Hello')
    chat.close()
    await until(bob.conversations(), list => list.get(his.id).unread)
    bob.conversations().markRead(his.id)
    const others = await Promise.all([true, false].map(lean => signUp(cluster.urls, null, { as: ann.me.username, lean })))
    const allShow = (clients, state) => Promise.all(clients.map(client =>
      until(client.conversations(), list => list.get(his.id)?.lastMessage.state === state)))
    try {
      assert.ok((await admin('disable')).ok)
      await allShow([ann], 'read')
      // The lean one of these has only the row's `read_by_all`.
      for (const client of others) await client.connect()
      await allShow(others, 'read')
      // This one holds the members, and gets `read_by_all` beside them.
      await his.setDescription('On hold')
      await until(ann.conversations(), list => list.get(his.id).description)
      await admin('enable')
      await allShow([ann, ...others], 'sent')
      await admin('disable')
      await allShow([ann, ...others], 'read')
      await ann.close()
      await admin('enable')
      await ann.connect()
      await allShow([ann, ...others], 'sent')
    } finally {
      await Promise.all([dee, ...others].map(client => client.close()))
    }
  })

  test('a backlog beyond the budget is left out, with the right counts and no gap', async () => {
    const [busy, calm] = [await group('Busy'), await group('Calm')]
    await busy.send('before')
    await until(ann.conversations(), () => ann.conversations().get(busy.id)?.unread)
    await ann.close()
    for (let count = 0; count < 12; count++) await busy.send(`${count}`)
    await calm.send('calm')
    const heard = []
    ann.on('message', ({ text }) => void heard.push(text))
    await ann.connect()
    await until(ann.conversations(), () => ann.conversations().get(busy.id).unread === 13)
    const last = new Promise(resolve => ann.on('message', ({ text }) => text === 'calm again' && resolve()))
    await calm.send('calm again')
    await last
    const chat = await ann.open(busy.id)
    await until(chat, () => chat.messages.length === 13)
    assert.deepEqual(heard.filter(text => text !== 'before'), ['calm', 'calm again'])
  })

  test('all members of a large group stay right, and only answers without credentials are gzipped', async () => {
    const user_ids = [bob.me.id]
    while (user_ids.length < 104) {
      user_ids.push((await call('/register', { username: `member${user_ids.length}`, password })).user_id)
    }
    const { id } = await call('/conversations', { type: 'group', name: 'All', user_ids })
    const chat = await bob.open(id)
    const last = (await chat.loadMembers()).findLast(({ role }) => role === 'member').id
    await call(`/conversations/${id}/members`, { action: 'promote', user_ids: [last] })
    await until(chat, () => chat.members.some(each => each.id === last && each.role === 'admin'))

    for (let count = 0; count < 60; count++) await call(`/conversations/${id}/invites`, {})
    const coding = async (list, accepted) => {
      const response = await request(`/conversations/${id}/${list}`, { headers: { 'accept-encoding': accepted } })
      assert.ok((await response.text()).length > 4_096)
      return response.headers.get('content-encoding')
    }
    assert.equal(await coding('members', 'br, gzip;q=0.5'), 'gzip')
    assert.deepEqual([await coding('members', 'gzip;q=0'), await coding('invites', 'gzip')], [null, null])
  })
})
