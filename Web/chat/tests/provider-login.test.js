import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, request as forward } from 'node:http'
import { connect } from 'node:net'
import { after, before, describe, test } from 'node:test'
import { signUp } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key } from './support/browser.js'
import { Provider, skip as noProvider } from './support/provider.js'
import { skip as noScene } from './support/scene.js'

const [NODES, PROVIDER, PROXY] = [22_400, 22_410, 22_411]
const [CHAT, DASHBOARD] = ['chat', 'ops'].map(path => `http://127.0.0.1:${PROXY}/${path}/`)
const AGAIN = 'This sign-in has expired or was not begun in this tab'

/** Serves the first node under two paths, but gives the end of each login to the second. Notes which ports got those. */
function proxyTo(cluster, finishers) {
  const route = ({ url }) => {
    const [, name, path] = /^\/([^/]*)(.*)/.exec(url)
    const isFinish = path.endsWith('/login/finish')
    const { port } = new URL((name === 'ops' ? cluster.adminURLs : cluster.urls)[isFinish ? 1 : 0])
    if (isFinish) finishers.add(Number(port))
    return { host: '127.0.0.1', port, path: path || '/' }
  }
  return createServer((request, response) => {
    const headers = { ...request.headers, 'x-forwarded-for': '127.0.0.1' }
    request.pipe(forward({ ...route(request), method: request.method, headers }, answer => {
      answer.pipe(response.writeHead(answer.statusCode, answer.headers))
    }).on('error', () => response.destroy()))
  }).on('upgrade', (request, socket) => {
    const { host, port, path } = route(request)
    const node = connect(port, host).on('error', () => socket.destroy())
    const headers = Object.entries(request.headers).map(([name, value]) => `${name}: ${value}\r\n`)
    node.write(`GET ${path} HTTP/1.1\r\n${headers.join('')}\r\n`)
    socket.on('error', () => node.destroy()).pipe(node).pipe(socket)
  })
}

describe('signing in at an identity provider', { skip: noScene || noProvider, timeout: 600_000 }, () => {
  const finishers = new Set()
  let provider, cluster, proxy, page, bob, chess

  before(async () => {
    ;[provider, page] = await Promise.all([Provider.start(PROVIDER), Browser.open('about:blank')])
    const client = await provider.register([CHAT, DASHBOARD])
    await provider.addUser('ann@acme.example', { name: 'Ann Müller' })
    await provider.addUser('eve', { groups: ['staff', 'ops'] })
    const login = { label: 'Acme', ...client, admit_everybody: true, operators: { groups: 'ops' } }
    const issuers = [
      { name: 'acme', issuer: provider.url, login },
      { name: 'typo', issuer: `${provider.url}/`, login: { label: 'Typo', client_id: 'roost' } },
    ]
    // On a busy machine, the provider takes its time.
    const config = { partitions: 2, auth: { issuers }, timing: { http_timeout_ms: 60_000 } }
    cluster = await Cluster.start(NODES, { nodes: 2, config })
    await once(proxy = proxyTo(cluster, finishers).listen(PROXY, '127.0.0.1'), 'listening')
    bob = await signUp(cluster.urls, 'bob')
    await bob.connect()
    chess = await bob.createGroup({ name: 'Chess', people: [] })
  })
  after(async () => {
    await Promise.all([page?.close(), bob?.close(), provider?.stop()])
    proxy?.close().closeAllConnections()
    await cluster?.stop()
  })

  /** Does something that loads another page, and returns its address. A script that waits would end with the old page. */
  async function navigate(work) {
    await page.run(() => { globalThis.isOld = true })
    await work()
    for (const end = Date.now() + 90_000; Date.now() < end;) {
      const url = await page.run(() => !globalThis.isOld && location.href).catch(() => null)
      if (url) return new URL(url)
    }
    assert.fail('the browser has stayed on its page')
  }
  const begin = () => navigate(() => page.click('button', 'Sign in with Acme'))
  const enter = sub => navigate(() => page.type('[name=sub]', sub + Key.Enter))

  /** The button of the settings may load the page twice, so this does without it. */
  async function signOut() {
    await navigate(() => page.run(() => {
      import('/base/roost.js').then(({ roost }) => roost.logout())
    }))
    await page.see('.providers')
  }

  test('a refusal is told, and the invite stays', async () => {
    const { code } = await chess.invites.create()
    await page.visit(`${CHAT}#invite=${code}`)
    await begin()
    await navigate(() => page.click('button', 'Deny'))
    await page.see('.providers [role=alert]', 'Acme has not signed you in')
    await page.see('.invitation', 'Chess')
  })

  test('the form has no barriers', { skip: noAxe }, async () => assert.deepEqual(await barriers(page), []))

  test('a wrong state or nonce signs nobody in', async () => {
    for (const [field, words] of [['state', AGAIN], ['nonce', "the ID token's nonce"]]) {
      const url = await begin()
      url.searchParams.set(field, 'another')
      await page.visit(await provider.authorize(url, 'ann@acme.example'))
      if (field === 'nonce') await page.click('.providers summary', 'Details')
      await page.see('.providers [role=alert]', words)
    }
  })

  test('a wrong issuer and a browser without storage are told', async () => {
    await page.click('button', 'Sign in with Typo')
    await page.see('.providers [role=alert]', 'Typo does not work')
    await page.click('.providers summary', 'Details')
    await page.see('.providers [role=alert]', `calls itself ${provider.url}: set issuer`)
    await page.run(() => { Storage.prototype.setItem = () => { throw new DOMException('', 'SecurityError') } })
    await page.click('button', 'Sign in with Acme')
    await page.see('.providers [role=alert]', 'allow this site to save data')
    await page.reload()
  })

  test('a login is begun at one node and ended at another, in the group that the link was for', async () => {
    await begin()
    await enter('ann@acme.example')
    await page.see('roost-view header', 'Chess')
    await page.see('roost-event', 'joined')
    const me = await page.run(async () => (await import('/base/roost.js')).roost.me)
    assert.deepEqual([me.username, me.name], ['acme:ann@acme.example', 'Ann Müller'])
    assert.equal(await page.run(() => location.search), '')
    assert.deepEqual([...finishers], [NODES + 3])
  })

  test("somebody else's login cannot be planted by a link, and its code works once, at its own address", async () => {
    const post = (path, body) => fetch(`${CHAT}api/login/${path}`, { method: 'POST', body: JSON.stringify(body) })
      .then(answer => answer.json())
    const { ticket, url } = await post('begin', { issuer: 'acme', redirect_uri: CHAT })
    const link = await provider.authorize(url, 'mallory')
    await page.inAnotherTab(async () => {
      await page.visit(link)
      await page.see('#app')
      const me = await page.run(async () => (await import('/base/roost.js')).roost.me)
      assert.equal(me.username, 'acme:ann@acme.example')
    })
    assert.equal((await post('finish', { ticket, url: link.replace(CHAT, DASHBOARD) })).code, 'wrong_return_address')
    assert.equal((await post('finish', { ticket, url: link })).username, 'acme:mallory')
    assert.equal((await post('finish', { ticket, url: link })).code, 'code_refused')
  })

  test("an operator's invite leads a new user into its groups", async () => {
    const body = JSON.stringify({ max_uses: 1, conversation_ids: [chess.id] })
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
    const { code } = await (await fetch(`${cluster.adminURLs[0]}/admin/invites`, options)).json()
    await page.click('#sidebar [data-show=settings]')
    await page.see('dialog button', 'Sign out')
    await page.seeNo('Delete account')
    await signOut()
    await page.visit(`${CHAT}#invite=${code}`)
    await page.see('sign-in p', 'You are invited')
    await begin()
    await enter('cem')
    await page.see('roost-view header', 'Chess')
    assert.equal(await page.run(() => location.hash), `#${chess.id}`)
  })

  test('only an operator gets into the dashboard, at the page that they came for', async () => {
    await page.visit(`${DASHBOARD}#/keys`)
    await begin()
    await enter('ann@acme.example')
    await page.see('.refusal', 'you are not an operator')
    await begin()
    await enter('eve')
    await page.see('#cluster', 'as node-1 sees it')
    await page.see('nav [aria-current]', 'Keys')
    assert.ok(finishers.has(NODES + 5))
  })

  test('a guest link comes with a warning, until single sign-on needs an invite', async () => {
    async function chooseGuests() {
      await page.click('summary', 'Invite people')
      await page.type('dialog select', 'Guests')
      await page.see('dialog small', 'creates a guest account')
    }
    await setUpTeam(cluster, { name: 'Acme', username: 'acme:cem' })
    await page.visit(CHAT)
    await page.click('.team-bar button', 'Manage team')
    await chooseGuests()
    await page.see('.warning', 'first signs in with Acme without this link')
    await page.click('summary', 'Sign-up and security')
    await page.click('.option', 'Single sign-on needs an invite')
    await page.seeNote('Saved')
    await chooseGuests()
    assert.ok(await page.run(() => $('dialog .warning').hidden))
  })

  test('a newcomer is then told that they need an invite', async () => {
    await signOut()
    await begin()
    await enter('dan')
    await page.see('.providers [role=alert]', 'You need an invite to join this team.')
  })

  test('somebody who signs on with a link that does not admit them is told why', async () => {
    await chess.ban(chess.members.find(({ username }) => username === 'acme:ann@acme.example').id)
    await page.visit(`${CHAT}#invite=${(await chess.invites.create()).code}`)
    await page.see('.invitation', 'Chess')
    await begin()
    await enter('ann@acme.example')
    await page.see('dialog .error', 'You are banned from this group.')
  })
})
