import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../support/clients.js'
import { eventually } from '../support/devices.js'
import { counts, shows, texts } from './shown.js'

const HOUR = 3_600_000

/** Messages expire by the cluster's time, whatever a device's clock shows. */
export function testClocks({ device, group }) {
  test('give a message that was written offline the shorter of the two timers', async () => {
    const DAY = 86_400
    await Promise.all([[90 * DAY, DAY], [null, DAY], [DAY, 90 * DAY], [DAY, null]].map(async ([from, to]) => {
      const { bob, hers, his, id } = await group()
      await hers.setTtl(from)
      await hers.send('first')
      await until(his, ({ conversation }) => conversation.ttl === from)
      await bob.keepsMessage('first')
      await bob.restart({ isOffline: true })
      ;(await bob.roost.open(id)).send('late').catch(() => {})
      await bob.keeps('"late"')
      await hers.setTtl(to)
      await bob.restart({ isOffline: false })
      for (const chat of [hers, await bob.roost.open(id)]) {
        await until(chat, ({ messages }) => messages[1]?.seq)
        const { sentAt, expiresAt } = chat.messages[1]
        assert.equal(Math.round((expiresAt - sentAt) / 1_000), DAY, `from ${from} to ${to}`)
      }
    }))
  })

  test('go by the time of the cluster, also after a restart without a connection', async () => {
    const { bob, hers, id } = await group()
    const fast = await device(bob, { ahead: 2 * HOUR })
    await hers.setTtl(3_600)
    const chat = await fast.roost.open(id)
    await until(chat, ({ conversation }) => conversation.ttl === 3_600)
    await hers.send('secret')
    await shows(chat, 'secret')
    assert.ok(Math.abs(fast.roost.now() - Date.now()) < 5_000)
    await fast.keepsMessage('secret')
    await fast.restart({ isOffline: true })
    assert.deepEqual(texts(await fast.roost.open(id)), ['secret'])
    await fast.restart({ ahead: 3 * HOUR })
    await fast.forgets('secret')
    assert.deepEqual(texts(await fast.roost.open(id)), [])
  })

  test('keep the time of the cluster when their clock is set during a session', async () => {
    const { bob, hers, his } = await group()
    const isRight = () => Math.abs(bob.roost.now() - Date.now()) < 5_000
    await hers.send({ text: 'for an hour', ttl: 3_600 })
    await hers.send({ text: 'secret', ttl: 5 })
    await bob.keepsMessage('secret')
    bob.ahead = -2 * HOUR
    assert.ok(isRight())
    await shows(his, 'for an hour')
    bob.ahead = 2 * HOUR
    // The next heartbeat is later than that.
    await eventually(isRight, { within: 15_000 })
    await shows(his, 'for an hour')
  })

  test('keep it when their clock is set back without a connection, also after a restart', async () => {
    const { bob } = await group()
    await bob.keeps('Tea')
    await bob.restart({ isOffline: true })
    bob.ahead = -2 * HOUR
    await eventually(async () => (await bob.store.read('account', 'clock', 'clock'))[0][1] > HOUR)
    await bob.restart()
    assert.ok(Math.abs(bob.roost.now() - Date.now()) < 5_000)
  })

  test('get back what they erased while their clock was wrong', async () => {
    const { bob, hers, id } = await group()
    await hers.send({ text: 'secret', ttl: 3_600 })
    await bob.keepsMessage('secret')
    await bob.restart({ ahead: 2 * HOUR, isOffline: true })
    await bob.forgets('secret')
    await bob.restart({ isOffline: false })
    await shows(await bob.roost.open(id), 'secret')
    await counts(bob, id, 1, 0)
    await bob.keepsMessage('secret')
  })

  test('end a mute at its time, although nothing happens in the chat', async () => {
    const { bob, hers, id } = await group()
    await hers.send('hello')
    await bob.roost.conversations().mute(id, bob.roost.now() + 3_600_000)
    await bob.keeps('"muted_until":1')
    await bob.restart({ isOffline: true, ahead: 3_598_000 })
    await until(bob.roost.conversations(), list => !list.get(id).muted && list.unread === 1)
  })

  test('erase what expires without a connection, in a quote too', async () => {
    const { bob, hers, id } = await group()
    await hers.setTtl(3_600)
    const secret = await hers.send({ text: 'secret', mentions: [bob.id, 'all'] })
    await hers.send({ text: 'stays', replyTo: secret, ttl: 86_400 })
    await bob.keepsMessage('stays')
    await counts(bob, id, 2, 1)
    await bob.restart({ isOffline: true, ahead: secret.expiresAt - Date.now() - 1_500 })
    await bob.forgets('secret')
    const chat = await bob.roost.open(id)
    assert.deepEqual([texts(chat), chat.messages[0].replyTo.message], [['stays'], null])
  })
}
