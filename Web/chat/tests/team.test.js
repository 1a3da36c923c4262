import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../../../Clients/JavaScript/client/api/roost.js'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { nextCode, setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { Browser, Key } from './support/browser.js'
import { skip } from './support/scene.js'

const PASSWORD = 'correct horse battery'
const TOP = 'dialog:last-of-type'

suite('a team in the chat', { skip }, () => {
  let cluster, page, ann, bob, gil, resetLink, recoveryCodes
  const shownLink = () => page.until(top => $(`${top} .link-box input`)?.value, TOP)
  const visible = selector => page.run(selector => $$(selector).filter(each => each.checkVisibility()).length, selector)

  async function enter(username, password = PASSWORD) {
    await page.type('[name=username]', username)
    await page.type('[name=password]', password + Key.Enter)
  }

  async function signUp(client, username) {
    await client.register(username, PASSWORD, { invite: (await shownLink()).split('=')[1] })
    await client.connect()
  }

  async function closeDialogs() {
    await page.run(() => $$('dialog').forEach(dialog => dialog.close()))
    await page.until(() => !$('dialog') && history.state.depth === (location.hash ? 1 : 0))
  }

  /** Each origin has its own storage, so this is another device. */
  const elsewhere = (name, link = cluster.urls[0]) => page.visit(link.replace(/\/\/[^:]+/, `//${name}.localhost`))

  async function manage(name, entry) {
    await page.click(`.team-people button:has([aria-label="Manage ${name}"])`)
    await page.click('.menu button', entry)
    await page.click('.ask .danger')
  }

  async function enrol() {
    await page.see('.key-picture:has(svg)')
    await page.type('[name=code]', nextCode(await page.run(() => $('.key code').textContent)) + Key.Enter)
    await page.see('.recovery-codes')
    await page.typeBlindly(Key.Escape)
    recoveryCodes = await page.run(() => $$('.recovery-codes li').map(item => item.textContent))
    await page.click('button', 'I have saved them')
  }

  before(async () => {
    cluster = await Cluster.start(23_670, { nodes: 1, config: { partitions: 2, limits: { calls_per_second_user: 0 } } })
    ;[ann, bob, gil] = [1, 2, 3].map(() => new Roost({ nodes: cluster.urls }))
    page = await Browser.open(`${cluster.urls[0]}/#invite=${await setUpTeam(cluster, { name: 'Acme' })}`)
  })
  after(async () => {
    await Promise.all([page, ann, bob, gil].map(each => each?.close()))
    await cluster?.stop()
  })

  test('the setup link leads to a logo, a default group and a link for colleagues', async () => {
    await page.see('sign-in', 'You will be the admin of this team.')
    await enter('ann')
    await page.run(() => { HTMLInputElement.prototype.click = () => {} })
    await page.click('dialog button', 'Choose a logo')
    await page.run(async () => {
      const [canvas, chosen] = [new OffscreenCanvas(600, 400), new DataTransfer()]
      Object.assign(canvas.getContext('2d'), { fillStyle: 'tomato' }).fillRect(0, 0, 600, 400)
      chosen.items.add(new File([await canvas.convertToBlob()], 'logo.png'))
      Object.assign($('input[type=file]'), { files: chosen.files }).dispatchEvent(new Event('change'))
    })
    await page.until(() => $('link[rel=icon]').href.startsWith('data:') && $('.team-bar img').naturalWidth === 128)
    for (const label of ['Continue', 'Create group', 'Create link']) await page.click('dialog .primary', label)
    await signUp(bob, 'bob')
    await until(bob.conversations(), ({ items }) => items[0]?.title === 'General')
    await page.click('dialog .primary', 'Done')
    await page.see('roost-view header', '2 members')
    assert.equal(await page.run(() => document.title), 'Acme')
  })

  test('a group makes a guest link, and marks who has used it', async () => {
    await page.click('[data-part=more]')
    await page.click('.menu button', 'Invite with a link')
    await page.type('dialog select', 'Guests')
    await page.click('dialog .primary', 'Create link')
    await signUp(gil, 'gil')
    await closeDialogs()
    await page.see('.guest-note', 'Guests in this group: gil')
    await (await gil.open(bob.conversations().items[0].id)).send('Hello')
    await page.see('roost-message .sender small', 'Guest')
    await page.see('roost-event', 'gil (guest)')
  })

  test('an owner deletes a group after typing its name', async () => {
    await ann.login('ann', PASSWORD)
    await ann.createGroup({ name: 'Old plans', people: [] })
    await page.showList()
    await page.click('roost-conversation [data-part=title]', 'Old plans')
    await page.click('roost-view header .about', 'Old plans')
    await page.click('summary', 'Delete group')
    await page.type('[name=title]', 'Old' + Key.Enter)
    await page.see('dialog .error', 'not the name')
    // The wrong name is selected, so this replaces it.
    await page.typeBlindly('old plans' + Key.Enter)
    await page.seeNote('“Old plans” was deleted.')
    await page.until(() => $$('roost-conversation').length === 1 && !$('dialog') && history.state.depth === 0)
  })

  test('a second factor is set up in the settings, and asked for at the next sign-in', async () => {
    await page.click('[data-show=settings]')
    await page.click('summary', 'Second factor')
    await page.click('dialog button', 'Set up')
    await page.see(`${TOP} [name=password]`)
    await page.typeBlindly(PASSWORD + Key.Enter)
    await enrol()
    await page.see('dialog p', 'Recovery codes left: 10')
    // Closing a dialog goes back in the history, which would cancel a visit that has just begun.
    await closeDialogs()
    await elsewhere('ann')
    await page.see('h1', 'Sign in to Acme')
    await enter('ann')
    await page.type('[name=code]', 'wrong' + Key.Enter)
    await page.see('.error', 'That code is wrong')
    await page.typeBlindly(recoveryCodes[0] + Key.Enter)
    await page.see('.team-bar', 'Manage team')
  })

  test('the open Team page shows what is changed elsewhere', async () => {
    await ann.login('ann', PASSWORD, { code: recoveryCodes[1] })
    await page.click('.team-bar button', 'Manage team')
    await page.click('summary', 'Name and logo')
    await page.see('dialog [name=name]')
    await ann.team.update({ name: 'Фирма' })
    await page.until(() => $('dialog [name=name]').value === 'Фирма')
    await page.click('summary', 'Sign-up and security')
    await page.see('.option', 'Members can invite')
    const { membersInvite } = await ann.team.settings()
    for (const isOn of [!membersInvite, membersInvite]) {
      await ann.team.update({ membersInvite: isOn })
      await page.until(isOn => $$('.option input')[1].checked === isOn, isOn)
    }
    await closeDialogs()
  })

  test('the Team page changes people and settings', async () => {
    await page.click('.team-bar button', 'Manage team')
    await page.click('summary', 'Sign-up and security')
    await page.click('.option', 'Require a second factor')
    await page.seeNote('Saved')
    await page.click('summary', 'People')
    await manage('ann', 'Dismiss as admin')
    await page.seeNote('The team needs an admin.')
    await manage('bob', 'Disable account')
    await page.see('.team-people small', 'Disabled')
    await manage('gil', 'Reset password')
    resetLink = await shownLink()
    await closeDialogs()
  })

  test('a guest uses a reset link, must enrol, is told of the link, and cannot begin anything', async () => {
    await elsewhere('gil', resetLink)
    await page.type('[name=fresh]', 'another password' + Key.Enter)
    await page.type('[name=password]', 'another password' + Key.Enter)
    await enrol()
    await page.see('.offer', 'ann made a link to reset your password')
    await page.see('.team-bar small', 'Guest')
    assert.equal(await visible('[data-show]:not([data-show=settings]), .team-bar button'), 0)
  })
})
