import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { Scene, skip } from './support/scene.js'

suite('versions of the page', { skip }, () => {
  let scene, page, proxy, real
  const version = () => page.run(() => FILES.split('/').at(-2))
  /** A script that runs while the page reloads fails. */
  const reaches = async wanted => { while (await version().catch(() => null) !== wanted); }

  before(async () => {
    scene = await Scene.start(19_510)
    page = scene.page
    proxy = await Proxy.start(scene.cluster.urls[0], '')
    await page.visit(proxy.url)
    await scene.signIn()
    await scene.say(await scene.openGroup('散歩'), 'At noon?')
    await page.until(async () => Boolean(navigator.serviceWorker.controller && await caches.match('./')))
    real = await version()
  })
  after(() => Promise.all([proxy?.stop(), scene?.stop()]))

  test('the first screen is bundled, and no module runs twice', async () => {
    assert.deepEqual(proxy.asked.filter(path => /[/.-](dom|chat-view|element|client)\.js/.test(path)), [])
    assert.ok(await page.run(async () => (await import('/element.js')).RoostChat === customElements.get('roost-chat')))
  })

  test('a dialog comes from another node while its own hangs', async context => {
    await page.until(async () => (await (await caches.match('nodes'))?.json())?.length > 0)
    proxy.hangs = path => path.includes('/selection.js')
    context.after(() => { proxy.hangs = () => false })
    assert.deepEqual(proxy.asked.filter(proxy.hangs), [])
    assert.equal(await page.run(async () =>
      typeof (await import('/conversation/dialogs/selection.js')).show), 'function')
  })

  test('a page that misses a file after an upgrade moves to the new version, with its draft', async () => {
    await page.type('textarea', 'ещё не готово')
    proxy.versions = [real, 'aaaaaaaaaaaa']
    await page.run(async () => void await (await caches.open('roost')).put('nodes', new Response('[]')))
    await page.click('#sidebar header [data-show=new-chat]')
    await reaches('aaaaaaaaaaaa')
    await page.see('roost-message', 'At noon?')
    assert.equal(await scene.field(), 'ещё не готово')
  })

  test('a later visit starts from its copy, and updates itself while nobody touches it', async () => {
    proxy.versions = [real, 'bbbbbbbbbbbb']
    await page.reload()
    await reaches('bbbbbbbbbbbb')
    await page.see('roost-message', 'At noon?')
    proxy.asked.length = 0
    await page.reload()
    await page.see('roost-message', 'At noon?')
    assert.deepEqual(proxy.asked.filter(path => /\/(chunk-(shell\.)?)?(app|client|messenger)\./.test(path)), [])
  })

  test('an update keeps the reading position', async () => {
    const chat = await scene.openGroup('Long')
    await Promise.all(Array.from({ length: 60 }, (_, index) => chat.send(`line ${index}.`)))
    await page.until(() => $('roost-messages').chat.messages.length === 60)
    await page.run(() => $('roost-messages').toLatest())
    await page.until(() => !$('roost-messages').chat.conversation.unread)
    await page.run(() => $('roost-messages').jumpTo(20))
    await page.run(async () => { globalThis.updates = await import('/base/updates.js') })
    proxy.versions = [real, 'cccccccccccc']
    await page.run(() => void updates.updateNow())
    await reaches('cccccccccccc')
    await page.until(() => $('roost-messages')?.place?.seq < 20 && $('roost-messages').place.seq > 5)
  })

  test('a thread whose file is gone opens in the new version', async () => {
    const chat = await scene.openGroup('Threads')
    const root = await chat.send('Where to?')
    await page.see('roost-message', 'Where to?')
    // A first visit loads the thread's panel only when it is wanted.
    await page.run(async () => {
      localStorage.removeItem('roost.visited')
      const cache = await caches.open('roost')
      for (const { url } of await cache.keys()) if (url.includes('/threads/panel.js')) await cache.delete(url)
    })
    await page.reload()
    await page.see('roost-message', 'Where to?')
    const shown = await version()
    proxy.versions = [real, 'dddddddddddd']
    proxy.fails = path => path.includes(shown)
    await page.press('Where to?', 'Reply in thread')
    await reaches('dddddddddddd')
    await page.see('roost-thread', 'Where to?')
    assert.equal(await page.run(() => location.hash), `#${chat.id}/${root.seq}`)
  })

  test('the page asks again if its node was still away when the connection came back', async () => {
    await page.until(async () => (await import('/base/roost.js')).roost.status === 'online')
    await page.run(() => {
      const start = setTimeout
      // The check is the function that is due after 15 seconds, and again after five minutes.
      const dueSoon = new Set()
      globalThis.setTimeout = (work, delay, ...more) => {
        if (delay === 15_000) dueSoon.add(work)
        if (delay === 300_000 && dueSoon.has(work)) globalThis.checkLater = work
        return start(work, delay, ...more)
      }
    })
    proxy.fails = path => path === '/'
    proxy.disconnect()
    await page.until(() => Boolean(globalThis.checkLater))
    await page.run(() => globalThis.checkLater())
    proxy.versions = [real, 'eeeeeeeeeeee']
    proxy.fails = () => false
    await page.run(() => globalThis.checkLater())
    assert.match(await page.run(async () => (await caches.match('./')).text()), /eeeeeeeeeeee/)
  })
})
