import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { nextCode } from './support/teams.js'

suite('linking a device', { skip }, () => {
  let cluster
  const clients = []
  const kept = client => clients[clients.push(client) - 1]
  const newDevice = (options, world) => kept(new Roost({ nodes: cluster.urls, ...options }, world))

  async function newUser(name, options) {
    const client = kept(await signUp(cluster.urls, name, options))
    await client.connect()
    return client
  }

  async function link(from, device, name = 'Phone') {
    const offer = await from.createLinkCode()
    const claim = await device.claimLinkCode(offer.code, name)
    await offer.approve()
    await claim.finish()
    await device.connect()
    return device
  }

  /** A world that notes the requests about links, and lets `fail` decide which of them get no response. */
  function watchedWorld(fail) {
    const world = { ...environment(), requests: [], pause: async () => {} }
    world.fetch = async (url, init) => {
      const { origin, pathname } = new URL(url)
      if (!pathname.includes('/link')) return fetch(url, init)
      world.requests.push({ origin, method: init.method })
      if (fail(pathname, origin)) throw new TypeError('the connection was lost')
      return fetch(url, init)
    }
    return world
  }

  before(async () => {
    const limits = { calls_per_second_user: 0 }
    cluster = await Cluster.start(23_740, { nodes: 2, config: { partitions: 2, limits } })
  })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await cluster?.stop()
  })

  test('both devices show the same digits, and the new one is signed in after the approval', async () => {
    const laptop = await newUser('ann', { device: 'laptop' })
    const phone = newDevice({ device: 'phone' })
    const offer = await laptop.createLinkCode()
    assert.equal(offer.link, `${cluster.urls[0]}/#link=${offer.code}`)
    assert.ok(Math.abs(offer.expiresAt - laptop.now() - 120_000) < 60_000)
    const claimed = offer.waitForClaim()
    const claim = await phone.claimLinkCode(offer.code.toLowerCase().replace('-', ' '), 'هاتف <b>')
    assert.deepEqual(await claimed, { deviceName: 'هاتف <b>', digits: claim.digits })
    assert.deepEqual([claim.username, await claim.replaces()], [laptop.me.username, null])
    const [me] = await Promise.all([claim.finish(), offer.approve()])
    assert.deepEqual([me.id, me.username], [laptop.me.id, laptop.me.username])
    await phone.connect()
    const devices = (await phone.devices()).map(({ id, name, cameBy, linkedBy }) => [id, name, cameBy, linkedBy])
    assert.deepEqual(devices.sort(), [['laptop', null, 'signIn', null], ['phone', 'هاتف <b>', 'link', 'laptop']])
    await assert.rejects(newDevice().claimLinkCode(offer.code, 'Second'), { code: 'unknown_link' })
  })

  test('a refusal ends the waits of both devices, and so do a signal and `close`', async () => {
    const laptop = await newUser('bob')
    const phone = newDevice()
    const offer = await laptop.createLinkCode()
    const controller = new AbortController()
    const waiting = offer.waitForClaim({ signal: controller.signal })
    controller.abort()
    await assert.rejects(waiting, { name: 'AbortError' })
    const claim = await phone.claimLinkCode(offer.code, 'Phone')
    await Promise.all([assert.rejects(claim.finish(), { code: 'closed' }), phone.close()])
    await Promise.all([assert.rejects(claim.finish(), { code: 'unknown_link' }), offer.cancel()])
    await assert.rejects(offer.waitForClaim(), { code: 'unknown_link' })
    await assert.rejects(offer.approve(), { code: 'unknown_link' })
    await offer.cancel()
    assert.equal(phone.me, null)
  })

  test('a second factor is needed for the approval, and not at the new device', async () => {
    const laptop = await newUser('cem')
    const { secret } = await laptop.totp.begin('correct horse battery')
    const [code] = await laptop.totp.confirm(nextCode(secret))
    const offer = await laptop.createLinkCode()
    const claim = await newDevice().claimLinkCode(offer.code, 'Phone')
    await assert.rejects(offer.approve(), { code: 'code_required' })
    await assert.rejects(offer.approve({ code: 'wrong' }), { code: 'wrong_code' })
    await offer.approve({ code })
    assert.equal((await claim.finish()).id, laptop.me.id)
  })

  test('another account is replaced only on request, and only by a link that is approved', async () => {
    const laptop = await newUser('dan')
    const store = memoryStore()
    const shared = await newUser('eve', { store, nodes: [cluster.urls[0]] })
    const { username } = shared.me
    await shared.createGroup({ name: 'Private', people: [] })
    const [[, token]] = await store.read('account', 'token', 'token')
    const useToken = () => fetch(`${cluster.urls[0]}/api/devices`, { headers: { authorization: `Bearer ${token}` } })

    const refused = await laptop.createLinkCode()
    const first = await shared.claimLinkCode(refused.code, 'Shared')
    await refused.cancel()
    await assert.rejects(first.finish({ replace: true }), { code: 'unknown_link' })
    const offer = await laptop.createLinkCode()
    const claim = await shared.claimLinkCode(offer.code, 'Shared')
    await offer.approve()
    assert.equal(await claim.replaces(), username)
    await assert.rejects(claim.finish(), { code: 'signed_in' })
    assert.deepEqual([shared.me.username, (await useToken()).status], [username, 200])

    await claim.finish({ replace: true })
    await shared.connect()
    assert.deepEqual([shared.me.id, shared.conversations().items], [laptop.me.id, []])
    assert.equal((await useToken()).status, 401)
  })

  test('somebody who signs in while the link waits is not replaced', async () => {
    const laptop = await newUser('fay')
    const other = await newUser('gus')
    const phone = newDevice()
    const claim = await phone.claimLinkCode((await laptop.createLinkCode()).code, 'Phone')
    await Promise.all([
      assert.rejects(claim.finish(), { code: 'signed_in' }), phone.login(other.me.username, 'correct horse battery'),
    ])
  })

  test('a device is removed alone, or with all that came through it', async () => {
    const laptop = await newUser('hal', { device: 'laptop' })
    const ids = async () => (await laptop.devices()).map(({ id }) => id).sort()
    const phone = await link(laptop, newDevice({ device: 'phone' }))
    const tablet = await link(phone, newDevice({ device: 'tablet' }))
    const watch = await link(tablet, newDevice({ device: 'watch' }))
    await link(await link(laptop, newDevice({ device: 'old' })), newDevice({ device: 'new' }))
    await laptop.removeDevice('old')
    assert.deepEqual(await ids(), ['laptop', 'new', 'phone', 'tablet', 'watch'])
    await laptop.removeDevice('phone', { linked: true })
    assert.deepEqual(await ids(), ['laptop', 'new'])
    await until(watch, ({ status }) => status === 'signedOut')
  })

  test('what works once is not repeated, and the next attempt goes to another node', async () => {
    let failures = 0
    const world = watchedWorld(() => failures-- > 0)
    async function failOnceThen(request) {
      failures = 1
      world.requests.length = 0
      await assert.rejects(request(), { code: 'unreachable' })
      assert.equal(world.requests.length, 1)
      const result = await request()
      assert.notEqual(world.requests[1].origin, world.requests[0].origin)
      return result
    }
    const laptop = await newUser('ida', { world })
    await until(laptop, ({ status }) => status === 'online')
    const phone = newDevice({}, world)
    const offer = await failOnceThen(() => laptop.createLinkCode())
    const claim = await failOnceThen(() => phone.claimLinkCode(offer.code, 'Phone'))
    await failOnceThen(() => offer.approve())
    failures = 3
    assert.equal((await claim.finish()).id, laptop.me.id)
  })

  test('the wait for the approval ends when no node has answered for as long as a code lasts', async () => {
    const world = watchedWorld(path => path.endsWith('/token'))
    let skipped = 0
    world.now = () => performance.now() + skipped
    world.pause = async delay => { skipped += delay }
    const claim = await newDevice({}, world).claimLinkCode((await (await newUser('jo')).createLinkCode()).code, 'Phone')
    await assert.rejects(claim.finish(), { code: 'unreachable' })
    assert.ok(skipped > 60_000 && skipped <= 120_000, `${skipped} ms`)
  })
})
