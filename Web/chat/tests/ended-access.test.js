import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { signUp, until } from '../../../Clients/JavaScript/test/support/clients.js'
import { nextCode, setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { gif } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'
import { expireToken, storedByPage } from './support/storage.js'
import { fakeSubscriptions } from './support/subscription.js'

const PASSWORD = 'correct horse battery'

describe('an access that ends', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => {
    ;({ page, ann, bob, cem } = scene = await Scene.start(23_550))
  })
  after(() => scene?.stop())

  const deviceId = async () => (await scene.client('devices')).find(({ current }) => current).id

  async function stored(traces) {
    const { text } = await page.run(storedByPage)
    return traces.filter(trace => text.includes(trace))
  }

  /** Gives the browser one of each thing that it keeps. Returns the words by which they can be found. */
  async function fillDevice(name) {
    const chat = await scene.openGroup(name)
    const files = [new File([gif(false)], 'cat.gif', { type: 'image/gif' })]
    const { attachments: [picture] } = await chat.send({ text: 'a secret message', files })
    await page.see('roost-file.loaded')
    await scene.press('a secret message', 'Save for later')
    await page.until(`async id => {
      const { records, text } = await (${storedByPage})()
      return text.includes(id) && ['roost-drafts', 'roost-pictures'].every(name => records.join().includes(name))
    }`, picture.id)
    await scene.client('suspend')
    await page.send('an unsent message', 'a secret draft')
    await page.see('roost-message [data-state=sending]')
    const copies = ['a secret message', name, picture.id, bob.me.username]
    const own = ['an unsent message', 'a secret draft']
    assert.deepEqual(await stored([...copies, ...own]), [...copies, ...own])
    return { chat, copies, own }
  }

  async function tokenOfAccountWithoutPassword() {
    const { urls: [node], adminURLs: [admin] } = scene.cluster
    const call = async (method, url, body, key) => {
      const headers = { 'content-type': 'application/json', ...key && { authorization: `Bearer ${key}` } }
      return (await fetch(url, { method, headers, body: JSON.stringify(body) })).json()
    }
    const { key } = await call('POST', `${admin}/admin/apikeys`, { name: 'shop', scope: 'admin' })
    await call('PUT', `${node}/api/server/users/dan`, {}, key)
    return (await call('POST', `${node}/api/server/tokens`, { user: 'dan' }, key)).access_token
  }

  test('a removed device says so, and keeps nothing', async () => {
    const id = await deviceId()
    const { chat, copies, own } = await fillDevice('Payroll')
    await ann.removeDevice(id)
    await page.reload()
    await page.reach('sign-in', 'This device was removed from your account')
    assert.deepEqual(await stored([...copies, ...own, chat.id, ann.me.id, ann.me.username]), [])
    await scene.signIn()
  })

  test('after a new password, a device keeps only its drafts and unsent messages, for the same user', async () => {
    const { chat, copies, own } = await fillDevice('Budget')
    await ann.changePassword(PASSWORD, PASSWORD)
    await page.reload()
    await page.reach('sign-in', 'You have been signed out.')
    await page.reload()
    await page.see('sign-in', 'You have been signed out.')
    assert.deepEqual(await stored([...copies, ...own]), own)
    await scene.signIn()
    await scene.open('Budget')
    await until(chat, () => chat.messages.at(-1).text === 'an unsent message')
    assert.equal(await scene.field(), 'a secret draft')
  })

  test('Devices lists a former sign-in apart, and removes it', async () => {
    const laptop = await signUp(scene.cluster.urls, null, { as: ann.me.username, device: 'laptop' })
    await laptop.connect()
    await laptop.nameDevice('Old laptop')
    await laptop.logout()
    await laptop.close()
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Devices')
    await page.see('[aria-label="No longer signed in"] li', 'Old laptop')
    assert.equal(await page.run(() => $$('ul[aria-label=Devices] li').length), 2)
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    await page.click('[aria-label="Remove: Old laptop"]')
    await page.click('.ask .danger', 'Remove')
    await page.seeNo('Old laptop')
    await scene.closeDialogs()
  })

  test("Ann's pushes outlast an expiry without their text, and end when Bob signs in", async () => {
    const origin = await page.allowNotifications()
    const push = ({ me }, id, sender, content) => page.push(origin, {
      type: 'push.message', user_id: me.id, conversation: { id, name: null }, sender,
      message: { seq: 1, type: 'text', content },
    })
    await page.beforeEachPage(fakeSubscriptions)
    await page.reload()
    await page.until(() => localStorage.subscription === '1')
    await page.run(expireToken)
    await page.reload()
    await page.reach('sign-in', 'Your sign-in has expired.')
    await push(ann, 'anonymous', { id: '00000000-0000-0000-0000-000000000000', name: null }, null)
    await page.seeNotifications('anonymous', 'Roost: New message')
    assert.equal(await page.run(() => localStorage.subscription), '1')

    await page.type('[name=username]', bob.me.username)
    await page.type('[name=password]', PASSWORD + Key.Enter)
    // Ann's draft from an earlier test is still here.
    await page.click('sign-in section button', 'Switch accounts')
    await page.see('#app')
    await page.until(() => localStorage.subscription === '2')
    await page.seeNotifications('anonymous')
    await push(ann, 'former', { name: 'Cem' }, 'for Ann')
    await push(bob, 'present', { name: 'Cem' }, 'for Bob')
    await page.seeNotifications('present', 'Cem: for Bob')
    assert.deepEqual(await page.run(() => navigator.locks.request('roost.notifications', async () =>
      (await (await navigator.serviceWorker.ready).getNotifications()).map(({ body }) => body))), ['for Bob'])
  })

  test('somebody who was removed from a group is told why an older link does not let them back', async () => {
    const chat = await cem.createGroup({ name: 'Board', people: [bob.me.id] })
    const { code } = await chat.invites.create()
    // A page that has not heard of the removal yet would open the chat instead of the invitation.
    const knows = isMember => page.until(async (id, isMember) =>
      Boolean((await import('/base/roost.js')).roost.conversations().get(id)?.role) === isMember, chat.id, isMember)
    await knows(true)
    await chat.removePerson(bob.me.id)
    await knows(false)
    await page.visit(`${scene.cluster.urls[0]}/#invite=${code}`)
    await page.click('dialog .primary')
    await page.see('dialog .error', 'You were removed from this group after this link was made.')
    await scene.closeDialogs()
  })

  test('a second factor that the team requires cannot be turned off', async () => {
    const totp = (method, value) =>
      page.run(async (method, value) => (await import('/base/roost.js')).roost.totp[method](value), method, value)
    const [recovery] = await totp('confirm', nextCode((await totp('begin', PASSWORD)).secret))
    await setUpTeam(scene.cluster, { name: 'Acme', username: bob.me.username })
    await page.until(async () => (await import('/base/roost.js')).roost.me.role === 'admin')
    await page.run(async () => void await (await import('/base/roost.js')).roost.team.update({ requireTotp: true }))
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Second factor')
    await page.click('dialog button', 'Turn off')
    await page.type('dialog:last-of-type [name=password]', PASSWORD)
    await page.type('dialog:last-of-type [name=code]', recovery + Key.Enter)
    await page.see('.error', 'You can replace it, but not turn it off.')
    await page.run(async () => void await (await import('/base/roost.js')).roost.team.update({ requireTotp: false }))
    await scene.closeDialogs()
  })

  test('deleting an account takes its password, but only if it has one', async () => {
    async function openDeletion() {
      await page.click('[data-show=settings]')
      await page.click('summary', 'Delete account')
      await page.see('.final')
      return page.run(() => $$('.final [name=password][required]').length)
    }
    assert.equal(await openDeletion(), 1)
    await page.visit(scene.cluster.urls[0].replace('127.0.0.1', 'other.localhost'))
    const token = await tokenOfAccountWithoutPassword()
    await page.see('sign-in')
    await page.run(async token =>
      (await import('/client.js')).indexedDBStore('roost').write([['account', 'token', token]]), token)
    await page.reload()
    assert.equal(await openDeletion(), 0)
    await page.click('.final .primary')
    await page.reach('sign-in')
    const response = await fetch(`${scene.cluster.urls[0]}/api/me`, { headers: { authorization: `Bearer ${token}` } })
    assert.equal(response.status, 401)
  })
})
