import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../support/clients.js'
import { contents } from '../support/devices.js'
import { counts, shows, texts } from './shown.js'

/** Messages that were cleared, deleted or edited are gone from every device. */
export function testWhatIsGone({ device, group }) {
  test('clear a chat together: open, away, and after a restart without a connection', async () => {
    const { bob, hers, his, id } = await group()
    const [here, away] = [await device(bob), await device(bob)]
    const chat = await here.roost.open(id)
    const secret = await hers.send('secret')
    await Promise.all([shows(his, 'secret'), shows(chat, 'secret'), away.keepsMessage('secret')])
    await away.roost.close()
    const gone = []
    here.roost.on('gone', range => gone.push(range))
    await bob.roost.conversations().clear(id)
    await shows(chat)
    assert.deepEqual([chat.conversation.lastMessage, chat.conversation.unread], [null, 0])
    assert.deepEqual(gone, [{ conversationId: id, from: 0, to: chat.conversation.clearedTo }])
    await hers.send({ text: 'later', replyTo: secret })
    await shows(chat, 'later')
    assert.equal(chat.messages[0].replyTo.message, null)
    await away.restart()
    for (const each of [bob, here, away]) {
      await Promise.all([each.forgets('secret'), each.keepsMessage('later')])
      await each.restart({ isOffline: true })
      assert.deepEqual(texts(await each.roost.open(id)), ['later'])
    }
  })

  test('archive and clear a group that the user was removed from', async () => {
    const { bob, hers, his, id } = await group()
    const [here, away] = [await device(bob), await device(bob)]
    await hers.send('secret')
    await Promise.all([bob, here, away].map(each => each.keepsMessage('secret')))
    await hers.removePerson(bob.id)
    await until(his, ({ conversation }) => conversation.role === null)
    await away.keeps('"left":true')
    await away.roost.close()
    await bob.roost.conversations().archive(id)
    await bob.roost.conversations().clear(id)
    await away.restart()
    for (const each of [bob, here, away]) {
      await each.forgets('secret')
      const { archived, role, lastMessage } = each.roost.conversations().get(id)
      assert.deepEqual([archived, role, lastMessage], [true, null, null])
    }
  })

  test('learn what was edited and deleted while the user was no member', async () => {
    const { bob, hers, his, id } = await group()
    const [secret, typo] = [await hers.send('secret'), await hers.send('typo')]
    await bob.keepsMessage('typo')
    await hers.removePerson(bob.id)
    await Promise.all([hers.delete(secret), hers.edit(typo, 'fixed')])
    await hers.addPeople([bob.id])
    await shows(his, '', 'fixed')
    await bob.keepsMessage('fixed')
    await bob.restart({ isOffline: true })
    assert.deepEqual(texts(await bob.roost.open(id)), ['', 'fixed'])
  })

  test('delete for themselves together while the other is blocked: open, away, and away until unblocked', async () => {
    const [ann, bob] = [await device('ann'), await device('bob')]
    const hers = await ann.roost.openDirect(bob.id)
    const [here, away, longAway] = [await device(bob), await device(bob), await device(bob)]
    const [his, chat] = [await bob.roost.open(hers.id), await here.roost.open(hers.id)]
    const [first, , last] = [await hers.send('secret'), await hers.send('stays'), await hers.send('secret too')]
    await Promise.all([here, away, longAway].map(each => each.keepsMessage('secret too')))
    await Promise.all([away, longAway].map(({ roost }) => roost.close()))
    const gone = []
    here.roost.on('gone', ({ from }) => gone.push(from))
    await bob.roost.block(ann.id)
    for (const message of [first, last]) await his.delete(message, { for: 'me' })
    await shows(chat, 'stays')
    await away.restart()
    await away.forgets('secret')
    for (const { roost } of [bob, here, away]) {
      await until(roost.conversations(), list => list.get(hers.id).lastMessage?.text === 'stays')
    }
    await bob.roost.unblock(ann.id)
    await longAway.restart()
    for (const each of [here, away, longAway]) {
      await each.forgets('secret')
      await each.keepsMessage('stays')
      await each.restart({ isOffline: true })
      assert.deepEqual(texts(await each.roost.open(hers.id)), ['stays'])
    }
    assert.deepEqual(gone, [first.seq, last.seq])
  })

  test('uncount what is deleted, and follow the mentions of an edit, also if they never got it', async () => {
    const { bob, hers, his, id } = await group()
    const [first, second] = [await hers.send({ text: 'secret', mentions: [bob.id, 'all'] }), await hers.send('two')]
    await hers.send('three')
    const late = await device(bob)
    await late.dropMessages('three')
    const both = (...expected) => Promise.all([bob, late].map(each => counts(each, id, ...expected)))
    await both(3, 1)
    await hers.delete(first)
    await both(2, 0)
    await hers.edit(second, { text: 'two, Bob', mentions: [bob.id] })
    await both(2, 1)
    assert.deepEqual([his.messages[1].text, his.messages[1].mentionsMe], ['two, Bob', true])
    await hers.edit(second, { text: 'two', mentions: [] })
    await both(2, 0)
    assert.ok(!(await contents(bob.store)).includes('secret'))
  })
}
