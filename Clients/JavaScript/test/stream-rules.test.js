import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Hearing } from '../client/core/hearing.js'
import { memoryStore } from '../client/store/memory-store.js'
import { People } from '../client/core/people.js'
import { State } from '../client/state/state.js'
import { Writer } from '../client/streaming.js'
import { Views } from '../client/state/views.js'
import { WriteBuffer } from '../client/store/write-buffer.js'
import { vectors } from './support/vectors.js'

const PLACE = { conversation_id: 'c', seq: 1 }

/** Ann, with the chat `c` open. */
function client() {
  const state = new State()
  state.receive({ op: 'me', user: { user_id: 'ann' } })
  state.receive({ op: 'conversation', conversation: { id: 'c', type: 'group', name: 'C', last_seq: 0, members: [] } })
  state.timeline('c')
  return { state, views: new Views(state, new People(async () => [], () => {}, () => {})) }
}

const roles = {
  writer(steps) {
    let now = 0
    const writer = new Writer(PLACE, Infinity, now)
    for (const { piece = '', receive = {}, wait = 0, finish, fail = false, then = [] } of steps) {
      writer.add(piece)
      writer.receive(receive, now)
      const [did, until] = [[], now + wait]
      const interrupted = fail || writer.isTooLong
      if (finish || interrupted || writer.isStopped) did.push({ end: { content: writer.text, interrupted } })
      else while (writer.dueAt <= until) {
        const { offset, text } = writer.take(now = Math.max(now, writer.dueAt))
        did.push({ write: { offset, text } })
      }
      now = until
      assert.deepEqual(did, then)
    }
  },

  reader(steps) {
    const { state, views } = client()
    for (const { receive, text } of steps) {
      state.receive(receive)
      if (text !== undefined) assert.equal(views.timeline('c')[0].text, text)
      if (views.timeline('c')[0]?.streaming === false) assert.deepEqual(state.growing.pieces, [])
    }
  },

  async listener(steps) {
    let store, buffer, core, hearing, did
    const owner = { arrived: ({ seq, content, interrupted }) => did.push({ hand: { seq, content, interrupted } }) }
    for (const { restart, receive, then = [] } of [{ restart: 'blank' }, ...steps]) {
      did = []
      if (restart) {
        store = restart === 'store' ? store : memoryStore()
        buffer = new WriteBuffer(store, {})
        core = { ...client(), owner }
        hearing = new Hearing(core, buffer.forThisUser())
      }
      if (receive) {
        core.state.receive(receive)
        await hearing.pass({ conversation_id: 'c', ...receive })
        await buffer.flush()
      }
      assert.deepEqual(did, then)
    }
  },
}

suite('vectors: streams', () => {
  for (const { name, role, steps } of vectors('streams')) test(name, () => roles[role](steps))
})

test('halves of a character are joined, and a byte order mark is text like any other', () => {
  const writer = new Writer(PLACE, Infinity, 0)
  writer.add('\ufeff\ud83d')
  assert.equal(writer.take(0).text, '\ufeff')
  writer.add('\udc4d\udc4d')
  assert.deepEqual(writer.take(30), { op: 'append', ...PLACE, offset: 3, text: '👍\ufffd' })
})

test('a text is cut where its frame is full', () => {
  const writer = new Writer(PLACE, 1_024, 0)
  writer.add('\n'.repeat(253))
  writer.add('👍👍')
  assert.deepEqual([writer.text, writer.isTooLong], [`${'\n'.repeat(253)}👍`, true])
})
