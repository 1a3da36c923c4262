import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { Key, PHONE } from './support/browser.js'
import { gif } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

/** "Sent" lasts only until the others have the message. */
const ACCEPTED = '.mine:has([data-state=sent], [data-state=delivered])'

describe('phones, bad connections and plain HTTP', { skip, timeout: 600_000 }, () => {
  let scene, page, chat

  before(async () => {
    ({ page } = scene = await Scene.start(22_940))
    for (const name of ['One', 'Two']) await scene.group(name)
    chat = await scene.group('Three')
    await chat.send({ text: 'my cat', files: [new File([gif(false)], 'cat.gif', { type: 'image/gif' })] })
  })
  after(() => scene?.stop())

  /** How many entries of this page lie before the current one. */
  const isAtDepth = depth => page.until(depth => navigation.currentEntry.index === depth, depth)

  test('Back closes the photo, then the chat, and never shows an earlier chat', async () => {
    await page.resize(PHONE)
    for (const name of ['One', 'Two']) {
      await scene.open(name)
      await page.click('.back')
      await isAtDepth(0)
    }
    await scene.open('Three')
    await page.click('roost-file button')
    await page.click('.viewer :has(> [aria-label=Close])')
    await isAtDepth(1)
    await page.click('roost-file button')
    await page.see('.viewer')
    await page.back()
    await page.see('#frame:not(:has(dialog)) roost-view header', 'Three')
    await page.back()
    await page.see('#sidebar')
    await isAtDepth(0)
    await page.resize()
  })

  test('a link to a chat has the list behind it', () => page.inAnotherTab(async () => {
    await page.visit(`${scene.cluster.urls[0]}/#${chat.id}`)
    await page.see('roost-message', 'my cat')
    await page.click('[data-part=about]')
    await page.see('dialog')
    await page.reload()
    await isAtDepth(1)
    await page.back()
    await page.see('#app:not([open]) #sidebar')
  }))

  test('the page and a chat open from what is stored while the node hangs', async () => {
    await scene.open('Three')
    await page.run(async () => { while (!await caches.match(`${FILES}shell/messenger.js`)); })
    // No call is given up, so a page that waits for one shows nothing.
    const undo = await page.beforeEachPage(() => {
      const { fetch } = window
      window.fetch = (url, options) => fetch(url, { ...options, signal: null })
    })
    await scene.whileNodeHangs(async () => {
      await page.reload()
      await undo()
      await page.see('roost-message', 'my cat')
      await page.send('still here')
    })
    await page.see(ACCEPTED, 'still here')
  })

  test('a text with an @ is handed over although the list of members never comes', async () => {
    const sent = await page.run(async () => {
      const texts = []
      const chat = {
        conversation: { type: 'group', memberCount: 50 }, members: [], messages: [],
        loadMembers: () => new Promise(() => {}), send: ({ text }) => texts.push(text),
      }
      await (await import('/conversation/composer/outgoing.js')).send(chat, { text: 'завтра@9', files: [] })
      return texts
    })
    assert.deepEqual(sent, ['завтра@9'])
  })

  test('a store that fails is shown until it works again', async () => {
    await page.run(() => {
      window.transaction = IDBDatabase.prototype.transaction
      IDBDatabase.prototype.transaction = () => { throw new DOMException('connection lost', 'UnknownError') }
    })
    await page.send('kept')
    await page.see('roost-connection', 'cannot save')
    await page.run(() => { IDBDatabase.prototype.transaction = window.transaction })
    await page.seeNo('cannot save')
    await page.see(ACCEPTED, 'kept')
  })

  test('menus and notes work without popovers, as in Safari 16', () => page.inAnotherTab(async () => {
    await page.beforeEachPage(() => {
      for (const name of ['popover', 'showPopover', 'hidePopover']) delete HTMLElement.prototype[name]
    })
    await page.visit(`${scene.cluster.urls[0]}/#${chat.id}`)
    const seeNoMenu = () => page.see('#frame:not(:has(.menu))')
    await page.click('[data-part=more]')
    await page.type('.menu button', Key.Escape)
    await seeNoMenu()
    await page.see('[data-part=more]:focus')
    await page.click('[data-part=more]')
    await page.see('.menu')
    await page.pressAt({ x: 380, y: 100 })
    await seeNoMenu()
    await scene.press('my cat', 'Reply')
    await seeNoMenu()
    await page.click('[data-part=cancel]')
  }))

  test('under a path that a proxy strips all works, apart from a chat at the root', async context => {
    const proxy = await Proxy.start(scene.cluster.urls[0], '/files/chat', '')
    context.after(() => proxy.stop())
    const [root, here] = [`${proxy.url}/`, `${proxy.url}/files/chat/`]
    const isKept = async url => FILES.startsWith(url) && await caches.match(`${FILES}shell/messenger.js`) !== undefined
    await page.visit(root)
    await scene.signIn(scene.cem)
    await scene.open('Three')
    await page.type('textarea', 'a draft')
    await page.until(isKept, root)
    await page.until(() => navigator.serviceWorker.controller !== null)

    await page.visit(here)
    await page.see('sign-in')
    proxy.asked.length = 0
    await page.reload()
    await scene.signIn()
    await scene.open('Three')
    await scene.drop('dog.gif', 'image/gif', gif(false))
    assert.equal((await scene.say(chat, 'my dog')).text, 'my dog')
    await page.until(here => navigator.serviceWorker.controller.scriptURL === `${here}worker.js`, here)
    await page.reload()
    await page.see('roost-file.loaded [alt="dog.gif"]')
    // The user's own photo is on the device already. Somebody else's has to be downloaded.
    const askedBefore = proxy.asked.length
    await chat.send({ files: [new File([gif(false)], 'fox.gif', { type: 'image/gif' })] })
    await page.see('roost-file.loaded [alt="fox.gif"]')
    assert.ok(proxy.asked.slice(askedBefore).some(path => path.startsWith('/files/chat/files/')))
    // The browser looks for new versions of the root's worker by itself.
    assert.deepEqual(proxy.asked.filter(path => !path.startsWith('/files/chat/') && path !== '/worker.js'), [])
    const kept = await page.run(async () => (await (await caches.open('roost')).keys()).map(({ url }) => url))
    const hasClient = kept.some(url => url.startsWith(`${here}v/`) && url.endsWith('/chunk-app.js'))
    assert.deepEqual([hasClient, kept.filter(url => /api|chat\/files/.test(url))], [true, []])

    await page.visit(root)
    await scene.open('Three')
    await page.see('roost-message:not(.mine)', 'my dog')
    assert.equal(await scene.field(), 'a draft')
  })

  test('at a plain-HTTP address text is copied, tabs are one device, and the address gets the blame', async () => {
    const address = scene.cluster.urls[0].replace('127.0.0.1', 'roost.test')
    await page.visit(address)
    assert.equal(await page.run(() => isSecureContext), false)
    await scene.signIn()
    await scene.open('Three')
    await scene.press('my cat', 'Copy text')
    await page.seeNote('Copied')
    await page.type('textarea', `${Key.Control}v`)
    assert.equal(await scene.field(), 'my cat')

    const device = async () => (await scene.client('devices')).find(({ current }) => current).id
    const first = await device()
    await page.inAnotherTab(async () => {
      await page.visit(address)
      await scene.open('One')
      assert.equal(await device(), first)
    })
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Notifications')
    await page.see('dialog small', 'https://')
  })
})
