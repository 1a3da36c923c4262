import { after, before, describe, test } from 'node:test'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const BLOCKED = 'a proxy in front of it blocks'

describe('behind a proxy that drops the upgrade', { skip, timeout: 600_000 }, () => {
  let scene, page, proxy

  before(async () => {
    ;({ page } = scene = await Scene.start(21_760))
    proxy = await Proxy.start(scene.cluster.urls[0], '')
  })
  after(() => Promise.all([scene?.stop(), proxy?.stop()]))

  test('a first sign-in blames the proxy, and goes on once that is mended', async () => {
    proxy.dropsUpgrade = true
    await page.visit(proxy.url)
    await page.type('[name=username]', scene.ann.me.username)
    await page.type('[name=password]', 'correct horse battery' + Key.Enter)
    await page.see('#stuck', BLOCKED)
    proxy.dropsUpgrade = false
    await page.see('#app')
  })

  test('the open chat blames the proxy only while the server answers', async () => {
    proxy.dropsUpgrade = true
    await page.reload()
    await page.see('roost-connection', BLOCKED)
    proxy.fails = () => true
    await page.see('roost-connection', 'No connection')
  })
})
