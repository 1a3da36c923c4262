import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { skipWithout } from './support/browser.js'
import { skip as noCoturn, startCoturn } from './support/coturn.js'
import { all, startPhones } from './support/phones.js'
import { skip } from './support/scene.js'

const SECRET = 'a secret that the nodes share with the relay'
const RELAY_PORT = 22_720

describe('a call through the relay', { skip: skip || noCoturn || skipWithout('firefox'), timeout: 600_000 }, () => {
  let scene, stopCoturn, ann, bob

  before(async () => {
    stopCoturn = await startCoturn(RELAY_PORT, SECRET)
    const turn = { urls: [`turn:127.0.0.1:${RELAY_PORT}?transport=udp`], secret: SECRET }
    scene = await startPhones(22_710, 1, { turn, relay_only: true })
    ;[ann, bob] = await Promise.all([scene.open('ann', 0, 'chromium'), scene.open('bob', 0, 'firefox')])
  })
  after(() => Promise.all([scene?.stop(), stopCoturn?.()]))

  test('carries sound and picture between Chromium and Firefox, and shows no address but its own', async () => {
    await bob.page.run(() => {
      const create = RTCPeerConnection.prototype.createDataChannel
      RTCPeerConnection.prototype.createDataChannel = function (...values) {
        globalThis.connection = this
        return globalThis.channel = create.apply(this, values)
      }
    })
    await ann.press('Video call')
    await bob.press('Answer')
    await all([ann, bob], phone => phone.receives('audio', 'video'))
    await all([ann, bob], phone => phone.seesVideo())
    const ports = (await ann.candidates()).map(({ port }) => port)
    assert.deepEqual(ports.map(port => port > RELAY_PORT && port < RELAY_PORT + 40), [true, true], `${ports}`)
  })

  test('goes on with a new connection when Firefox gives up its transport, as after a long outage', async () => {
    await bob.page.run(() => {
      Object.defineProperty(globalThis.connection.sctp.transport, 'state', { value: 'failed' })
      globalThis.failed = globalThis.connection
      globalThis.channel.dispatchEvent(new Event('close'))
    })
    await bob.page.until(() => globalThis.failed.signalingState === 'closed')
    await all([ann, bob], phone => phone.receives('audio', 'video'))
    await all([ann, bob], phone => phone.seesVideo())
  })

  test('goes on when the node is killed, and hanging up still works', async () => {
    await scene.killNodeOf(bob)
    await all([ann, bob], phone => phone.receives('audio', 'video'))
    await bob.press('Hang up')
    await ann.page.see('.call-line', 'Video call')
  })
})
