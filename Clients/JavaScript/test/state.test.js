import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Account } from '../client/core/account.js'
import { Archive, storedMessages } from '../client/store/archive.js'
import { merged, migrated, withMessage } from '../client/state/conversation-copies.js'
import { Inbox } from '../client/session/inbox.js'
import { Live } from '../client/api/live.js'
import { memoryStore } from '../client/store/memory-store.js'
import { People } from '../client/core/people.js'
import { reading, seeing } from '../client/state/reading.js'
import { deliveryOf, withMarks } from '../client/state/receipts.js'
import { State } from '../client/state/state.js'
import { Timeline } from '../client/state/timeline.js'
import { Views } from '../client/state/views.js'
import { WriteBuffer } from '../client/store/write-buffer.js'

const message = (seq, sender_id = 'bob') => ({ id: `m${seq}`, conversation_id: 'c', seq, sender_id, content: `${seq}`, sent_at: seq })
const member = (user_id, read_seq = 0) => ({ user_id, role: 'member', read_seq })
const conversation = (fields = {}) => ({
  id: 'c', type: 'group', last_seq: 0, read_seq: 0, unread: 0, mentions: 0, member_count: 3,
  members: [member('ann'), member('bob'), member('eve')], ...fields,
})

suite('a conversation', () => {
  test('counts each message of others once, and none before one\'s own', () => {
    const after = [1, 2, 2, 1, 3].reduce((known, seq) => withMessage(known, message(seq), 'ann'), conversation())
    assert.deepEqual([after.unread, after.last_seq], [3, 3])
    assert.deepEqual([withMessage(after, message(4, 'ann'), 'ann').unread], [0])
  })

  test('that the user has left tells once that a message is gone', () => {
    const gone = []
    const state = new State(undefined, ({ from }) => gone.push(from))
    state.receive({ op: 'me', user: { user_id: 'ann' } })
    state.receive({ op: 'conversation', conversation: conversation({ left: true }) })
    for (const revision of [2, 3]) state.receive({ op: 'updated', message: { ...message(1), revision, deleted: true } })
    assert.deepEqual(gone, [1])
  })

  test('with a deleted account has no presence and takes no messages', () => {
    const [state, people] = [new State(), new People(async () => [], () => {})]
    const views = new Views(state, people)
    state.receive({ op: 'me', user: { user_id: 'ann' } })
    state.receive({ op: 'conversation', conversation: conversation({ type: 'direct' }) })
    state.receive({ op: 'presence', user_id: 'bob', status: 'offline', last_seen: 1 })
    const seen = deleted => {
      people.learn({ user_id: 'bob', username: 'bob', deleted })
      const { title, peer, canSend } = views.conversation('c')
      return [title, peer.lastSeen, canSend]
    }
    assert.deepEqual([seen(), seen(true)], [['bob', 1_000, true], ['Deleted account', null, false]])
  })

  test('holds no read mark back for an answer whose sender is blocked', () => {
    const state = new State()
    const last_message = { ...message(1), streaming: true }
    state.receive({ op: 'conversation', conversation: conversation({ type: 'direct', last_seq: 1, unread: 1, last_message }) })
    assert.equal(seeing(state, 'c', 1, 0).seq, 0)
    state.receive({ op: 'blocked', user_ids: ['bob'] })
    assert.equal(seeing(state, 'c', 1, 0).seq, 1)
  })

  test('that is not loaded yet is not brought back by a late answer', () => {
    const state = new State()
    state.receive({ op: 'conversation', conversation: { id: 'c', revision: 5 }, left: true })
    state.receive({ op: 'conversation', conversation: conversation({ revision: 4, name: 'Tea' }) })
    assert.deepEqual([state.conversations.get('c').name, state.conversations.get('c').left], ['Tea', true])
  })

  test('of an earlier version keeps what the user has read, and no text of other messages', () => {
    const stored = conversation({ last_seq: 9, read_seq: 9, unsure: true, counted: [], outlasting: message(3) })
    const state = new State()
    state.receive({ op: 'conversation', conversation: migrated(stored) })
    state.receive({ op: 'conversation', conversation: conversation({ revision: 1, last_seq: 9, read_seq: 4 }) })
    const known = state.conversations.get('c')
    assert.deepEqual([reading(known).readSeq, known.outlasting], [9, undefined])
  })

  test('knows how far all others have come', () => {
    const told = withMarks(conversation(), [{ user_id: 'bob', delivered: 8, read: 5 }, { user_id: 'eve', delivered: 6, read: 0 }])
    assert.deepEqual([1, 6, 7].map(seq => deliveryOf(told, seq, 'ann')), ['delivered', 'delivered', 'sent'])
    const later = withMarks(told, [{ user_id: 'eve', read: 7 }, { user_id: 'bob', delivered: 1, read: 1 }])
    assert.deepEqual([5, 6, 7, 8].map(seq => deliveryOf(later, seq, 'ann')), ['read', 'delivered', 'delivered', 'sent'])
  })

  test('counts disabled members for its ticks only if nobody else is left', () => {
    const told = conversation({ members: [member('ann'), member('bob', 5), member('eve', 2)] })
    const tick = (seq, ...disabled) => deliveryOf(told, seq, 'ann', id => disabled.includes(id))
    assert.deepEqual([tick(5), tick(5, 'eve'), tick(5, 'bob')], ['sent', 'read', 'sent'])
    assert.deepEqual([tick(2, 'bob', 'eve'), tick(5, 'bob', 'eve')], ['read', 'sent'])
  })

  test('keeps the tick of a lean row until a copy with counts and members lacks it', () => {
    const row = conversation({ name: 'Tea', revision: 2, members: [member('ann')] })
    const tickAfter = copy => deliveryOf(merged({ ...row, read_by_all: 5 }, copy), 5, 'ann')
    const kept = [{ id: 'c', revision: 2 }, { ...row, members: undefined }, { ...row, revision: 1 }]
    assert.deepEqual(kept.map(tickAfter), ['read', 'read', 'read'])
    const replacing = [{ ...row, delivered_to_all: 5 }, row, conversation({ revision: 2 })]
    assert.deepEqual(replacing.map(tickAfter), ['delivered', 'sent', 'sent'])
  })

  test('shows its last message as it is now', () => {
    const known = withMessage(conversation(), message(4), 'ann')
    assert.equal(withMessage(known, { ...message(4), content: 'newer' }, 'ann').last_message.content, 'newer')
    assert.equal(withMessage(known, { ...message(4), content: 'newer' }, 'ann').unread, 1)
  })
})

suite('what is known', () => {
  test('keeps a conversation that the user has left, over a restart too', () => {
    const state = new State()
    state.receive({ op: 'conversation', conversation: conversation({ name: 'Tea' }) })
    state.receive({ op: 'conversation', conversation: { id: 'c' }, left: true })
    state.receive({ op: 'conversation', conversation: { id: 'never heard of' }, left: true })
    assert.deepEqual([...state.conversations.keys()], ['c'])
    const kept = state.conversations.get('c')
    assert.deepEqual([kept.name, kept.left], ['Tea', true])
    const later = new State()
    later.receive({ op: 'conversation', conversation: kept })
    assert.equal(later.conversations.get('c').left, true)
    later.receive({ op: 'conversation', conversation: conversation({ name: 'Tea' }) })
    assert.equal(later.conversations.get('c').left, false)
  })

  test('names the device that the token is for, whoever has signed out before', async () => {
    const buffer = new WriteBuffer(memoryStore())
    const http = { post: async (_path, { username, device_id }) => ({ access_token: device_id, user_id: username }) }
    const account = new Account(buffer, {})
    await account.login(http, 'ann', 'x')
    await buffer.clear()
    await account.login(http, 'bob', 'x')
    const afterReload = new Account(buffer, {})
    assert.equal(await afterReload.token(), await afterReload.deviceId())
  })
})

test('an update is acknowledged only once it is itself stored', () => {
  const inbox = new Inbox({ batch: 1 })
  const [earlier, update] = [{ n: 2, conversation_id: 'c' }, { n: 2, conversation_id: 'c' }]
  inbox.receiveUpdate(earlier)
  inbox.disconnected()
  inbox.receive({ n: 1, conversation_id: 'c', seq: 5 })
  inbox.receiveUpdate(update)
  inbox.stored('c', 5)
  inbox.storedUpdate(earlier)
  assert.equal(inbox.acknowledge(0), 1)
  inbox.storedUpdate(update)
  assert.equal(inbox.acknowledge(0), 2)
})

suite('a timeline', () => {
  test('asks again for messages that were stored without a revision', () => {
    const timeline = new Timeline()
    timeline.prepend([message(1), { ...message(2), revision: 0 }, { ...message(3), revision: 3 }], false)
    assert.deepEqual(timeline.missing(0), [1])
  })

  test('keeps a message that lies between a late page and one\'s own', () => {
    const timeline = new Timeline()
    for (const seq of [8, 7]) timeline.add(message(seq))
    timeline.prepend([message(6)], false)
    assert.deepEqual(timeline.messages.map(({ seq }) => seq), [6, 7, 8])
  })

  test('has nothing older once it is cleared from the beginning', () => {
    const timeline = new Timeline()
    timeline.prepend([message(6), message(7)], true)
    timeline.remove(1, 4)
    assert.equal(timeline.hasOlder, true)
    timeline.remove(1, 6)
    assert.equal(timeline.hasOlder, false)
  })

  test('keeps what the user has scrolled back to when a message arrives', () => {
    const timeline = new Timeline()
    timeline.prepend(Array.from({ length: 10_000 }, (_, index) => message(index + 1)), false)
    timeline.add(message(10_001))
    assert.equal(timeline.first.seq, 1)
  })

  test('has no holes, whatever the order', () => {
    const timeline = new Timeline()
    timeline.prepend([message(10), message(12)], true)
    for (const seq of [15, 14, 12, 3]) timeline.add(message(seq))
    assert.deepEqual(timeline.messages.map(({ seq }) => seq), [10, 12, 14, 15])
    timeline.prepend([message(3), message(10)], false)
    timeline.remove(11, 14)
    assert.deepEqual(timeline.messages.map(({ seq }) => seq), [3, 10, 15])
  })
})

suite('the archive', () => {
  test('keeps the end of a conversation, without holes', async () => {
    const buffer = new WriteBuffer(memoryStore())
    const archive = new Archive(buffer)
    const stored = async () => (await storedMessages(buffer, 'c')).map(({ seq }) => seq)
    await archive.add(message(50))
    await archive.addPage('c', 50, [message(48), message(49)])
    await archive.addPage('c', 40, [message(38), message(39)])
    await archive.add(message(51))
    await archive.add(message(30))
    assert.deepEqual(await stored(), [48, 49, 50, 51])
    for (let seq = 52; seq < 1_000; seq++) await archive.add(message(seq))
    const left = await stored()
    assert.ok(left.length >= 100 && left.length <= 150 && left.at(-1) === 999, `${left.length}`)
    assert.ok(left.every((seq, index) => seq === left[0] + index))
    // After a restart it goes on where it was.
    const later = new Archive(buffer)
    await later.add(message(800))
    await later.add(message(1_000))
    assert.deepEqual(await stored(), [...left, 1_000].slice(-100))
    await later.addPage('c', null, [message(2_000), message(2_001)])
    assert.deepEqual(await stored(), [2_000, 2_001])
  })
})

suite('live state', () => {
  class Counter extends Live {
    count = 0
    list = ['a']
    snapshot() { return { even: this.count % 2 === 0, list: [...this.list] } }
  }

  test('tells a change once, and nothing where all is as it was', async () => {
    const counter = new Counter()
    const told = []
    const end = counter.subscribe(({ even }) => told.push(even))
    const before = counter.getSnapshot()
    counter.count = 2
    counter.changed()
    await new Promise(resolve => setTimeout(resolve, 20))
    assert.equal(counter.getSnapshot(), before)
    counter.count = 3
    counter.changed()
    counter.changed()
    await new Promise(resolve => setTimeout(resolve, 20))
    assert.equal(counter.getSnapshot().list, before.list)
    end()
    counter.count = 4
    counter.changed()
    await new Promise(resolve => setTimeout(resolve, 20))
    assert.deepEqual(told, [true, false])
  })
})
