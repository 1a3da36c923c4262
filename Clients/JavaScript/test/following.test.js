import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Conversations } from '../client/api/conversations.js'
import { People } from '../client/core/people.js'
import { State } from '../client/state/state.js'
import { Timeline } from '../client/state/timeline.js'
import { Views } from '../client/state/views.js'
import { seeded } from './support/seeded.js'

const USERS = ['ann', 'bob', 'cem']
const CHATS = ['a', 'b', 'c']

/** A state to which random things happen. Only the chat `a` is open. */
class World {
  time = 1_000_000
  seq = 0
  state = new State(() => this.time)
  people = new People(async () => [], () => {})
  core = this.newCore()
  list = new Conversations(this.core)

  constructor(seed) {
    this.random = seeded(seed)
    Object.assign(this.state, { hasThreads: seed % 2 === 0, hasEvents: true })
    this.tell({ op: 'me', user: { user_id: 'ann' } })
    for (const id of CHATS) this.describe(id, USERS)
    this.timeline = this.state.timeline('a')
  }

  newCore() {
    const { state, people } = this
    return { state, people, views: new Views(state, people, () => this.time) }
  }

  tell(frame) { this.list.changed(this.state.receive({ conversation_id: 'a', ...frame })) }

  pick(items) { return items[Math.floor(this.random() * items.length)] }

  maybe(fields) { return this.random() < 0.25 && fields }

  get someSeq() { return Math.max(1, this.seq - Math.floor(this.random() * 20)) }

  describe(id, users, more) {
    const members = users.map(user_id => ({ user_id, role: 'member' }))
    const fields = { type: 'group', created_at: '1970-01-01', last_seq: this.seq, revision: this.seq, unread: 0 }
    const conversation = { id, ...fields, members, member_count: members.length, ...more }
    this.tell({ op: 'conversation', conversation })
  }

  message(seq) {
    return {
      id: `m${seq}`, conversation_id: 'a', seq, revision: this.seq, sender_id: this.pick(USERS), type: 'text',
      content: `${this.random()}`, sent_at: this.time / 1_000,
      ...this.maybe({ reply_to: this.someSeq }), ...this.maybe({ thread: 1, reply_to: 1 }),
      ...this.maybe({ expires_at: this.time / 1_000 + 5 }), ...this.maybe({ streaming: true }),
      ...this.maybe({ mentions: [this.pick(USERS)] }),
    }
  }

  steps = [
    ...Array(5).fill(() => this.tell({ op: 'message', ...this.message(++this.seq) })),
    () => this.tell({ op: 'message', ...this.message(++this.seq), conversation_id: this.pick(CHATS) }),
    () => this.tell({ op: 'updated', message: { ...this.message(this.someSeq), ...this.maybe({ deleted: true }) } }),
    () => this.tell({ op: 'changed', kind: 'members', seq: ++this.seq, sender_id: 'bob', sent_at: 1, added: ['cem'] }),
    () => this.tell({ op: 'append', seq: this.someSeq, offset: 0, text: 'x'.repeat(this.seq) }),
    ...Array(3).fill(() => {
      const missed = this.random() < 0.1 && { missed: [{ from: this.someSeq, to: this.seq }] }
      const mark = { user_id: this.pick(USERS), delivered: this.someSeq, read: this.someSeq, ...missed }
      this.tell({ op: 'receipts', marks: [mark] })
    }),
    () => {
      const fields = this.pick([{ op: 'send' }, { op: 'edit', seq: this.someSeq }, { op: 'delete', seq: this.someSeq }])
      const id = `01990000-0000-7000-8000-${String(this.seq).padStart(12, '0')}`
      this.tell({ op: 'pending', operation: { id, conversation_id: 'a', type: 'text', content: 'own', ...fields } })
    },
    () => {
      const { operation } = this.pick([...this.state.pending.values()]) ?? {}
      const outcome = this.pick([{ error: { code: 'not_allowed' } }, { answer: { seq: ++this.seq, sent_at: 1 } }])
      if (operation) this.tell({ op: 'answered', operation, ...outcome })
    },
    () => this.describe(this.pick(CHATS), this.pick([USERS, USERS, ['ann', 'bob']]), this.pick([
      { read_by_all: this.someSeq }, { cleared_to: this.seq >> 2 }, { pinned: this.random() < 0.5 },
      { archived: this.random() < 0.5, unread: 3, thread_unread: 2 }, { left: true },
    ])),
    () => this.tell({ op: 'skipped', from: this.seq - 5, to: this.seq - 4 }),
    () => this.tell({ op: 'blocked', user_ids: [this.pick(['bob', 'cem'])] }),
    () => {
      const user_id = this.pick(USERS)
      this.people.learn({ user_id, username: user_id, name: `${this.seq}`, disabled: this.random() < 0.3 })
    },
    () => {
      this.time += this.pick([2_000, 2_000, -3_000])
      if (this.random() < 0.5) this.tell({ op: 'expired' })
      this.list.changed()
    },
    () => this.timeline.thread(1),
    () => this.timeline.closeThread(1),
    () => {
      const seq = this.someSeq
      this.timeline.quote(seq, this.pick([null, this.message(seq)]))
    },
    () => this.timeline.prepend([this.message(this.someSeq)], true),
  ]
}

test('what is followed change by change equals what is made anew', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const world = new World(seed)
    const { state, timeline } = world
    for (let step = 0; step < 150; step++) {
      do world.pick(world.steps)()
      while (world.random() < 0.3)
      const fresh = world.newCore()
      const where = `seed ${seed}, step ${step}`
      const same = (followed, made) =>
        JSON.stringify(followed) === JSON.stringify(made) || assert.deepEqual(followed, made)
      for (const root of [undefined, 1]) same(world.core.views.lists('a', root), fresh.views.lists('a', root))
      world.list.changed('unknown')
      same(world.list.getSnapshot(), new Conversations(fresh).getSnapshot())
      const copy = Object.assign(new Timeline(), { messages: timeline.messages, quoted: timeline.quoted })
      const missingIn = each => [...new Set(each.missing(state.now))].sort()
      assert.deepEqual(missingIn(copy).filter(seq => !missingIn(timeline).includes(seq)), [], where)
      assert.ok(timeline.expiresAt <= copy.expiresAt, where)
    }
  }
})
