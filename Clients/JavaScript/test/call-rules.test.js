import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { CallMachine } from '../client/calls/call-machine.js'
import { Signals } from '../client/calls/signals.js'
import { withMessage } from '../client/state/conversation-copies.js'
import { seeded } from './support/seeded.js'

/** Bob's machine with a clock. Each method returns the actions in short: the op of a frame, or what else is to do. */
class Bob {
  machine = new CallMachine()
  now = 0

  get state() { return this.machine.call.ending ?? this.machine.call.phase }

  feed(type, more = {}) {
    return this.machine.receive({ type, ...more }, this.now)
      .map(({ frame, ...action }) => frame ? `${frame.op} ${frame.id}${frame.busy ? ' busy' : ''}` : action.do)
  }

  hear(id, state, more = {}) {
    const frame = { id, state, conversation_id: 'c', caller_id: 'ann', callee_id: 'bob', started_at: 1, ...more }
    return this.feed('told', { frame, me: 'bob' })
  }

  wait(milliseconds) {
    const [actions, end] = [[], this.now + milliseconds]
    while (this.machine.wakeAt <= end) {
      this.now = this.machine.wakeAt
      actions.push(...this.feed('wake'))
    }
    this.now = end
    return actions
  }

  start() { return this.feed('start', { id: 'mine', peerId: 'ann', video: false }) }

  static answered() {
    const bob = new Bob()
    bob.hear('a', 'ringing')
    bob.feed('answer', { id: 'answer' })
    bob.hear('a', 'active', { answer_id: 'answer' })
    return bob
  }

  static talking() {
    const bob = Bob.answered()
    bob.feed('connected')
    return bob
  }
}

const OUTGOING = { caller_id: 'bob', callee_id: 'ann' }
const count = (actions, wanted) => actions.filter(action => action === wanted).length

suite('the rules of a call', () => {
  test('a device that only rings sends nothing, and stops by itself', () => {
    const bob = new Bob()
    bob.hear('a', 'ringing')
    assert.deepEqual(bob.wait(49_999), [])
    assert.deepEqual([bob.wait(1), bob.state, bob.machine.wakeAt], [['release'], 'missed', Infinity])
  })

  test('a call that the other side ends has failed if it was connecting for long', () => {
    const endings = [[Bob.answered(), 9_999], [Bob.answered(), 10_000], [Bob.talking(), 10_000]].map(([bob, time]) => {
      bob.wait(time)
      bob.hear('a', 'ended', { outcome: 'answered' })
      return bob.state
    })
    assert.deepEqual(endings, ['hung_up', 'failed', 'hung_up'])
  })

  test('a call by username learns the id of who is called', () => {
    const bob = new Bob()
    bob.feed('start', { id: 'mine', peerId: 'the username', video: false })
    bob.hear('mine', 'ringing', OUTGOING)
    assert.equal(bob.machine.call.peerId, 'ann')
  })

  test('the calls of one\'s other devices neither ring nor are ended', () => {
    const bob = new Bob()
    assert.deepEqual([...bob.hear('a', 'ringing', OUTGOING), ...bob.hear('b', 'active', { answer_id: 'x' })], [])
    assert.equal(bob.machine.call, null)
  })

  test('a side in a call shows that it is alive every 5 s, and asks for the state after reconnecting', () => {
    const bob = Bob.talking()
    assert.deepEqual(bob.wait(60_000), Array(12).fill('call.alive a'))
    assert.deepEqual(bob.feed('welcomed'), ['call.alive a'])
    assert.deepEqual([bob.hear('a', 'active', { answer_id: 'answer' }), bob.state], [[], 'connected'])
  })

  test('an interruption restarts ICE, and ends the call after 20 s unless the media come back', () => {
    const [lucky, unlucky] = [Bob.talking(), Bob.talking()]
    for (const bob of [lucky, unlucky]) {
      assert.deepEqual(bob.feed('interrupted'), ['restart'])
      assert.deepEqual([count(bob.wait(19_999), 'restart'), bob.feed('interrupted')], [2, []])
    }
    lucky.feed('connected')
    assert.deepEqual([count(lucky.wait(60_000), 'restart'), lucky.state], [0, 'connected'])
    assert.deepEqual([unlucky.wait(1), unlucky.state], [['call.end a', 'release'], 'lost'])
  })

  test('a change of network restarts ICE once, and media that never begin end the call', () => {
    const [talking, waiting] = [Bob.talking(), Bob.answered()]
    assert.equal(count([...talking.feed('networkChanged'), ...talking.wait(60_000)], 'restart'), 1)
    assert.deepEqual([waiting.wait(30_000).slice(-2), waiting.state], [['call.end a', 'release'], 'failed'])
  })

  test('a hang-up is repeated until a node confirms it, but not for ever', () => {
    const [heard, unheard] = [Bob.talking(), Bob.talking()]
    for (const bob of [heard, unheard]) assert.deepEqual(bob.feed('peerLeft'), ['call.end a', 'release'])
    assert.deepEqual([...heard.wait(2_000), ...heard.feed('welcomed')], ['call.end a', 'call.end a'])
    heard.hear('a', 'ended')
    assert.deepEqual(heard.wait(60_000), [])
    assert.deepEqual([unheard.wait(60_000).length, unheard.machine.wakeAt], [14, Infinity])
  })

  test('a call that was declined without a connection does not ring again', () => {
    const bob = new Bob()
    bob.hear('a', 'ringing')
    assert.deepEqual(bob.feed('hangUp'), ['call.decline a', 'release'])
    bob.hear('a', 'ringing')
    assert.equal(bob.state, 'declined')
  })

  test('a hang-up that was lost goes before the start of the next call', () => {
    const bob = Bob.talking()
    bob.feed('hangUp')
    bob.start()
    assert.deepEqual(bob.feed('welcomed'), ['call.end a', 'call.start mine'])
  })

  test('blocking the other hangs up, and silences a ring without declining it', () => {
    const [talking, ringing] = [Bob.talking(), new Bob()]
    ringing.hear('a', 'ringing')
    assert.deepEqual(talking.feed('blocked', { userIds: ['cem'] }), [])
    assert.deepEqual(talking.feed('blocked', { userIds: ['ann'] }), ['call.end a', 'release'])
    assert.deepEqual([ringing.feed('blocked', { userIds: ['ann'] }), ringing.state], [['release'], 'missed'])
  })

  test('a start that is cancelled before its answer ends whichever call it has made', () => {
    for (const [id, state, more] of [['mine', 'ringing', OUTGOING], ['a', 'active', { answer_id: 'mine' }]]) {
      const bob = new Bob()
      bob.start()
      assert.deepEqual(bob.feed('hangUp'), ['release'])
      assert.deepEqual([bob.hear(id, state, more), bob.state], [[`call.end ${id}`], 'hung_up'])
    }
  })

  test('a start that crosses the other\'s call joins it, with or without having seen it ring', () => {
    for (const states of [['ringing', 'active'], ['active']]) {
      const bob = new Bob()
      bob.start()
      const actions = states.flatMap(state => bob.hear('a', state, { answer_id: state === 'active' ? 'mine' : null }))
      assert.deepEqual([actions, bob.state, bob.machine.call.outgoing], [['call.answer a', 'connect'], 'connecting', false])
    }
  })

  test('a second ring is busy during a call, and of two rings the later one stays', () => {
    const fromCem = { caller_id: 'cem', started_at: 2 }
    assert.deepEqual(Bob.talking().hear('b', 'ringing', fromCem), ['call.decline b busy'])
    for (const rings of [[['a', {}], ['b', fromCem]], [['b', fromCem], ['a', {}]]]) {
      const bob = new Bob()
      assert.deepEqual(rings.flatMap(([id, more]) => bob.hear(id, 'ringing', more)), ['call.decline a busy'])
      assert.deepEqual([bob.machine.call.id, bob.state], ['b', 'ringing'])
    }
  })

  test('an answer outlasts an election, and a start that no node answers is given up', () => {
    const [answering, starting] = [new Bob(), new Bob()]
    answering.hear('a', 'ringing')
    answering.feed('answer', { id: 'answer' })
    answering.feed('refused', { error: { id: 'a', code: 'unavailable', retryable: true } })
    assert.deepEqual(answering.wait(2_000), ['call.answer a'])
    starting.start()
    assert.deepEqual([starting.wait(15_000), starting.state], [['release'], 'lost'])
  })
})

test('the message of a call is counted only by nodes, and moves no read mark', () => {
  const after = (me, outcome) => {
    const message = { seq: 2, sender_id: 'ann', sent_at: 1, call: { outcome } }
    const { unread, read_seq } = withMessage({ last_seq: 1, read_seq: 0, unread: 1 }, message, me)
    assert.equal(read_seq, 0)
    return unread
  }
  const outcomes = ['answered', 'declined', 'missed', 'busy']
  assert.deepEqual(['ann', 'bob'].map(me => outcomes.map(each => after(me, each))), [[1, 1, 1, 1], [1, 1, 1, 1]])
})

suite('signals', () => {
  test('arrive once and in order although packets are lost, and none is too large for a node', () => {
    const random = seeded(1)
    const sides = [0, 1].map(() => ({ signals: new Signals(), sent: [], got: [] }))
    const send = (from, packet) => {
      assert.ok(JSON.stringify(packet).length <= 32_768)
      if (!packet || random() < 0.5) return
      const { signals, reply } = sides[1 - from].signals.receive(packet)
      sides[1 - from].got.push(...signals)
      send(1 - from, reply)
    }
    for (let step = 0; step < 400 || sides.some(({ signals }) => signals.isWaiting); step++) {
      const from = step % 2
      const { signals, sent } = sides[from]
      if (step >= 400 || random() < 0.2) send(from, signals.repeat())
      else send(from, signals.add(sent[sent.length] = { step, sdp: 'x'.repeat(random() * 12_000) }))
    }
    assert.deepEqual([sides[0].got, sides[1].got], [sides[1].sent, sides[0].sent])
  })

  test('of another form are ignored', () => {
    for (const data of [null, 'text', { first: 0, received: 0 }, { first: '0', received: 0, signals: [{}] }]) {
      assert.deepEqual(new Signals().receive(data), { signals: [], reply: null })
    }
  })
})
