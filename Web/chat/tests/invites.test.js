import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Roost } from '../../../Clients/JavaScript/client.js'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { eventually } from '../../../Clients/JavaScript/test/support/devices.js'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const PASSWORD = 'correct horse battery'
const WRONG = 'This link is wrong, has expired or is used up'

describe('getting people in', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, guest

  before(async () => {
    ;({ page, ann, bob } = scene = await Scene.start(22_980))
    guest = await Browser.open('about:blank', 'ar')
  })
  after(() => Promise.all([scene?.stop(), guest?.close()]))

  const follow = code => page.run(code => { location.hash = `invite=${code}` }, code)
  const signUp = async (browser, name) => {
    await browser.type('[name=username]', name)
    await browser.type('[autocomplete=new-password]', PASSWORD + Key.Enter)
  }

  test('the first screen has the open groups, and the directory finds and joins one', async () => {
    for (const name of ['Chess', 'Шахматы и чай']) {
      await (await bob.createGroup({ name, people: [] })).setRules({ visibility: 'open' })
    }
    await page.reload()
    await page.see('.welcome .person', 'Chess')
    await page.click('.welcome button', 'New chat')
    await page.click('dialog button', 'Open groups')
    await page.type('dialog [type=search]', 'чай')
    await page.click('dialog .person:only-child button', 'Join')
    await page.see('roost-view header', 'Шахматы и чай')
    await page.see('roost-event', 'You joined')
  })

  test('an empty group offers a link, with its QR code, limits and revocation', async () => {
    await page.showList()
    await page.click('#sidebar header [data-show=new-chat]')
    await page.click('dialog button', 'New group')
    await page.type('dialog [name=name]', `Mine${Key.Enter}`)
    await page.see('dialog h2', 'Invite to Mine')
    const chat = await ann.open(await page.run(() => location.hash.slice(1)))
    await page.type('.limits label + label select', Key.ArrowDown)
    await page.click('dialog button', 'Create link')
    await page.see('.link-box figure:has(svg)')
    await page.see('dialog .person', 'Uses: 0 of 1')
    const [home, code] = (await page.run(() => $('.link-box input').value)).split('#invite=')
    assert.equal(home, `${scene.cluster.urls[0]}/`)
    assert.equal((await bob.previewInvite(code)).id, chat.id)
    const rows = await bob.qrCode(`${home}#invite=${code}`)
    const squares = rows.flatMap((row, y) => row.map((isDark, x) => isDark ? `M${x} ${y}h1v1h-1z` : '')).join('')
    await page.until(squares => $('.link-box figure path')?.getAttribute('d') === squares, squares)
    const [{ createdAt, expiresAt }] = await chat.invites.list()
    assert.equal(Math.round((expiresAt - createdAt) / 86_400_000), 7)
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    await page.click('dialog button', 'Revoke')
    await page.click('.ask button', 'Revoke')
    await page.seeNo('Uses: 0 of 1')
    await scene.closeDialogs()
    await follow(code)
    await page.see('dialog .error', WRONG)
    await scene.closeDialogs()
  })

  test('somebody who is signed in sees where a link leads, and is told of a ban', async () => {
    const chat = await bob.createGroup({ name: 'Club', people: [] })
    const { code } = await chat.invites.create()
    await chat.ban(ann.me.id)
    await follow(code)
    await page.see('.invitation', 'Club')
    await page.click('dialog button', 'Join')
    await page.see('dialog .error', 'You are banned')
    await chat.unban(ann.me.id)
    await page.click('dialog button', 'Join')
    await page.see('roost-view header', 'Club')
    await page.until(id => location.hash === `#${id}`, chat.id)
  })

  test('a newcomer ends in the group although the node is killed after the sign-up, within 160 kB', async context => {
    const chat = await bob.createGroup({ name: 'رحلة', people: [] })
    await chat.setRules({ history: 'all' })
    await chat.send('before you came')
    const { link } = await chat.invites.create({ maxUses: 1 })
    context.after(await guest.beforeEachPage(holdTheJoin))
    await guest.visit(link)
    await guest.see('.invitation', 'رحلة')
    await signUp(guest, 'نور')
    await guest.until(() => window.goOn)
    scene.cluster.kill(0)
    await guest.run(() => goOn())
    await guest.see('roost-message', 'before you came')
    await guest.send('مرحبا')
    await until(chat, () => chat.messages.at(-1).text === 'مرحبا')
    assert.equal(await guest.run(() => $('.unread:not([hidden])')), null)
    // Arabic is the largest language.
    await guest.run(async () => void await navigator.serviceWorker.ready)
    const bytes = await guest.loadedBytes()
    assert.ok(bytes < 160_000, `${bytes} bytes`)
  })

  test('a first visit gets a script that failed by reloading once, and then says what to do', async context => {
    const proxy = await Proxy.start(scene.cluster.urls[0], '')
    const visitor = await Browser.open('about:blank')
    context.after(() => Promise.all([visitor.close(), proxy.stop()]))
    const visits = () => proxy.asked.filter(path => path === '/').length
    proxy.fails = path => path.endsWith('/chunk-app.js')
    await visitor.visit(proxy.url)
    await eventually(() => visits() === 2)
    await visitor.until(() => $('#stuck')?.checkVisibility({ visibilityProperty: true }))
    assert.equal(visits(), 2)

    const { code } = await (await bob.createGroup({ name: 'Band', people: [] })).invites.create()
    proxy.fails = path => path.endsWith('/chunk-app.js') && visits() === 3
    await visitor.visit('about:blank')
    await visitor.visit(`${proxy.url}/#invite=${code}`)
    // The page that has started also asks whether there is a newer one.
    await eventually(() => visits() === 5)
    await visitor.see('.invitation', 'Band')
  })

  test('a first visit gets its dialogs and links from another node once its own is gone', async context => {
    const proxy = await Proxy.start(scene.cluster.urls[0], '')
    const visitor = await Browser.open('about:blank')
    context.after(() => Promise.all([visitor.close(), proxy.stop()]))
    const { code } = await (await bob.createGroup({ name: 'Choir', people: [] })).invites.create()
    await visitor.visit(`${proxy.url}/#invite=${code}`)
    await visitor.see('.invitation', 'Choir')
    await signUp(visitor, 'visitor')
    await visitor.see('roost-view header', 'Choir')
    await visitor.until(() => navigator.serviceWorker.controller !== null)
    await visitor.until(async () => (await (await caches.match('nodes'))?.json())?.length > 0)
    proxy.stop()
    await visitor.click('[data-part=more]')
    await visitor.click('.menu button', 'Pinned messages')
    await visitor.see('dialog', 'Nothing is pinned')
    await visitor.run(() => $('dialog').close())
    await visitor.run(() => { location.hash = '' })
    await visitor.click('#sidebar header [data-show=new-chat]')
    await visitor.click('dialog button', 'Invite')
    await visitor.until(node => $('.link-box input')?.value.startsWith(node), scene.cluster.urls[0])
    await visitor.see('.link-box figure:has(svg)')
  })

  test('a closed cluster, under a path, admits by a sign-up link and says why not by others', async context => {
    const config = { partitions: 2, auth: { registration: 'closed' } }
    const cluster = await Cluster.start(22_985, { nodes: 1, config })
    const proxy = await Proxy.start(cluster.urls[0], '/chat')
    const host = new Roost({ nodes: [`${proxy.url}/chat`] })
    context.after(() => host.close().then(() => Promise.all([proxy.stop(), cluster.stop()])))
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"max_uses":2}' }
    const { code } = await (await fetch(`${cluster.adminURLs[0]}/admin/invites`, request)).json()
    await host.register('host', PASSWORD, { invite: code })
    await host.connect()
    const { link } = await (await host.createGroup({ name: 'Staff', people: [] })).invites.create()

    await page.visit(`${proxy.url}/chat/`)
    await page.see('sign-in', 'New here? Ask whoever runs this server')
    await page.visit(link)
    await page.see('sign-in', 'This link cannot create an account')
    assert.equal(await page.run(() => $('[data-part=other]').offsetParent), null)
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    await follow('x'.repeat(22))
    await page.see('sign-in .error', WRONG)
    await follow(code)
    await signUp(page, 'newcomer')
    await page.click('.welcome button', 'Invite')
    await page.see('dialog', 'For somebody new, ask whoever runs this server')
    assert.ok(await page.run(() => !$('.link-box')), 'no link is offered that a new person cannot use')
    await page.click('dialog button', 'New group')
    await page.type('dialog [name=name]', `Mine${Key.Enter}`)
    await page.see('dialog:has(.limits)', 'You can invite people who have an account here')
    await page.click('dialog button', 'Create link')
    await page.see('.link-box small', 'Only people who have an account')
    assert.ok((await page.run(() => $('.link-box input').value)).startsWith(`${proxy.url}/chat/#invite=`))
    await scene.closeDialogs()
    await page.visit(link)
    await page.click('dialog button', 'Join')
    await page.see('roost-view header', 'Staff')

    const body = JSON.stringify({ conversation_ids: [host.conversations().items[0].id] })
    const intoStaff = await (await fetch(`${cluster.adminURLs[0]}/admin/invites`, { ...request, body })).json()
    await follow(intoStaff.code)
    await page.see('dialog', 'ask a member to add you')
    await guest.visit(`${proxy.url}/chat/#invite=${intoStaff.code}`)
    await signUp(guest, 'سارة')
    await guest.see('roost-view header', 'Staff')
  })
})

/** In the page: the first request to join waits for `goOn`. */
function holdTheJoin() {
  const { fetch } = window
  window.fetch = async (url, options) => {
    if (String(url).endsWith('/join') && !window.goOn) await new Promise(resolve => { window.goOn = resolve })
    return fetch(url, options)
  }
}
