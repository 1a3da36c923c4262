import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../../../Clients/JavaScript/client/api/roost.js'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Scene, skip } from './support/scene.js'

const PASSWORD = 'correct horse battery'

suite('people join and leave a team', { skip: skip || noAxe }, () => {
  let scene, page, ann, bob, cem, general
  const clients = []
  const isIn = (client, { id }) => Boolean(client.conversations().get(id)?.role)
  const text = selector => page.run(selector => $(selector).innerText, selector)

  async function newcomer(username, options) {
    const client = new Roost({ nodes: scene.cluster.urls })
    clients.push(client)
    await client.register(username, PASSWORD, { invite: (await ann.team.invites.create(options)).code })
    await client.connect()
    return client
  }

  async function openTeam(part) {
    await scene.closeDialogs()
    await page.showList()
    await page.click('.team-bar button', 'Manage team')
    await page.click('summary', part)
  }

  async function choose({ me }, entry) {
    await page.click(`.team-people button:has([aria-label="Manage ${me.name}"])`)
    await page.click('.menu button', entry)
    await page.see('.ask .danger', entry)
  }

  async function agree(note = 'Saved') {
    await page.click('.ask .danger')
    await page.seeNote(note)
  }

  before(async () => {
    // A removal ends after twice this time.
    scene = await Scene.start(23_710, undefined, { timing: { proposal_timeout_ms: 60_000 } })
    ;({ page, ann, bob, cem } = scene)
    await setUpTeam(scene.cluster, { name: 'Acme', username: ann.me.username })
    await until(ann, ({ me }) => me.role === 'admin')
    general = await ann.createGroup({ name: 'General', people: [bob.me.id], visibility: 'open' })
    await ann.team.update({ defaultGroups: [general.id] })
  })
  after(async () => {
    await Promise.all(clients.map(client => client.close()))
    await scene?.stop()
  })

  test('a disabled guest is not named above the messages, and holds back no tick', async () => {
    const chat = await ann.createGroup({ name: 'Customer', people: [bob.me.id] })
    const gus = await newcomer('gus', { guest: true, conversationIds: [chat.id] })
    await scene.open('Customer')
    await page.see('.guest-note', 'gus')
    await scene.say(await bob.open(chat.id), 'Hello')
    bob.conversations().markRead(chat.id)
    await page.see('roost-message [data-state=delivered]')
    await openTeam('People')
    await choose(gus, 'Disable account')
    assert.match(await text('.ask'), /webhooks go on.*“Remove from the team”/)
    await agree()
    await scene.closeDialogs()
    await scene.open('Customer')
    await page.see('roost-message [data-state=read]')
    await page.until(() => $('.guest-note').hidden)
    await openTeam('People')
    await page.click('.team-people button:has([aria-label="Manage gus"])')
    await page.click('.menu button', 'Enable account')
    await page.seeNote('Saved')
    await scene.closeDialogs()
    await scene.open('Customer')
    await page.see('roost-message [data-state=delivered]')
    await page.see('.guest-note', 'gus')
  })

  test('making a guest a member by mistake can be undone', async () => {
    const { id } = await ann.createGroup({ name: 'Fair', people: [] })
    const gil = await newcomer('gil', { guest: true, conversationIds: [id] })
    await openTeam('People')
    await choose(gil, 'Make member')
    await page.see('.ask', 'will join the default groups')
    await agree()
    await until(gil.conversations(), () => isIn(gil, general))
    await choose(gil, 'Make guest')
    await page.click('.ask .option', 'take them out of the default groups')
    await agree()
    await until(gil.conversations(), () => !isIn(gil, general))
  })

  test('a removal says what it will do, and the group sees that a hook was revoked', async () => {
    const dan = await newcomer('dan', { maxUses: 5 })
    const chat = await dan.createGroup({ name: 'Builds', people: [bob.me.id, ann.me.id] })
    const { url } = await chat.hooks.create('CI')
    await chat.invites.create()
    await openTeam('People')
    await choose(dan, 'Remove from the team')
    assert.deepEqual((await text('.ask ul')).split('\n'),
      ['Groups to leave: 2', 'Groups to hand over: 1', 'Invite links to revoke: 1', 'Webhooks to revoke: 1'])
    await page.see('.ask p', 'The invite link by which they came stops working')
    assert.deepEqual(await barriers(page), [])
    await agree('removed')
    await page.see('.team-people small', 'Left')
    await scene.closeDialogs()
    await scene.open('Builds')
    await page.see('roost-event', 'dan left')
    await page.see('roost-message', 'This hook was revoked')
    assert.equal((await fetch(url, { method: 'POST', body: '{"text":"Hello"}' })).status, 404)
  })

  test('hooks can be kept, and enabling has to wait for the end of the removal', async () => {
    const eve = await newcomer('eve')
    const chat = await eve.createGroup({ name: 'Alerts', people: [bob.me.id] })
    const { url } = await chat.hooks.create('Pager')
    await openTeam('People')
    await choose(eve, 'Remove from the team')
    await page.click('.ask .option', 'Keep their webhooks')
    await agree('removed')
    await choose({ me: { name: 'eve' } }, 'Enable account')
    await page.see('.ask', 'nothing else comes back')
    await agree('This person is still being removed.')
    assert.ok((await fetch(url, { method: 'POST', body: '{"text":"Hello"}' })).ok)
  })

  test('an admin who is no member names the owner of a group that has none', async () => {
    const fay = await newcomer('fay')
    const gwen = await newcomer('gwen', { guest: true, conversationIds: [general.id] })
    const chat = await fay.createGroup({ name: 'Plans', people: [gwen.me.id] })
    await openTeam('People')
    await page.see('.team-people')
    assert.doesNotMatch(await text('dialog'), /without an owner/)
    await choose(fay, 'Remove from the team')
    assert.doesNotMatch(await text('.ask'), /webhooks/i)
    await agree('removed')
    await page.click('summary', 'Groups without an owner')
    await page.click('.person button', 'Name an owner')
    await page.see('dialog p', 'There is nobody whom you can name.')
    await ann.team.updatePerson('gwen', { guest: false })
    await openTeam('Groups without an owner')
    await page.click('.person button', 'Name an owner')
    await page.see('dialog select', 'gwen')
    assert.deepEqual(await barriers(page), [])
    await page.click('dialog .primary', 'Save')
    await until(gwen.conversations(), list => list.get(chat.id).role === 'owner')
    await page.until(() => !$('dialog').innerText.includes('without an owner'))
    await (await gwen.open(chat.id)).setRules({ history: 'all' })
    await (await gwen.open(chat.id)).addPeople([ann.me.id])
    await scene.closeDialogs()
    await scene.open('Plans')
    await page.see('roost-event', `gwen is now the owner (set by ${ann.me.name})`)
  })

  test('a default group lapses with its admin', async () => {
    await ann.team.updatePerson(cem.me.id, { role: 'admin' })
    const chat = await cem.createGroup({ name: 'Board', people: [] })
    await cem.team.update({ defaultGroups: [general.id, chat.id] })
    await ann.team.updatePerson(cem.me.id, { role: 'user' })
    await openTeam('Default groups')
    await page.see('.warning', 'New colleagues no longer join Board')
    await page.click('.warning button', 'Remove')
    await page.until(() => $('dialog .warning').hidden)
    assert.deepEqual((await ann.team.settings()).defaultGroups, [general.id])
  })

  test('without a provider, nothing speaks of single sign-on', async () => {
    await openTeam('Sign-up and security')
    await page.see('.option', 'Members can invite')
    assert.doesNotMatch(await text('dialog'), /sign-on/)
    await scene.closeDialogs()
  })

  test('all reset links are shown, and stay in the settings when the notice is closed', async () => {
    const { id } = (await newcomer('hal')).me
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' }
    const makeLinkAsOperator = () => fetch(`${scene.cluster.adminURLs[0]}/admin/users/${id}/reset-link`, request)
    async function seeBothLinks(place) {
      await page.see(`${place} p`, 'The operator made a link')
      assert.match(await page.run(line => line.innerText, await page.see(`${place} p`, ann.me.name)), /has been used/)
    }
    await ann.resetPassword((await ann.team.createResetLink(id)).code, PASSWORD)
    await makeLinkAsOperator()
    await page.visit(scene.cluster.urls[0].replace('127.0.0.1', 'hal.localhost'))
    await scene.signIn({ me: { username: 'hal' } })
    await seeBothLinks('.offer')
    await page.click('.offer button', 'Close')
    await page.reload()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Reset links')
    await seeBothLinks('dialog')
    assert.equal(await page.run(() => $$('.offer roost-reset-links').length), 0)
    await makeLinkAsOperator()
    await page.until(() => $$('.offer p').filter(line => line.textContent.includes('made a link')).length === 3)
  })
})
