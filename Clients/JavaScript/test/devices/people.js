import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../support/clients.js'
import { counts, shows } from './shown.js'

/** Devices follow blocks, departures and new names. */
export function testPeople({ device, group }) {
  test('block and unblock together', async () => {
    const [ann, bob] = [await device('ann'), await device('bob')]
    const hers = await ann.roost.openDirect(bob.id)
    await hers.send('hello')
    const chat = await (await device(bob)).roost.open(hers.id)
    await hers.send('again')
    await shows(chat, 'hello', 'again')
    await bob.roost.block(ann.id)
    await until(chat, ({ conversation }) => conversation.blocked)
    await bob.roost.unblock(ann.id)
    await until(chat, ({ conversation }) => conversation.canSend)
  })

  test('have nothing unread in a group that the user has left, and can open it if they are new', async () => {
    const { bob, hers, his, id } = await group()
    const other = await device(bob)
    await hers.send({ text: 'one', mentions: [bob.id] })
    await hers.send('two')
    const both = (...expected) => Promise.all([bob, other].map(each => counts(each, id, ...expected)))
    await both(2, 1)
    await hers.removePerson(bob.id)
    await both(0, 0)
    his.markRead()
    assert.equal((await other.roost.open(id)).firstUnread, null)
    const chat = await (await device(bob)).roost.open(id)
    await shows(chat, 'one', 'two')
    const { title, role, unread, canSend } = chat.conversation
    assert.deepEqual([title, role, unread, canSend], ['Former group', null, 0, false])
    await assert.rejects((await device('cem')).roost.open(id), { retryable: false })
    await hers.addPeople([bob.id])
    await both(2, 1)
    await until(chat, ({ conversation }) => conversation.title === 'Tea' && conversation.unread === 2)
  })

  test('show a new name in open chats and quotes, and keep it', async () => {
    const { ann, bob, hers, his, id } = await group()
    const other = await device(ann)
    await his.send({ text: 'yes', replyTo: await hers.send('tea?') })
    await shows(his, 'tea?', 'yes')
    // A session gets a conversation's news only once it gets its messages.
    await other.keepsMessage('yes')
    await ann.roost.updateProfile({ name: 'Änne' })
    const isRenamed = ({ messages, members }) => messages[0].sender.name === 'Änne' &&
      messages[1].replyTo.message.sender.name === 'Änne' && members.some(({ name }) => name === 'Änne')
    await until(his, isRenamed)
    await until(other.roost, ({ me }) => me.name === 'Änne')
    await Promise.all([bob.keepsMessage('tea?'), bob.keeps('Änne'), other.keeps('Änne')])
    await Promise.all([bob, other].map(each => each.restart({ isOffline: true })))
    assert.ok(isRenamed(await bob.roost.open(id)))
    assert.equal(other.roost.me.name, 'Änne')
  })

  test('learn the new name of a former member after having been away', async () => {
    const { ann, bob, hers, his, id } = await group()
    await hers.send('bye')
    await hers.leave()
    await until(his, ({ members }) => members.length === 1)
    await bob.roost.close()
    await ann.roost.updateProfile({ name: 'Änne' })
    await bob.restart()
    await until(await bob.roost.open(id), ({ messages }) => messages[0].sender.name === 'Änne')
  })
}
