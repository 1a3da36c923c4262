import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../../../Clients/JavaScript/client/api/roost.js'
import { nextCode } from '../../../Clients/JavaScript/test/support/teams.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key, PHONE } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const PASSWORD = 'correct horse battery'

suite('linking a device', { skip: skip || noAxe }, () => {
  let scene, page, phone, home
  const clients = []
  const newDevice = () => clients[clients.push(new Roost({ nodes: scene.cluster.urls })) - 1]
  const textOf = async (browser, selector) => browser.run(found => found.innerText, await browser.see(selector))
  const digitsOn = browser => textOf(browser, '.link-digits strong')
  const userOn = browser => browser.run(async () => (await import('/base/roost.js')).roost.me.username)
  /** Each name is an origin of its own, and so another device. */
  const addressOf = name => home.replace('127.0.0.1', `${name}.localhost`)
  /** The page reloads by itself, which ends a search that has begun before. */
  const seeAfterReload = (selector, text) => phone.see(selector, text).catch(() => phone.see(selector, text))

  async function openDevices() {
    await scene.closeDialogs()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Devices')
  }

  async function showCode() {
    await openDevices()
    await page.click('details button', 'Link a device')
    return textOf(page, '.linking code')
  }

  async function link(from, name) {
    const device = newDevice()
    const offer = await from.createLinkCode()
    const claim = await device.claimLinkCode(offer.code, name)
    await offer.approve()
    await claim.finish()
    await device.connect()
    return device
  }

  before(async () => {
    scene = await Scene.start(23_750)
    page = scene.page
    home = scene.cluster.urls[0]
    phone = await Browser.open('about:blank')
    await phone.resize(PHONE)
    await scene.group('Tea')
  })
  after(async () => {
    await Promise.all([phone?.close(), ...clients.map(client => client.close())])
    await scene?.stop()
  })

  test('a phone follows the QR code, and is signed in once both have shown the same digits', async () => {
    const code = await showCode()
    const squares = await page.run(path => path.getAttribute('d'), await page.until(() => $('.linking figure path')))
    const rows = await scene.ann.qrCode(`${home}/#link=${code}`)
    assert.equal(squares, rows.flatMap((row, y) => row.map((isDark, x) => isDark ? `M${x} ${y}h1v1h-1z` : '')).join(''))
    assert.deepEqual(await barriers(page), [])
    await phone.visit(`${home}/#link=${code}`)
    await phone.see('.link-digits bdi', scene.ann.me.username)
    assert.equal(await phone.run(() => location.href), `${home}/`)
    assert.equal(await digitsOn(page), await digitsOn(phone))
    assert.ok(await page.run(() => $('.link-digits').matches(':focus')))
    assert.deepEqual([...await barriers(page), ...await barriers(phone)], [])
    await page.typeBlindly(Key.Tab + Key.Enter)
    await phone.see('roost-conversation', 'Tea')
    await phone.seeNote(`You are signed in as ${scene.ann.me.username}.`)
    await page.see('.devices .person', 'Linked from this device')
    await page.see('.devices .person:not(:has(button))', 'Signed in directly')
    assert.deepEqual(await phone.run(() => navigation.entries().filter(({ url }) => url.includes('link='))), [])
  })

  test('a code is typed in any case and width, and a wrong or declined one says what to do', async () => {
    await phone.visit(addressOf('typed'))
    await phone.see('[name=username]')
    assert.ok(await phone.run(() => !performance.getEntries().some(({ name }) => /devices\/|linking\.css/.test(name))))
    await phone.click('sign-in button', 'Link this device')
    await phone.type('[name=code]', 'AAAAA-AAAAA' + Key.Enter)
    await phone.see('.linking .error', 'This code is wrong')
    assert.deepEqual(await barriers(phone), [])
    await phone.typeBlindly((await showCode()).toLowerCase().replace('-', ' ') + Key.Enter)
    await page.click('.linking button', 'Decline')
    await phone.see('.linking .error', 'has declined')
    const wide = (await showCode()).replace(/\w/g, letter => String.fromCharCode(letter.charCodeAt(0) + 0xfee0))
    await phone.type('[name=code]', wide.replace('-', 'ー') + Key.Enter)
    await page.click('.linking button', 'Approve')
    await phone.see('roost-conversation', 'Tea')
  })

  test('a link asks before it replaces an account, whose drafts then go', async () => {
    const { ann, bob } = scene
    await phone.click('roost-conversation', 'Tea')
    await phone.type('textarea', 'a private draft')
    async function followApprovedLink() {
      const offer = await bob.createLinkCode()
      await phone.visit(`${addressOf('typed')}/#link=${offer.code}`)
      await seeAfterReload('.warning', `${ann.me.username} is signed in here`)
      await phone.see('.link-digits bdi', bob.me.username)
      await offer.approve()
    }
    await followApprovedLink()
    assert.deepEqual(await barriers(phone), [])
    await phone.click('.linking button', 'Stay signed in')
    await phone.see('roost-conversation', 'a private draft')
    assert.equal(await userOn(phone), ann.me.username)
    await followApprovedLink()
    await phone.click('.linking button', 'Switch accounts')
    await phone.see('roost-conversation', 'Tea')
    assert.equal(await userOn(phone), bob.me.username)
    assert.doesNotMatch(await phone.run(() => JSON.stringify(localStorage)), /private draft/)
  })

  test('a new device that gives up is back at the sign-in', async () => {
    await phone.visit(`${addressOf('undecided')}/#link=${(await scene.bob.createLinkCode()).code}`)
    await phone.see('[role=status]', 'Waiting for the approval')
    await phone.click('.linking button', 'Cancel')
    await phone.see('[name=username]')
  })

  test('a code that has ended is replaced by a new one, and closing the dialog ends that', async () => {
    await page.run(() => performance.clearResourceTimings())
    const first = await showCode()
    const path = await page.until(() => performance.getEntries().find(({ name }) => /link-codes\//.test(name))?.name)
    const body = JSON.stringify({ username: scene.ann.me.username, password: PASSWORD })
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
    const login = await fetch(`${home}/api/login`, request)
    const headers = { authorization: `Bearer ${(await login.json()).access_token}` }
    assert.ok((await fetch(path, { method: 'DELETE', headers })).ok)
    await page.see('.linking p', 'This code has expired.')
    await page.click('.linking button', 'Show a new code')
    const second = await textOf(page, '.linking code')
    assert.notEqual(second, first)
    const claim = await newDevice().claimLinkCode(second, '<img src=x> هاتف')
    await page.see('.link-digits p', '<img src=x> هاتف')
    await page.typeBlindly(Key.Escape)
    await assert.rejects(claim.finish(), { code: 'unknown_link' })
  })

  test('signing a device out offers to sign out those that came through it', async () => {
    const tablet = await link(scene.ann, '<b>Tablet</b>')
    await link(await link(tablet, 'Watch'), 'Ring')
    await link(await link(scene.ann, 'Old'), 'New')
    async function signOut(name) {
      await page.click(`[aria-label="Sign out: ${name}"]`)
      await page.see('.ask', `Sign out ${name}?`)
    }
    await openDevices()
    await page.see('.devices small', 'Linked from <b>Tablet</b>')
    await signOut('Old')
    await page.see('.ask .option', 'New')
    await page.click('.ask .danger')
    await page.seeNo('Old')
    await signOut('<b>Tablet</b>')
    assert.match(await textOf(page, '.ask .option small'), /^(Watch and Ring|Ring and Watch)$/)
    assert.deepEqual(await barriers(page), [])
    await page.click('.ask .option')
    await page.click('.ask .danger')
    await page.seeNo('Tablet')
    const names = await page.run(() => $$('.devices strong').map(each => each.innerText))
    assert.deepEqual(names.filter(name => ['New', 'Watch', 'Ring'].includes(name)), ['New'])
    await signOut('New')
    assert.equal(await page.run(() => $$('.ask .option').length), 0)
  })

  test('with a second factor, the approval needs its code', async () => {
    const totp = (method, value) =>
      page.run(async (method, value) => (await import('/base/roost.js')).roost.totp[method](value), method, value)
    const [recovery] = await totp('confirm', nextCode((await totp('begin', PASSWORD)).secret))
    const claim = await newDevice().claimLinkCode(await showCode(), 'Phone')
    await page.type('.linking [name=code]', 'wrong' + Key.Enter)
    await page.see('.linking .error', 'That code is wrong')
    await page.typeBlindly(recovery + Key.Enter)
    await page.seeNote('Approved')
    assert.ok(await claim.finish())
  })
})
