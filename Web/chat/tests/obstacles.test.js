import { Buffer } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { signUp } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { Browser, Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const PORT = 21_760
const BLOCKED = 'a proxy in front of it blocks'

describe('behind a proxy', { skip, timeout: 600_000 }, () => {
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
    proxy.fails = () => false
    proxy.dropsUpgrade = false
    await page.run(() => $('roost-connection button')?.click())
    await page.seeNo('No connection')
  })

  test('a file that it refuses fails with the reason', async () => {
    await page.visit(`${proxy.url}/#@${username}`)
    await page.send('A note')
    await page.see('roost-message [data-state]:not([data-state=sending])')
    for (const [status, reason] of [[413, 'refuses anything this large'], [403, 'status 403'], [504, 'being cut off']]) {
      proxy.answers = ({ url }) => url.startsWith('/files/') && [status, {}, '<h1>nginx</h1>'] || undefined
      await Scene.prototype.drop.call({ page }, `${status}.txt`, 'text/plain', Buffer.from('words'))
      await page.see('roost-tray', `${status}.txt`)
      await page.send('A file')
      await page.see('roost-message.failed', reason)
    }
  })

  for (const [name, refusal] of Object.entries({
    'redirects': [302, { location: '/gateway/login' }],
    'answers with its login page': [200, { 'content-type': 'text/html' }, '<h1>Company login</h1>'],
    'answers 401': [401, { 'content-type': 'text/html' }, '<h1>Company login</h1>'],
  })) {
    test(`a gateway that ${name} is named, and a reload reaches its login`, async () => {
      await page.until(() => navigator.serviceWorker.controller)
      await page.reload()
      await page.seeInList('(you)')
      await page.until(() => caches.match('/'))
      proxy.answers = ({ url }) =>
        url === '/gateway/login' ? [200, { 'content-type': 'text/html' }, '<h1>Company login</h1>'] : refusal
      // The WebSocket outlasts the gateway's session, so a request finds out.
      await page.showList()
      await page.type('#search', 'note')
      await page.see('roost-connection', 'A gateway in front of the server')
      await page.run(() => void setTimeout(() => $$('roost-connection button')[0].click()))
      await page.reach('h1', 'Company login')
      proxy.answers = () => undefined
      await page.visit(proxy.url)
      await page.seeInList('(you)')
      await page.until(async () => !await caches.match('gateway'))
    })
  }

  test('HTTP Basic is named, and signs nobody out', async () => {
    const challenge = [401, { 'www-authenticate': 'Basic realm="office"' }]
    proxy.answers = ({ headers }) => headers.authorization?.startsWith('Basic') ? undefined : challenge
    // The browser remembers this password, as it does after its prompt.
    await page.visit(`${proxy.url.replace('//', '//office:secret@')}/api/auth`)
    await page.visit(proxy.url)
    await page.type('#search', 'note')
    await page.see('roost-connection', 'HTTP Basic')
    proxy.answers = () => undefined
    await page.reload()
    await page.seeInList('(you)')
  })
})
