import assert from 'node:assert/strict'
import { after, afterEach, before, suite, test } from 'node:test'
import { User } from '../../../Tests/System/Agreement/user.mjs'
import { until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Device, eventually } from './support/devices.js'

const texts = chat => chat.messages.map(({ text }) => text)
const shows = (device, id, condition) =>
  until(device.roost.conversations(), list => list.get(id) && condition(list.get(id)))

suite('a device and its node agree', { skip }, () => {
  let cluster
  let count = 0
  const devices = []
  const device = async (who, fields) => {
    const made = await Device.of(cluster.urls, who, fields)
    devices.push(made)
    return made
  }
  /** A device of a new user. `call` asks the node in their name. */
  const person = async name => {
    const user = await User.register(cluster.urls[0], `${name}${++count}`)
    const made = await device({ roost: { me: { username: user.username } } })
    return Object.assign(made, { call: (...parameters) => user.call(...parameters) })
  }
  const group = async () => {
    const [ann, bob] = [await person('ann'), await person('bob')]
    const hers = await ann.roost.createGroup({ name: 'Tea', people: [bob.id] })
    return { ann, bob, hers, his: await bob.roost.open(hers.id), id: hers.id }
  }

  before(async () => {
    const config = { partitions: 4, limits: { calls_per_second_user: 0 } }
    cluster = await Cluster.start(23_200, { nodes: 1, config })
  })
  afterEach(() => Promise.all(devices.splice(0).map(({ roost }) => roost.close())))
  after(() => cluster?.stop())

  test('that a message written during a block is never delivered or read', async () => {
    const [ann, bob] = [await person('ann'), await person('bob')]
    const hers = await ann.roost.openDirect(bob.id)
    await hers.send('before')
    const his = await bob.roost.open(hers.id)
    await bob.roost.block(ann.id)
    const during = await hers.send('during')
    await bob.roost.conversations().pin(hers.id)
    await shows(bob, hers.id, ({ blocked }) => blocked)
    await bob.restart()
    await eventually(async () => {
      bob.roost.conversations().markRead(hers.id)
      return (await bob.call('GET', `/conversations/${his.id}`)).read_seq === during.seq
    })
    await until(hers, ({ messages }) => messages[0].state === 'read')
    assert.equal(hers.messages[1].state, 'sent')
    await bob.roost.unblock(ann.id)
    const later = await hers.send('later')
    await shows(bob, hers.id, ({ lastMessage }) => lastMessage?.seq === later.seq)
    bob.roost.conversations().markRead(hers.id)
    for (const chat of [hers, await (await device(ann)).roost.open(hers.id)]) {
      await until(chat, ({ messages }) => messages[2]?.state === 'read')
      assert.deepEqual(chat.messages.map(({ state }) => state), ['read', 'sent', 'read'])
      assert.deepEqual((await chat.receipts(during)).map(({ delivered, read }) => [delivered, read]), [[false, false]])
    }
  })

  test('on the message before one that has expired, and on the place of its chat', async () => {
    const { ann, bob, hers, id } = await group()
    const older = await ann.roost.openDirect(bob.id)
    await older.send('older')
    await hers.send('stays')
    await hers.setTtl(5)
    await hers.send('goes')
    await eventually(async () => (await bob.call('GET', `/conversations/${id}`)).last_seq === 4)
    assert.equal((await bob.call('GET', `/conversations/${id}`)).last_message.content, 'stays')
    for (const each of [bob, await device(bob)]) {
      await shows(each, id, ({ lastMessage, unread }) => lastMessage?.text === 'stays' && unread === 1)
      await until(each.roost.conversations(), ({ items }) => items.map(({ id }) => id).join() === `${id},${older.id}`)
      const chat = await each.roost.open(id)
      await until(chat, () => texts(chat).join() === 'stays')
    }
  })

  test('that mentions by a blocked member do not count, on whichever device they were blocked', async () => {
    const { ann, bob, hers, id } = await group()
    const other = await device(bob)
    await hers.send({ text: 'one', mentions: [bob.id] })
    await shows(other, id, ({ mentions }) => mentions === 1)
    await bob.roost.block(ann.id)
    for (const text of ['two', 'three']) await hers.send({ text, mentions: ['all'] })
    for (const each of [bob, other]) await shows(each, id, ({ unread, mentions }) => unread === 3 && mentions === 0)
    assert.equal((await bob.call('GET', '/conversations')).conversations[0].mentions, 0)
    await bob.roost.unblock(ann.id)
    for (const each of [bob, other]) await shows(each, id, ({ mentions }) => mentions === 3)
  })

  test('that a reply is read which the user saw among the messages and answered without a connection', async () => {
    const { bob, hers, id } = await group()
    await hers.send({ text: 'you?', thread: (await hers.send('root')).seq, mentions: [bob.id] })
    await shows(bob, id, ({ threadMentions }) => threadMentions === 1)
    await bob.keeps('"thread_mentions":1')
    await bob.restart({ isOffline: true })
    const chat = await bob.roost.open(id)
    chat.markRead()
    chat.send('me')
    await bob.keeps('"content":"me"')
    await bob.restart({ isOffline: false })
    await eventually(async () => (await bob.call('GET', `/conversations/${id}`)).total_unread === 0)
  })

  test('that a pinned chat is first, however many are newer', async () => {
    const ann = await person('ann')
    const create = () => ann.call('POST', '/conversations', { type: 'group', name: 'Tea' })
    await ann.roost.close()
    const { id } = await create()
    await ann.call('PUT', `/conversations/${id}/me`, { pinned: true })
    await Promise.all(Array.from({ length: 55 }, create))
    const { conversations, next_cursor } = await ann.call('GET', '/conversations?pinned=true')
    assert.deepEqual([conversations.map(each => each.id), next_cursor], [[id], null])
    await assert.rejects(ann.call('GET', '/conversations?pinned=1'), /pinned must be true or false/)
    const list = (await device(ann)).roost.conversations()
    assert.deepEqual([list.items[0].id, list.hasMore], [id, true])
  })

  test('that an answer has ended for a member who leaves, until they come back', async () => {
    const { bob, hers, his, id } = await group()
    let finish
    const answer = hers.stream((async function* () {
      yield 'so far'
      await new Promise(resolve => (finish = resolve))
    })())
    await until(his, ({ messages }) => messages[0]?.text === 'so far')
    await his.leave()
    const isEnded = ({ messages: [message] }) => message?.interrupted && !message.streaming && !message.deleted
    await until(his, isEnded)
    const told = async () => ({ messages: await bob.call('GET', `/conversations/${id}/messages`) })
    assert.ok(isEnded(await told()))
    finish()
    await answer
    assert.ok(isEnded(await told()))
    const fresh = await (await device(bob)).roost.open(id)
    await until(fresh, isEnded)
    await hers.addPeople([bob.id])
    for (const chat of [his, fresh]) {
      await until(chat, ({ messages: [message] }) => message?.text === 'so far' && !message.interrupted)
    }
  })

  test('on a chat with a blocked user: it takes no edits, and leaves all lists when it is cleared', async () => {
    const [ann, bob] = [await person('ann'), await person('bob')]
    const his = await bob.roost.openDirect(ann.id)
    const other = await device(bob)
    const chat = await other.roost.open(his.id)
    const [first, second] = [await his.send('one'), await his.send('two')]
    await until(chat, () => texts(chat).join() === 'one,two')
    await bob.roost.block(ann.id)
    await assert.rejects(his.edit(first, 'new'), { code: 'not_allowed' })
    await his.delete(second)
    await until(chat, ({ messages }) => messages[1].deleted)
    await bob.roost.conversations().clear(his.id)
    await until(chat, ({ messages }) => messages.length === 0)
    await until(other.roost.conversations(), ({ items }) => items.length === 0)
    assert.deepEqual((await bob.call('GET', '/conversations')).conversations, [])
  })

  test('on a chat with a blocked user whose only message was deleted while the device was away', async () => {
    const [ann, bob] = [await person('ann'), await person('bob')]
    const his = await bob.roost.openDirect(ann.id)
    const { seq } = await his.send('only')
    await bob.keepsMessage('only')
    await bob.roost.close()
    await bob.call('PUT', `/blocks/${ann.id}`)
    await bob.call('DELETE', `/conversations/${his.id}/messages/${seq}?for=me`)
    await bob.restart()
    await until(bob.roost.conversations(), ({ items }) => items.length === 0)
    await bob.forgets('only')
  })

  test('on settings, although the list was read before they changed', async () => {
    const { bob, id } = await group()
    const other = await device(bob)
    let release
    const held = new Promise(resolve => (release = resolve))
    let isRead = false
    other.beforeAnswer = url => url.includes('/conversations?') && (isRead = true) && held
    const loading = other.roost.conversations().loadMore()
    await eventually(() => isRead)
    await bob.roost.conversations().archive(id)
    await shows(other, id, ({ archived }) => archived)
    release()
    await loading
    assert.equal(other.roost.conversations().get(id).archived, true)
  })

  test('on the messages of a chat that was opened while no node answered', async () => {
    const { bob, hers, id } = await group()
    const old = await hers.send('old')
    const other = await device(bob)
    await other.dropMessages(old.text)
    other.answer = (url, response) => (url.includes('/messages') ? new Response(null, { status: 503 }) : response)
    const chat = await other.roost.open(id)
    other.answer = (_url, response) => response
    await hers.send('new')
    await until(chat, () => texts(chat).join() === 'old,new')
  })

  test('on a conversation that could not be fetched when its first message came', async () => {
    const ann = await person('ann')
    const bob = await person('bob')
    await bob.roost.close()
    const hers = await ann.roost.createGroup({ name: 'Tea', people: [bob.id] })
    await hers.send('hello')
    // The list stands for a first page, which this conversation is not on.
    let failures = 2
    bob.overview = frame => ({ ...frame, list: { conversations: [], next_cursor: null } })
    bob.answer = (url, response) => {
      if (url.includes('/conversations?')) return Response.json({ conversations: [], next_cursor: null })
      return url.endsWith(hers.id) && failures-- > 0 ? new Response(null, { status: 503 }) : response
    }
    await bob.restart()
    await shows(bob, hers.id, ({ lastMessage, unread }) => lastMessage?.text === 'hello' && unread === 1)
  })
})
