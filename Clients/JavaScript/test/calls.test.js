import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Roost, RoostError } from '../client.js'
import { until } from './support/clients.js'
import { CallingCluster, installWebRTC } from './support/fake-calls.js'

/** Ann, and two devices of Bob's. Time is not sped up, so that no deadline passes on a busy machine. */
async function people(context) {
  const cluster = new CallingCluster({ speed: 1 })
  const browser = installWebRTC()
  const users = [cluster.user('ann'), cluster.user('bob')]
  const [ann, bob, bobsOther] = [users[0].options, users[1].options, { ...users[1].options, device: 'two' }]
    .map(options => new Roost(options, cluster.world()))
  for (const client of [ann, bob, bobsOther]) {
    context.after(() => client.close())
    await client.connect()
    await until(client, () => client.status === 'online')
  }
  return { cluster, browser, ann, bob, bobsOther }
}

const reach = (state, ...clients) => Promise.all(clients.map(each => until(each, () => each.call?.state === state)))

async function talk(ann, bob) {
  await ann.startCall(bob.me.id, { video: true })
  await reach('ringing', bob)
  await bob.call.answer()
  await reach('connected', ann, bob)
}

suite('a call', () => {
  test('is taken by one of two devices that answer at once, and gives all devices back at its end', async context => {
    const { browser, ann, bob, bobsOther } = await people(context)
    await ann.startCall(bob.me.id, { video: true })
    await reach('ringing', bob, bobsOther)
    await until(bob, () => bob.call.peer.name === 'ann')
    assert.deepEqual(browser.connections, [], 'no address is told before the answer')
    await Promise.all([bob.call.answer(), bobsOther.call.answer()])
    await reach('connected', ann, bob)
    assert.equal(bobsOther.call.ending, 'elsewhere')
    assert.deepEqual(browser.connections.map(each => each.configuration.iceTransportPolicy), ['relay', 'relay'])
    await assert.rejects(ann.startCall(bob.me.id), { code: 'in_call' })
    bob.call.hangUp()
    await reach('ended', ann, bob)
    assert.deepEqual(browser.tracks.map(track => track.isStopped), Array(6).fill(true))
    assert.deepEqual(browser.connections.map(each => each.signalingState), ['closed', 'closed'])
  })

  test('is one when both call at once', async context => {
    const { ann, bob } = await people(context)
    await Promise.all([ann.startCall(bob.me.id), bob.startCall(ann.me.id)])
    await reach('connected', ann, bob)
    assert.equal(ann.call.id, bob.call.id)
    assert.notEqual(ann.call.outgoing, bob.call.outgoing)
  })

  for (const op of ['call.start', 'call.answer', 'call.signal', 'call.end']) {
    test(`goes on if the connection breaks at its ${op}`, async context => {
      const { cluster, ann, bob } = await people(context)
      let cuts = 0
      cluster.cut = (way, frame) => way === 'in' && frame.op === op && !cuts++
      await talk(ann, bob)
      ann.call.hangUp()
      await reach('ended', bob)
      assert.ok(cuts > 1)
    })
  }

  test('agrees on one restart of ICE when both sides ask for it', async context => {
    const { browser, ann, bob } = await people(context)
    await talk(ann, bob)
    for (const connection of browser.connections) connection.become('disconnected')
    assert.deepEqual([ann.call.state, bob.call.state], ['reconnecting', 'reconnecting'])
    await reach('connected', ann, bob)
    assert.deepEqual(browser.connections.map(each => each.negotiations), [2, 2])
  })

  test('restarts ICE for a callee alone, and gets over offers that cross', async context => {
    const { browser: { connections }, ann, bob } = await people(context)
    await talk(ann, bob)
    connections[1].become('disconnected')
    await until(bob, () => connections.every(each => each.negotiations === 2))
    for (const connection of connections) connection.restartIce()
    await until(bob, () => connections.every(each => each.negotiations === 3))
    await reach('connected', ann, bob)
  })

  test('leaves a node that has fallen silent, long before the other nodes give the call up', async context => {
    const { cluster, ann, bob } = await people(context)
    await talk(ann, bob)
    const silent = Object.assign(cluster.sessionOf(ann), { hear() {} })
    cluster.skip(5_000)
    cluster.skip(5_000)
    assert.notEqual(cluster.sessionOf(ann), silent)
    await until(ann, () => ann.status === 'online')
    assert.equal(ann.call.state, 'connected')
  })

  test('that outlasts its credentials for the relay restarts ICE with new ones on both sides', async context => {
    const { cluster, browser: { connections }, ann, bob } = await people(context)
    await talk(ann, bob)
    const expiries = () => connections.map(({ configuration }) => Number(configuration.iceServers[0].username))
    const before = expiries()
    cluster.skip(3_600_000)
    // The cluster answers requests in their order, so the credentials have arrived before these answers.
    await Promise.all([ann, bob].map(client => client.blocked()))
    connections[1].become('disconnected')
    await until(bob, () => connections.every(each => each.negotiations === 2))
    assert.deepEqual(expiries().map((expiry, side) => expiry >= before[side] + 3_600), [true, true])
  })

  test('does without a camera, and goes on ringing without a microphone', async context => {
    const { browser, ann, bob } = await people(context)
    browser.missing = ['video']
    await ann.startCall(bob.me.id, { video: true })
    assert.deepEqual([ann.call.state, ann.call.video, ann.call.camera], ['calling', true, false])
    await reach('ringing', bob)
    browser.missing = ['audio']
    await assert.rejects(bob.call.answer(), { name: 'NotFoundError' })
    assert.equal(bob.call.state, 'ringing')
    bob.call.hangUp()
    await reach('ended', ann)
    assert.equal(ann.call.ending, 'declined')
  })

  test('stays muted when its microphone is replaced, and keeps no camera that was turned off', async context => {
    const { browser, ann, bob } = await people(context)
    await ann.startCall(bob.me.id)
    ann.call.setMuted(true)
    browser.tracks[0].dispatchEvent(new Event('ended'))
    await Promise.all([ann.call.setCamera(true), ann.call.setCamera(false)])
    const [, microphone, camera] = browser.tracks
    assert.deepEqual([microphone.enabled, microphone.isStopped, camera.isStopped], [false, false, true])
    assert.deepEqual([ann.call.muted, ann.call.camera], [true, false])
  })

  test('is muted when its last microphone is unplugged, and unmuting finds one that is plugged in', async context => {
    const { browser, ann, bob } = await people(context)
    await ann.startCall(bob.me.id)
    browser.missing = ['audio']
    browser.tracks[0].dispatchEvent(new Event('ended'))
    await new Promise(setImmediate)
    assert.equal(ann.call.muted, true)
    await assert.rejects(ann.call.setMuted(false), { name: 'NotFoundError' })
    assert.equal(ann.call.muted, true)
    browser.missing = []
    await ann.call.setMuted(false)
    assert.deepEqual([ann.call.muted, browser.tracks[1].enabled, browser.tracks[1].isStopped], [false, true, false])
  })

  test('ends when the other is blocked', async context => {
    const { cluster, ann, bob } = await people(context)
    await talk(ann, bob)
    cluster.blocked = [cluster.users.get(bob.me.id)]
    await ann.blocked()
    assert.equal(ann.call.ending, 'hung_up')
  })

  test('stops ringing when the caller signs out', async context => {
    const { cluster, ann, bob } = await people(context)
    await ann.startCall(bob.me.id)
    await reach('ringing', bob)
    await until(ann, () => ann.call.conversationId)
    const sent = []
    cluster.cut = (way, { op }) => void (way === 'in' && sent.push(op))
    await ann.logout()
    assert.ok(sent.includes('call.end'))
  })

  test('gives the microphone and the camera back when a node signs its user out', async context => {
    const { cluster, browser, ann, bob } = await people(context)
    await talk(ann, bob)
    cluster.sessionOf(ann).closed(4403)
    await until(ann, () => ann.status === 'signedOut')
    assert.deepEqual([ann.call, browser.tracks[0].isStopped, browser.tracks[1].isStopped], [null, true, true])
  })

  test('that a node refuses says why', async context => {
    const { cluster, browser, ann, bob } = await people(context)
    cluster.refuse = () => ({ code: 'rate_limited', detail: 'too many calls', retryable: true, retry_after_ms: 6_000 })
    await ann.startCall(bob.me.id)
    await reach('ended', ann)
    const { ending, error } = ann.call
    assert.ok(error instanceof RoostError && browser.tracks[0].isStopped)
    assert.deepEqual([ending, error.code, error.retryAfter], ['refused', 'rate_limited', 6_000])
  })

  test('ends with its client, but a ring does not', async context => {
    const { cluster, browser, ann, bob, bobsOther } = await people(context)
    await ann.startCall(bob.me.id)
    await reach('ringing', bob, bobsOther)
    await bobsOther.close()
    await bob.call.answer()
    await reach('connected', ann, bob)
    const sent = []
    cluster.cut = (way, { op }) => void (way === 'in' && sent.push(op))
    await bob.close()
    assert.ok(sent.includes('call.end') && browser.tracks[1].isStopped)
    assert.deepEqual([bob.call, bobsOther.call], [null, null])
  })
})
