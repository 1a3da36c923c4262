import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Device } from './support/devices.js'
import { nextCode, setUpTeam } from './support/teams.js'

const PASSWORD = 'correct horse battery'

suite('a team', { skip }, () => {
  let cluster, ann, bob, cem, team
  const clients = []
  const client = () => clients[clients.push(new Roost({ nodes: cluster.urls })) - 1]
  const listed = ({ roost }, id) => roost.conversations().items.some(each => each.id === id)

  before(async () => {
    const limits = { calls_per_second_user: 0 }
    cluster = await Cluster.start(23_660, { nodes: 1, config: { partitions: 2, limits } })
    ;[ann, bob, cem] = await Promise.all(['ann', 'bob', 'cem']
      .map(name => Device.of(cluster.urls, name, { events: true })))
    await setUpTeam(cluster, { name: 'Acme', username: ann.roost.me.username })
    team = ann.roost.team
  })
  after(async () => {
    await Promise.all([...clients, ...[ann, bob, cem].map(device => device?.roost)].map(each => each?.close()))
    await cluster?.stop()
  })

  test('is run by its admin, who learns of the role while connected', async () => {
    await until(ann.roost, ({ me }) => me.role === 'admin')
    await assert.rejects(bob.roost.team.settings(), { code: 'forbidden' })
    assert.deepEqual(await team.update({ membersInvite: true }), {
      name: 'Acme', logo: null, registration: 'closed', registrationLocked: false, membersInvite: true,
      defaultGroups: [], lapsedDefaultGroups: [], requireTotp: false, signOnNeedsInvite: false, membersErase: false,
    })
    assert.deepEqual((await team.people()).items.filter(({ role }) => role === 'admin').map(({ id }) => id), [ann.id])
    await assert.rejects(team.updatePerson(ann.id, { role: 'user' }), { code: 'last_admin' })
  })

  test('has guests, whose mark is stored and can be taken away', async () => {
    const chat = await ann.roost.createGroup({ name: 'Customer', people: [bob.id] })
    const { id, code } = await team.invites.create({ conversationIds: [chat.id], guest: true })
    const gil = client()
    const { group, groups, guest } = await gil.describeInvite(code)
    assert.deepEqual([group, groups[0].name, guest], [null, 'Customer', true])
    await gil.register('gil', PASSWORD, { invite: code })
    await gil.connect()
    await until(gil, ({ me }) => me.guest)
    await bob.keeps('"guest":true')
    assert.deepEqual((await chat.guests()).map(({ username }) => username), ['gil'])
    await team.invites.revoke(id)
    assert.deepEqual(await team.invites.list(), [])
    assert.equal((await team.updatePerson('gil', { guest: false })).guest, false)
    await until(gil, ({ me }) => !me.guest)
  })

  test('a deleted group leaves the list and the store, also of a device that was away', async () => {
    const chat = await ann.roost.createGroup({ name: 'Doomed', people: [bob.id, cem.id] })
    await chat.send('a secret')
    await Promise.all([bob, cem].map(device => device.keepsMessage('a secret')))
    const open = await bob.roost.open(chat.id)
    await cem.keeps('Doomed')
    await cem.restart({ isOffline: true })
    ;(await cem.roost.open(chat.id)).send('too late').catch(() => {})
    await cem.keeps('too late')
    await assert.rejects(open.deleteGroup(), { code: 'not_allowed' })
    await chat.deleteGroup()
    assert.ok(!listed(ann, chat.id))
    await until(open, ({ conversation, timeline }) => conversation.deleted && !conversation.canSend && !timeline.length)
    await cem.restart({ isOffline: false })
    for (const device of [ann, bob, cem]) {
      await device.forgets(chat.id)
      assert.ok(!listed(device, chat.id))
      await assert.rejects(device.roost.open(chat.id), { code: 'unknown_conversation' })
    }
  })

  test('a reset link is told to its person, and works once', async () => {
    const { username } = cem.roost.me
    const { code } = await team.createResetLink(cem.id)
    await until(cem.roost, ({ me }) => me.resetLink?.creatorId === ann.id)
    assert.equal(await client().resetPassword(code, 'another password'), username)
    await assert.rejects(client().resetPassword(code, 'a third password'), { code: 'unknown_link' })
    await team.createResetLink(cem.id)
    const again = client()
    await again.login(username, 'another password')
    await again.connect()
    const { resetLinks, resetLink } = (await until(again, ({ me }) => me.resetLinks.length === 2)).me
    assert.deepEqual([resetLinks.map(({ used }) => used), resetLink], [[true, false], resetLinks[1]])
  })

  test('somebody is removed, and their private group gets an owner from another admin', async () => {
    const eve = client()
    await eve.register('eve', PASSWORD, { invite: (await team.invites.create()).code })
    await eve.connect()
    const chat = await eve.createGroup({ name: 'Plans', people: [ann.id] })
    await chat.hooks.create('CI')
    assert.deepEqual(await team.previewRemoval('eve'),
      { groups: 1, owned: 1, hooks: 1, invites: 0, signUpLinks: 1, scheduled: 0 })
    while (await team.removePerson('eve') === 'removing');
    const removed = (await team.people()).items.filter(({ removed }) => removed)
    assert.deepEqual(removed.map(({ username, disabled }) => [username, disabled]), [['eve', true]])
    assert.deepEqual(await team.ownerless(), [{ id: chat.id, name: 'Plans', type: 'group', memberCount: 1 }])
    assert.deepEqual(await team.possibleOwners(chat.id), [])
    await assert.rejects(team.nameOwner(chat.id, ann.id), { code: 'forbidden' })
    await team.updatePerson(bob.id, { role: 'admin' })
    assert.deepEqual((await bob.roost.team.possibleOwners(chat.id)).map(({ id }) => id), [ann.id])
    await bob.roost.team.nameOwner(chat.id, ann.id)
    assert.deepEqual(await team.ownerless(), [])
  })

  test('a second factor is enrolled, asked for, replaced and removed', async () => {
    const { totp, me: { username } } = bob.roost
    const first = await totp.confirm(nextCode((await totp.begin(PASSWORD)).secret))
    assert.equal((await bob.roost.updateProfile({ about: 'Safe' })).recoveryCodesLeft, 10)
    await assert.rejects(client().login(username, PASSWORD), { code: 'code_required' })
    await client().login(username, PASSWORD, { code: first[0] })
    await assert.rejects(totp.begin(PASSWORD, { code: first[0] }), { code: 'wrong_code' })
    const second = await totp.confirm(nextCode((await totp.begin(PASSWORD, { code: first[1] })).secret))
    await totp.remove(PASSWORD, second[0])
    assert.equal(bob.roost.me.totp, false)
  })

  test('a required factor is enrolled before the first session, and is needed to delete the account', async () => {
    const [dan, { code: invite }] = [client(), await team.invites.create()]
    await team.update({ requireTotp: true })
    await assert.rejects(dan.register('dan', PASSWORD, { invite }), { code: 'totp_required' })
    await assert.rejects(dan.connect(), { code: 'unauthorized' })
    const { uri, secret } = await dan.totp.begin(PASSWORD)
    assert.ok((await dan.qrCode(uri)).length > 20)
    const [code] = await dan.totp.confirm(nextCode(secret))
    assert.deepEqual([dan.me.username, dan.me.totp], ['dan', true])
    await assert.rejects(dan.deleteAccount(PASSWORD), { code: 'code_required' })
    await dan.deleteAccount(PASSWORD, { code })
    await assert.rejects(bob.roost.changePassword(PASSWORD, 'another password'), { code: 'totp_required' })
  })
})
