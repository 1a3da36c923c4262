import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { memoryStore } from '../client.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'

describe('a working day, with real nodes', { skip, timeout: 600_000 }, () => {
  const clients = []
  let cluster, ann, bob, cem

  async function join(name, options) {
    const client = await signUp([cluster.urls[clients.length % 3]], name, options)
    clients.push(client)
    await client.connect()
    return client
  }
  const group = (name, ...others) => ann.createGroup({ name, people: others.map(({ me }) => me.id) })
  async function admin(method, path, body = {}) {
    const options = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    assert.equal((await fetch(`${cluster.adminURLs[0]}/admin${path}`, options)).status, 200)
  }

  before(async () => {
    cluster = await Cluster.start(23_500, { config: { partitions: 4 } })
    ;[ann, bob, cem] = [await join('ann'), await join('bob'), await join('cem')]
  })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await cluster?.stop()
  })

  test('a second connect() that reads the store slowly does not bring back an older profile', async () => {
    const store = memoryStore()
    let hold = null
    async function read(table, from, to) {
      const records = await store.read(table, from, to)
      if (from === 'user') await hold?.()
      return records
    }
    const client = await signUp(cluster.urls, 'dora', { store: { ...store, read } })
    clients.push(client)
    const reached = new Promise(reach => { hold = () => new Promise(reach) })
    const slow = client.connect()
    const release = await reached
    hold = null
    await client.connect()
    await until(client, () => client.me.maxFileBytes)
    await client.settings()
    release()
    await slow
    assert.ok(client.me.maxFileBytes)
  })

  test('others see a status and a pause come and end by themselves, and so does a second device', async () => {
    await (await ann.openDirect(bob.me.id)).send('hi')
    const [chat, laptop] = [await bob.openDirect(ann.me.id), await join(null, { as: ann.me.username })]
    const status = { emoji: '🌴', text: '休暇中', until: 4e12 }
    await ann.updateProfile({ status })
    await ann.updateSettings({ quietUntil: 4e12 })
    assert.ok(ann.me.quiet)
    await until(chat, () => chat.conversation.peer.quiet && chat.conversation.peer.status && laptop.me.quiet)
    assert.deepEqual(chat.conversation.peer.status, status)
    await ann.updateProfile({ status: { ...status, until: ann.now() + 1000 } })
    await ann.updateSettings({ quietUntil: ann.now() + 1000 })
    await until(chat, () => !chat.conversation.peer.quiet && !chat.conversation.peer.status)
    await until(laptop, () => !laptop.me.quiet && !ann.me.quiet)
    await assert.rejects(ann.updateSettings({ quietHours: { zone: 'Mars/Base', ranges: [] } }), /quiet_hours.zone/)
  })

  test('a preview comes and goes without an edit, and keeps the mentions', async () => {
    const chat = await group('Links', bob)
    const [url, theirs] = ['https://tea.example/', await bob.open(chat.id)]
    const sent = await chat.send({ text: url, mentions: [bob.me.id] })
    for (const preview of [{ url, title: 'Чай' }, null]) {
      assert.equal((await chat.edit(sent, url, { preview })).editedAt, null)
      await until(theirs, () => theirs.messages[0]?.preview?.title === preview?.title)
      assert.deepEqual([theirs.messages[0].editedAt, theirs.messages[0].mentionsMe], [null, true])
    }
  })

  test('a sender hears each press of its own buttons, and none of others', async () => {
    const [chat, heard] = [await group('Deploys', bob), []]
    const [theirs, buttons] = [await bob.open(chat.id), { items: [{ id: 'go', label: 'Go' }] }]
    ann.on('pressed', ({ message, button, user }) => heard.push([message.text, button, user.id]))
    await theirs.press(await theirs.send({ text: 'forged', buttons }), 'go')
    const asked = await chat.send({ text: 'real', buttons })
    await Promise.all([theirs.press(asked, 'go'), theirs.press(asked, 'go')])
    await until(chat, () => heard.length === 2)
    assert.deepEqual(heard, Array(2).fill(['real', 'go', bob.me.id]))
  })

  test('a search takes filters, and a chat is found by its name', async () => {
    const chat = await group('Lisboa São Jorge', bob)
    const theirs = await bob.open(chat.id)
    await chat.send('see https://a.example')
    const poll = await theirs.send({ text: 'where?', poll: { options: ['озеро', 'горы'] } })
    await theirs.send({ text: 'see you', mentions: ['all'] })
    const find = async (words, options) =>
      (await ann.search(words, { conversationId: chat.id, ...options })).map(({ seq }) => seq)
    while ((await find('see')).length < 2) await new Promise(resolve => setTimeout(resolve, 100))
    assert.deepEqual(await Promise.all([
      find('озер'), find('', { from: bob.me.username }), find('see', { from: bob.me.id }), find('', { has: 'link' }),
      find('', { has: 'poll' }), find('', { has: 'file' }), find('', { mentions: true }),
      find('see', { before: poll.sentAt }), find('see', { after: poll.sentAt }),
    ]), [[2], [3, 2], [3], [1], [2], [], [3], [1], [3]])
    assert.deepEqual((await bob.conversations().find('sao lis')).map(({ id }) => id), [chat.id])
    assert.deepEqual(await cem.conversations().find('lisboa'), [])
  })

  test('members add people and invite only while the group lets them', async () => {
    const chat = await group('Lunch', bob)
    const theirs = await bob.open(chat.id)
    await assert.rejects(theirs.addPeople([cem.me.id]), { code: 'not_allowed' })
    await chat.setRules({ membersAdd: true })
    await until(theirs, () => theirs.conversation.membersAdd)
    await theirs.addPeople([cem.me.id])
    await assert.rejects(theirs.removePerson(cem.me.id), { code: 'not_allowed' })
    const [kept, own] = [await chat.invites.create(), await theirs.invites.create()]
    assert.deepEqual((await theirs.invites.list()).map(({ id }) => id), [own.id])
    await chat.silence(bob.me.id)
    await assert.rejects(theirs.invites.create(), { code: 'not_allowed' })
    await chat.setRules({ membersAdd: false })
    assert.deepEqual((await chat.invites.list()).map(({ id }) => id), [kept.id])
  })

  test('a ban takes a vote back, and neither a bot nor a disabled person inherits', async () => {
    const [bot, gone] = [await join('bot'), await join('gone')]
    const chat = await group('Club', bot, gone, cem)
    await chat.addPeople([bob.me.id])
    const [theirs, { id }] = [await bob.open(chat.id), gone.me]
    await (await cem.open(chat.id)).vote(await chat.send({ text: '?', poll: { options: ['a', 'b'] } }), [0])
    await until(theirs, () => theirs.messages[0]?.poll.counts[0] === 1)
    await chat.ban(cem.me.id)
    await until(theirs, () => theirs.messages[0].poll.counts[0] === 0)
    await admin('PUT', `/users/${bot.me.id}/bot`, { bot: true })
    await admin('POST', `/users/${id}/disable`)
    await until(theirs, () => theirs.members.find(member => member.id === id).disabled)
    await chat.leave()
    await until(theirs, () => theirs.conversation.role === 'owner')
  })
})
