import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { environment } from '../client/base/environment.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Locks } from './support/locks.js'

const HOUR_MS = 3_600_000

suite('attention, and later', { skip }, () => {
  let cluster, ann, tab, phone, bob
  const noticed = []
  const group = name => bob.createGroup({ name, people: [ann.me.id] })
  const everywhere = (id, condition) => Promise.all([ann, tab, phone].map(client =>
    until(client.conversations(), list => list.get(id) && condition(list.get(id), list))))

  before(async () => {
    cluster = await Cluster.start(23_680, { nodes: 1, config: { partitions: 2, limits: { calls_per_second_user: 0 } } })
    const world = { ...environment(), locks: new Locks() }
    const options = { store: { name: 'later', ...memoryStore() }, notices: true, lean: true, threads: true }
    ann = await signUp(cluster.urls, 'ann', { ...options, world })
    tab = new Roost({ nodes: cluster.urls, ...options }, world)
    phone = await signUp(cluster.urls, null, { as: ann.me.username })
    bob = await signUp(cluster.urls, 'bob')
    for (const client of [ann, tab, phone, bob]) {
      client.on('notice', ({ text }) => void noticed.push(text))
      await client.connect()
    }
  })
  after(async () => {
    await Promise.all([tab, ann, phone, bob].map(client => client?.close()))
    await cluster?.stop()
  })

  test('the level decides about notices and the badge, in all tabs and on all devices', async () => {
    const chat = await group('Loud')
    await tab.updateProfile({ notify: 'mentions' })
    await Promise.all([ann, phone].map(client => until(client, ({ me }) => me.notify === 'mentions')))
    await chat.send('ordinary')
    await chat.send({ text: 'urgent', mentions: [ann.me.id] })
    await everywhere(chat.id, ({ unread, badge }, list) => unread === 2 && badge === 1 && list.totalUnread === 1)
    await until(ann, () => noticed.includes('urgent'))
    assert.deepEqual(noticed, ['urgent'])
    await tab.conversations().setNotify(chat.id, 'all')
    await everywhere(chat.id, ({ notify, badge }) => notify === 'all' && badge === 2)
    await phone.conversations().setNotify(chat.id, null)
    await everywhere(chat.id, ({ notify, badge }) => notify === null && badge === 1)
    phone.conversations().markRead(chat.id)
    await chat.send('more')
    await everywhere(chat.id, ({ unread, badge }) => unread === 1 && badge === 0)
  })

  test('a scheduled message keeps what a change leaves out, and reads nothing when it goes', async () => {
    const chat = await group('Later')
    const [replyTo, at] = [await chat.send('when?'), ann.now() + HOUR_MS]
    const options = { replyTo, mentions: [bob.me.id], meta: { a: 1 }, files: [new File(['plan'], '計画.txt')] }
    const { id } = await tab.schedule(chat.id, 'soon', { at: new Date(at), ...options })
    await everywhere(chat.id, ({ scheduled }) => scheduled?.waiting === 1)
    const [item] = await phone.scheduled()
    assert.deepEqual([item.id, item.at, item.state, item.text], [id, at, 'waiting', 'soon'])
    const files = [...item.attachments, new File(['more'], 'more.txt')]
    await phone.reschedule(await phone.reschedule(item, { content: 'غدًا', files }), { at: phone.now() })
    await everywhere(chat.id, ({ scheduled, lastMessage, unread }) => !scheduled && lastMessage?.id === id && unread === 1)
    const { messages: [, sent] } = await until(chat, ({ messages }) => messages.length === 2)
    assert.deepEqual([sent.text, sent.scheduled, sent.replyTo.seq, sent.mentionsMe, sent.meta, sent.attachments.length],
      ['غدًا', true, replyTo.seq, true, { a: 1 }, 2])
    assert.equal(await (await fetch(await bob.fileURL(sent.attachments[0]))).text(), 'plan')
    await assert.rejects(ann.unschedule(item), { code: 'already_sent' })
    await assert.rejects(ann.reschedule(item, { content: 'late' }), { code: 'already_sent' })
  })

  test('a reminder is unread and gets a notice, unless it is taken back', async () => {
    const { id } = await phone.openDirect(ann.me.id)
    await assert.rejects(ann.schedule(id, 'never', { at: new Date('soon') }), { code: 'invalid_field' })
    await ann.unschedule(await ann.schedule(id, 'taken back', { at: ann.now() + HOUR_MS }))
    assert.deepEqual(await ann.scheduled(), [])
    await ann.schedule(id, 'reminder', { at: ann.now() })
    await everywhere(id, ({ badge }) => badge === 1)
    await until(ann, () => noticed.includes('reminder'))
    assert.equal((await ann.open(id)).firstUnread.text, 'reminder')
  })
})
