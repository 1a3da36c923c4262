import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Cutter } from './support/cutter.js'

suite('with a real cluster', { skip }, () => {
  /** @type {Cluster} */
  let cluster
  /** @type {import('../client/api/roost.js').Roost[]} */
  const clients = []
  const join = async (name, options = {}) => {
    const client = await signUp(cluster.urls, name, options)
    clients.push(client)
    await client.connect()
    return client
  }

  before(async () => { cluster = await Cluster.start(21_000) })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await cluster?.stop()
  })

  /** Ann and Bob, with their conversation open. */
  const pair = async () => {
    const [ann, bob] = [await join('ann'), await join('bob')]
    const hers = await ann.openDirect(bob.me.id)
    return { ann, bob, hers, his: await bob.open(hers.id) }
  }

  test('two people chat', async () => {
    const { ann, bob, hers, his } = await pair()
    const sent = hers.send('hello')
    assert.equal(hers.messages[0].state, 'sending')
    assert.equal((await sent).state, 'sent')
    await until(bob.conversations(), ({ items }) => items[0]?.lastMessage?.text === 'hello' && items[0].unread === 1)
    assert.equal(his.conversation.title, ann.me.username)
    await until(his, ({ messages }) => messages.length === 1)
    his.markRead()
    await until(hers, ({ messages }) => messages[0].state === 'read')
    his.keystroke()
    await until(hers, ({ typing }) => typing[0]?.username === bob.me.username)
    await his.send({ text: 'hi', replyTo: his.messages[0], mentions: [ann.me.id] })
    await until(hers, ({ messages }) => messages.length === 2)
    const [, answer] = hers.messages
    assert.deepEqual([answer.text, answer.replyTo.message.text, answer.mentionsMe], ['hi', 'hello', true])
    assert.deepEqual(hers.typing, [])
    await until(hers, ({ conversation }) => conversation.peer.online)
  })

  test('messages change, for all and for those who come later', async () => {
    const { bob, hers, his } = await pair()
    const [first, second, third] = [await hers.send('frist'), await hers.send('oops'), await hers.send('nice')]
    await until(his, ({ messages }) => messages.length === 3)
    await Promise.all([hers.edit(first, 'first'), hers.delete(second), hers.react(third, '👍'), hers.pin(third)])
    await his.react(his.messages[2], '👍')
    const isChanged = ({ messages: [first, second, third] }) => first?.text === 'first' && first.editedAt && second.deleted &&
      third.pinned && third.reactions[0]?.count === 2 && third.reactions[0].mine
    await until(hers, isChanged)
    await until(his, isChanged)
    const later = await join(null, { as: bob.me.username })
    await until(await later.open(hers.id), isChanged)
    await assert.rejects(his.edit(his.messages[0], 'not mine'), { code: 'not_allowed' })
    assert.equal(his.messages[0].text, 'first')
  })

  test('a group has members, a name, and settings of one\'s own', async () => {
    const [ann, bob, eve] = [await join('ann'), await join('bob'), await join('eve')]
    const hers = await ann.createGroup({ name: 'Tea', people: [bob.me.username] })
    await until(bob.conversations(), ({ items }) => items[0]?.title === 'Tea')
    await hers.addPeople([eve.me.id])
    await hers.rename('Milk')
    await until(eve.conversations(), ({ items }) => items[0]?.title === 'Milk')
    await until(hers, ({ members }) => members.length === 3)
    await hers.setRole(bob.me.id, 'admin')
    await until(hers, ({ members }) => members.find(({ id }) => id === bob.me.id).role === 'admin')
    const phone = await join(null, { as: bob.me.username })
    await bob.conversations().mute(hers.id)
    await bob.conversations().archive(hers.id)
    await until(phone.conversations(), ({ items }) => items[0]?.muted && items[0].archived)
    await hers.removePerson(eve.me.id)
    await until(eve.conversations(), ({ items }) => items[0].role === null && !items[0].canSend)
    await (await phone.open(hers.id)).leave()
    await until(hers, ({ members }) => members.length === 1)
  })

  test('what is read on one device is read on all', async () => {
    const { bob, hers, his } = await pair()
    const phone = await join(null, { as: bob.me.username })
    for (const text of ['one', 'two', 'three']) await hers.send(text)
    await until(phone.conversations(), ({ items, unread }) => items.length === 1 && unread === 3)
    await until(his, ({ messages }) => messages.length === 3)
    his.markRead()
    await until(phone.conversations(), ({ unread }) => unread === 0)
  })

  test('people have profiles, devices and peace', async () => {
    const { ann, bob, hers, his } = await pair()
    await ann.updateProfile({ name: 'Ann the Great' })
    assert.equal(ann.me.name, 'Ann the Great')
    assert.ok((await bob.findPeople('ann the')).some(({ id }) => id === ann.me.id))
    assert.deepEqual((await ann.devices()).map(({ current, online, signedIn }) => [current, online, signedIn]), [[true, true, true]])
    await ann.updateSettings({ hideLastSeen: true })
    assert.deepEqual(await ann.settings(),
      { hideLastSeen: true, hideReceipts: false, reachableBy: 'everyone', quietHours: null, quietUntil: null })
    for (const hideReceipts of [true, false]) assert.equal((await ann.updateSettings({ hideReceipts })).hideReceipts, hideReceipts)
    await bob.block(ann.me.id)
    assert.deepEqual((await bob.blocked()).map(({ id }) => id), [ann.me.id])
    assert.deepEqual([his.conversation.blocked, his.conversation.canSend], [true, false])
    await hers.send('are you there?')
    await bob.unblock(ann.me.id)
    assert.equal(his.conversation.canSend, true)
    await hers.send('hello?')
    await until(his, ({ messages }) => messages.length > 0)
    assert.deepEqual(texts(his), ['hello?'])
    await ann.changePassword('correct horse battery', 'battery staple horse')
    await hers.send('still here')
    await bob.logout()
    assert.deepEqual([bob.status, bob.me], ['signedOut', null])
  })

  test('a file arrives with its message', async () => {
    const { bob, hers, his } = await pair()
    await hers.send({ files: [new File(['tea, milk'], 'list.txt', { type: 'text/plain' })] })
    await until(his, ({ messages }) => messages.length === 1)
    const [file] = his.messages[0].attachments
    assert.deepEqual([file.name, file.type, file.size], ['list.txt', 'text/plain', 9])
    assert.equal(await (await fetch(await bob.fileURL(file))).text(), 'tea, milk')
  })

  test('each message arrives once and in order, wherever the socket is cut', async () => {
    const cutters = [new Cutter(), new Cutter()]
    const [ann, bob] = await Promise.all(cutters.map((cutter, index) => join(`cut${index}`, { world: cutter.world() })))
    const hers = await ann.openDirect(bob.me.id)
    const his = await bob.open(hers.id)
    const said = []
    for (let step = 0; step < 24; step++) {
      for (const cutter of cutters) cutter.left = step
      const round = ['a', 'b', 'c'].map(text => `${text}${step}`)
      said.push(...round)
      await Promise.all(round.map(text => hers.send(text)))
      await until(his, chat => chat.messages.length >= said.length)
    }
    assert.deepEqual([hers, his].map(texts), [said, said])
  })
  test('each message arrives once and in order while nodes are killed', async () => {
    const { ann, bob, hers, his } = await pair()
    const heard = []
    bob.on('message', ({ text }) => { heard.push(text) })
    const said = Array.from({ length: 300 }, (_, index) => String(index))
    const sent = []
    for (const [index, text] of said.entries()) {
      sent.push(hers.send(text))
      if (index % 100 === 50) cluster.kill(Math.floor(index / 100))
      await new Promise(resolve => setTimeout(resolve, 50))
    }
    await Promise.all(sent)
    await until(his, chat => chat.messages.length >= said.length, { within: 60_000 })
    assert.deepEqual([hers, his].map(texts), [said, said])
    assert.deepEqual(heard, said)
    assert.deepEqual([ann.status, bob.status], ['online', 'online'])
  })

})

const texts = chat => chat.messages.map(({ text }) => text)
