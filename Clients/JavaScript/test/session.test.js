import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Nodes } from '../client/http/nodes.js'
import { Session } from '../client/session/session.js'
import { timing } from '../client/session/timing.js'
import { FEATURES } from './support/fake-cluster.js'
import { seeded } from './support/seeded.js'
import { vectors } from './support/vectors.js'

const WELCOME = { op: 'welcome', heartbeat: 30, window: 256, features: FEATURES }

/** A session with its clock: does what happens, and tells what came of it in the words of the vectors. */
class Harness {
  now = 1_000

  constructor(seed = 1, nodes = ['http://a', 'http://b', 'http://c']) {
    const random = seeded(seed)
    this.session = new Session(new Nodes(nodes, random), timing, random)
  }

  /** @param {any} step */
  happens({ start, receive, closed, token, perform, stored, wait, spare }) {
    if (spare) return this.feed({ type: spare === 'failed' ? 'spareFailed' : 'spareWelcomed', frame: WELCOME })
    if (start) return this.feed({ type: 'start' })
    if (receive?.op === 'welcome') return this.feed({ type: 'received', frame: { features: FEATURES, ...receive } })
    if (receive) return this.feed({ type: 'received', frame: receive })
    if (closed !== undefined) return this.feed({ type: 'closed', code: closed ?? undefined })
    if (token !== undefined) return this.feed(this.isRenewing ? { type: 'renewed', token: token === 'first' ? null : token } : { type: token ? 'authorized' : 'signedOut' })
    if (perform) return this.feed({ type: 'perform', operation: perform })
    if (stored) return this.feed({ type: 'stored', conversation: stored.conversation_id, seq: stored.seq })
    return this.wait(wait)
  }

  feed(event) {
    const did = []
    for (const action of this.session.receive(event, this.now)) {
      if (action.do === 'authorize' && !action.fresh) did.push(...this.feed({ type: 'authorized' }))
      else did.push(...this.words(action))
    }
    return did
  }

  words(action) {
    switch (action.do) {
      case 'authorize': this.isRenewing = false; return [{ authorize: true }]
      case 'renew': this.isRenewing = true; return [{ authorize: true }]
      case 'dial': this.node = action.node; return [{ dial: true }]
      case 'hangUp': case 'dialSpare': case 'dropSpare': case 'useSpare': return [{ [action.do]: true }]
      case 'write': return [{ write: action.frame }]
      case 'update': return [{ update: action.frame }]
      case 'deliver': return action.frame.op === 'welcome' ? [] : [{ deliver: action.frame }]
      case 'status':
        if (action.status === 'offline') return [{ retry: action.retryAt - this.now }]
        return ['replaced', 'signedOut'].includes(action.status) ? [{ end: action.status }] : []
    }
  }

  wait(milliseconds) {
    const until = this.now + milliseconds
    const did = []
    while (this.session.wakeAt <= until) {
      this.now = Math.max(this.now, this.session.wakeAt)
      did.push(...this.feed({ type: 'wake' }))
    }
    this.now = until
    return did
  }

  online() {
    this.feed({ type: 'start' })
    return this.feed({ type: 'received', frame: WELCOME })
  }
}

/** Delays are given by their bounds, frames by some of their fields. */
function assertDone(did, expected = [], step) {
  const seen = did.map((action, index) => {
    const [[word, fields]] = Object.entries(expected[index] ?? { nothing: 0 })
    if (word === 'retry' && action.retry >= fields[0] && action.retry <= fields[1]) return { retry: fields }
    if (['write', 'deliver', 'update'].includes(word) && action[word]) {
      return { [word]: Object.fromEntries(Object.keys(fields).map(key => [key, action[word][key]])) }
    }
    return action
  })
  assert.deepEqual(seen, expected, `after ${JSON.stringify(step)}`)
}

for (const file of ['connecting', 'sending', 'receiving', 'leaving']) {
  suite(`vectors: ${file}`, () => {
    for (const { name, online, steps } of vectors(file)) {
      test(name, () => {
        for (let seed = 1; seed <= 20; seed++) {
          const harness = new Harness(seed)
          if (online) harness.online()
          for (const { then, ...step } of steps) assertDone(harness.happens(step), then, step)
        }
      })
    }
  })
}

test('the connected node is tried last under its other URL', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const harness = new Harness(seed, ['http://alias'])
    harness.happens({ start: true })
    harness.happens({ receive: { ...WELCOME, nodes: ['http://a', 'http://b', 'http://c'], node_url: 'http://a' } })
    assert.deepEqual([0, 3].map(places => harness.session.nodes.after(places)), ['http://alias', 'http://a'])
  }
})

test('the first dial goes to the node that has answered a request, and a later one to the next node', () => {
  const { session } = new Harness()
  const [, answered, next] = session.nodes.all
  const dialled = now => session.receive({ type: 'authorized' }, now).find(action => action.do === 'dial').node
  session.receive({ type: 'start' }, 0)
  session.nodes.prefer(answered)
  assert.equal(dialled(0), answered)
  session.receive({ type: 'closed' }, 0)
  session.nodes.prefer(answered)
  session.receive({ type: 'wake' }, 1_000)
  assert.equal(dialled(1_000), next)
})

test('2.13 a node before version 1.5 is left, also as a spare, and none is dialled again', () => {
  for (const type of ['received', 'spareWelcomed']) {
    const harness = new Harness()
    harness.feed({ type: 'start' })
    if (type === 'spareWelcomed') assert.deepEqual(harness.wait(3_000), [{ dialSpare: true }])
    assert.deepEqual(harness.feed({ type, frame: { op: 'welcome' } }).at(-1), { hangUp: true })
    assert.deepEqual([harness.feed({ type: 'hurry' }), harness.session.wakeAt], [[], Infinity])
  }
})
