import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { badgeOf } from '../client/state/badge.js'
import { expired, merged, withMessage } from '../client/state/conversation-copies.js'
import { memoryStore } from '../client/store/memory-store.js'
import { reading } from '../client/state/reading.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

/** Two tabs of Ann's with the notices that they have had, and Bob's chat with her. */
async function scene(context) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const [world, store] = [cluster.world({ locks: new Locks() }), { name: 'notices', ...memoryStore() }]
  const tabs = [1, 2].map(() => new Roost({ ...ann.options, store, notices: true }, world))
  const [friend, noticed] = [new Roost(bob.options, cluster.world()), []]
  for (const client of [...tabs, friend]) {
    context.after(() => client.close())
    client.on('notice', ({ text }) => void noticed.push(text))
    await client.connect()
    await until(client, ({ status }) => status === 'online')
  }
  const session = () => [...cluster.sessions].find(({ user }) => user === ann.id)
  const notice = ({ seq }) => session().tell({ op: 'notice', conversation_id: id, seq })
  const upTo = text => until(friend, () => noticed.includes(text)).then(() => noticed)
  return { cluster, tabs, chat: await friend.open(id), session, notice, upTo }
}

suite('a notice', () => {
  test('comes once in a browser, even if another tab gets the message again', async context => {
    const { cluster, tabs: [first, second], chat, session, notice, upTo } = await scene(context)
    await chat.send('ordinary')
    const urgent = await chat.send('urgent')
    notice(urgent)
    notice(urgent)
    await upTo('urgent')
    await until(second.conversations(), list => list.get(chat.id).unread === 2)
    cluster.cursors.get = () => 0
    await first.close()
    await until(second, session)
    notice(urgent)
    notice(await chat.send('last'))
    assert.deepEqual(await upTo('last'), ['urgent', 'last'])
  })

  test('has the latest text, and skips what is read or deleted by then', async context => {
    const { tabs: [tab], chat, notice, upTo } = await scene(context)
    const sent = await Promise.all(['read', 'deleted', 'typo'].map(text => chat.send(text)))
    await Promise.all([chat.delete(sent[1]), chat.edit(sent[2], 'fixed')])
    const hers = await until(await tab.open(chat.id), ({ messages }) => messages[2]?.text === 'fixed')
    hers.markRead(sent[0])
    sent.forEach(notice)
    assert.deepEqual(await upTo('fixed'), ['fixed'])
  })
})

suite('the badge under `mentions`', () => {
  const counts = { unread: 5, mentions: 2, thread_unread: 2, total_unread: 6, priority_unread: 3 }
  const group = { id: 'c', type: 'group', revision: 2, last_seq: 9, read_seq: 0, members: [], ...counts }
  const badge = record => badgeOf(record, 'mentions', reading(record))

  test('counts all of a direct chat, and no plain message of a group', () => {
    assert.equal(badge({ ...group, type: 'direct' }), 6)
    assert.equal(badge(withMessage(group, { seq: 10, sender_id: 'bob' }, 'ann')), 3)
    assert.equal(badge({ ...group, left: true }), 0)
  })

  test('falls with the mentions, but not for a scheduled message', () => {
    const apart = { ...group, total_unread: 7, priority_unread: 4 }
    assert.equal(badge({ ...apart, own_read: { seq: 9, seen: 9, unread: 0 } }), 2)
    assert.equal(badge(expired({ ...apart, expiring: [{ seq: 3, at: 1, mentions_me: true }] }, 2)), 3)
    assert.equal(withMessage(group, { seq: 10, sender_id: 'ann' }, 'ann').priority_unread, 2)
    assert.equal(badge(withMessage(group, { seq: 10, sender_id: 'ann', scheduled: true }, 'ann')), 3)
  })

  test('follows the later copy in what that leaves out, whichever arrives first', () => {
    const earlier = { ...group, scheduled: { waiting: 1 } }
    const later = { id: 'c', revision: 3, members: [], unread: 1, mentions: 0, thread_unread: 0, total_unread: 1 }
    for (const both of [merged(earlier, later), merged(later, earlier)]) {
      assert.deepEqual([badge(both), both.scheduled], [0, undefined])
    }
  })
})
