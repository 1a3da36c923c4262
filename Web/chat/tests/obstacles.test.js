import { after, before, describe, test } from 'node:test'
import { signUp } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { Browser, Key } from './support/browser.js'
import { skip } from './support/scene.js'

const PORT = 21_760
const BLOCKED = 'a proxy in front of it blocks'

describe('behind a proxy that drops the upgrade', { skip, timeout: 600_000 }, () => {
  let cluster, page, proxy, username

  before(async () => {
    proxy = await Proxy.start(`http://127.0.0.1:${PORT}`, '')
    // Without the URL, the page would learn the node's own address, and bypass the proxy.
    cluster = await Cluster.start(PORT, { nodes: 1, config: { partitions: 2 }, clientURL: proxy.url })
    const ann = await signUp(cluster.urls, 'ann')
    await ann.connect()
    username = ann.me.username
    await ann.close()
    page = await Browser.open('about:blank')
  })
  after(() => Promise.all([page?.close(), cluster?.stop(), proxy?.stop()]))

  test('a first sign-in blames the proxy, and goes on once that is mended', async () => {
    proxy.dropsUpgrade = true
    await page.visit(proxy.url)
    await page.type('[name=username]', username)
    await page.type('[name=password]', 'correct horse battery' + Key.Enter)
    await page.see('#stuck', BLOCKED)
    proxy.dropsUpgrade = false
    await page.see('#app')
  })

  test('the open chat blames the proxy only while the server answers', async () => {
    proxy.dropsUpgrade = true
    proxy.disconnect()
    await page.see('roost-connection', BLOCKED)
    proxy.fails = () => true
    await page.see('roost-connection', 'No connection')
  })
})
