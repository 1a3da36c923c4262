import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Roost } from '../../../Clients/JavaScript/client/api/roost.js'
import { signUp, until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key } from './support/browser.js'
import { Provider, skip as noProvider } from './support/provider.js'
import { skip as noScene } from './support/scene.js'
import { expireToken, storedByPage } from './support/storage.js'

const [NODE, PROVIDER] = [23_540, 23_545]
const CHAT = `http://127.0.0.1:${NODE}/`

describe('a single sign-on that expires', { skip: noScene || noProvider, timeout: 600_000 }, () => {
  const clients = []
  let provider, cluster, page, bob, chess

  before(async () => {
    ;[provider, page] = await Promise.all([Provider.start(PROVIDER), Browser.open('about:blank')])
    const login = { label: 'Acme', ...await provider.register([CHAT]), admit_everybody: true }
    const issuers = [{ name: 'acme', issuer: provider.url, login }]
    const config = { partitions: 2, auth: { issuers }, timing: { http_timeout_ms: 60_000 } }
    cluster = await Cluster.start(NODE, { nodes: 1, config })
    clients.push(bob = await signUp(cluster.urls, 'bob'))
    await bob.connect()
    await page.visit(CHAT)
    await signOnByHand('ann')
    chess = await bob.createGroup({ name: 'Chess', people: [(await me()).id] })
    await chess.send('a secret move')
    await page.click('roost-conversation', 'Chess')
  })
  after(async () => {
    await Promise.all([page?.close(), provider?.stop(), ...clients.map(client => client.close())])
    await cluster?.stop()
  })

  const me = () => page.run(async () => (await import('/base/roost.js')).roost.me)
  const signOnRecord = () => page.run(() => JSON.parse(localStorage['roost.sign-on'] ?? 'null'))
  const changeRecord = change => page.run(change => {
    localStorage['roost.sign-on'] = JSON.stringify({ ...JSON.parse(localStorage['roost.sign-on'] ?? '{}'), ...change })
  }, change)
  const reachNewPage = () => page.reach('body:not(.old) roost-chat')

  async function signOnByHand(sub) {
    await provider.know(sub)
    await page.click('button', 'Sign in with Acme')
    await page.reach('[name=sub]')
    await page.type('[name=sub]', sub + Key.Enter)
    await page.reach('#app')
  }

  /** Signs on without a browser, as another device does. */
  async function signOnElsewhere(sub) {
    const body = JSON.stringify({ issuer: 'acme', redirect_uri: CHAT })
    const { ticket, url } = await (await fetch(`${CHAT}api/login/begin`, { method: 'POST', body })).json()
    const client = new Roost({ nodes: cluster.urls })
    clients.push(client)
    await client.finishLogin({ ticket, url: await provider.authorize(url, sub) })
    await client.connect()
    return client
  }

  /** Lets the sign-on expire under the open page. */
  async function expire(madeAt = 0) {
    await changeRecord({ madeAt })
    await page.run(async () => (await import('/base/roost.js')).roost.close())
    await page.run(expireToken)
    await page.run(() => document.body.classList.add('old'))
    await page.run(async () => void (await import('/base/roost.js')).roost.connect().catch(() => {}))
  }

  /** Ends a call, and has the page check for a quiet moment more often than it would by itself. */
  async function letPageLeave() {
    await page.run(() => {
      document.body.classList.add('old')
      globalThis.hangUp?.()
      setInterval(() => dispatchEvent(new Event('online')), 500)
    })
    await reachNewPage()
    await page.see('roost-view header', 'Chess')
  }

  /** Runs `work`, and checks how often the browser has gone to the provider by itself. */
  async function withTrips(count, work) {
    const before = await provider.silentRequests()
    await work()
    assert.equal(await provider.silentRequests() - before, count)
  }

  test('is replaced without a click, in the same chat, with its draft and its unsent message', async () => {
    await page.see('roost-message', 'a secret move')
    await withTrips(1, async () => {
      await page.run(async () => (await import('/base/roost.js')).roost.suspend())
      await page.send('not sent yet', 'half a thought')
      await page.see('roost-message [data-state=sending]')
      await expire()
      await reachNewPage()
      await page.see('roost-view header', 'Chess')
      await until(chess, () => chess.messages.at(-1).text === 'not sent yet')
    })
    assert.equal(await page.run(() => $('textarea').value), 'half a thought')
  })

  test('is replaced in its last hours, but not during a call in any tab', async () => {
    const { madeAt, replaceAt } = await signOnRecord()
    assert.equal(replaceAt - madeAt, 18 * 3_600_000)
    await withTrips(1, async () => {
      await page.reload()
      await page.see('textarea')
      await page.run(() => new Promise(held => navigator.locks.request('roost.call', { mode: 'shared' }, () =>
        new Promise(release => held(void (globalThis.hangUp = release))))))
      await changeRecord({ replaceAt: 1 })
      // The page asks for the lock, and has its answer before a later request gets one.
      await page.run(async () => {
        await import('/shell/sign-in/sign-on-again.js')
        dispatchEvent(new Event('online'))
        await navigator.locks.query()
      })
      assert.equal((await signOnRecord()).replaceAt, 1)
      await letPageLeave()
    })
    assert.ok((await signOnRecord()).replaceAt >= replaceAt)
  })

  test('serves until its end if the provider wants the user before that', () => withTrips(1, async () => {
    await provider.know(null)
    await changeRecord({ replaceAt: 1 })
    await letPageLeave()
    assert.equal((await signOnRecord()).replaceAt, null)
  }))

  test('leads to the sign-in page, once and without an error, if the provider wants the user', async () => {
    await withTrips(1, async () => {
      await expire()
      await page.reach('sign-in', 'Your sign-in has expired.')
      assert.deepEqual(await page.run(() => $$('[role=alert].error').map(each => each.textContent)), ['', ''])
      await page.reload()
      await page.see('sign-in', 'Your sign-in has expired.')
    })
    await signOnByHand('ann')
    await page.see('roost-view header', 'Chess')
    assert.equal(await page.run(() => $('textarea').value), 'half a thought')
  })

  test('is not replaced if it has ended at once, which would happen again', async () => {
    await withTrips(0, async () => {
      await expire(Date.now() + 25_000)
      await page.reach('sign-in', 'Your sign-in has expired.')
    })
    await signOnByHand('ann')
  })

  test('waits on the sign-in page until the provider can be reached', async () => {
    const unblock = await page.block(`${provider.url}/*`)
    await withTrips(0, async () => {
      await expire()
      await page.reach('sign-in', 'Your sign-in has expired.')
    })
    await unblock()
    await page.run(() => dispatchEvent(new Event('online')))
    await page.reach('roost-view header', 'Chess')
  })

  test('leaves nothing of its user if another one comes back from the provider', async () => {
    const ann = await me()
    await page.press('a secret move', '👍')
    await provider.know('ben')
    await expire()
    await reachNewPage()
    assert.equal((await me()).username, 'acme:ben')
    const { text } = await page.run(storedByPage)
    assert.deepEqual([ann.id, 'acme:ann', chess.id, 'secret', 'thought', '👍'].filter(one => text.includes(one)), [])
  })

  for (const [how, end] of Object.entries({
    'was removed': async desk => desk.removeDevice((await desk.devices()).find(({ current, signedIn, online }) =>
      !current && signedIn && online).id),
    'was signed out everywhere': desk => desk.logout({ everywhere: true }),
  })) {
    test(`is not replaced on a device that ${how}, where the provider then asks`, async () => {
      const desk = await signOnElsewhere('ben')
      await withTrips(0, async () => {
        await changeRecord({ madeAt: 0 })
        await end(desk)
        await page.reach('sign-in', 'You have been signed out.')
      })
      await desk.close()
      assert.equal(await signOnRecord(), null)
      await page.click('button', 'Sign in with Acme')
      await page.reach('[name=sub]')
      assert.match(await page.run(() => location.search), /prompt=login/)
      await page.type('[name=sub]', `ben${Key.Enter}`)
      await page.reach('#app')
    })
  }

  test('is not replaced after the user has signed out', () => withTrips(0, async () => {
    await changeRecord({ madeAt: 0 })
    await page.click('[data-show=settings]')
    await page.click('dialog > button', 'Sign out')
    await page.reach('sign-in')
    assert.equal(await signOnRecord(), null)
  }))

  for (const [sub, hasChats] of [['cem', true], ['dan', false]]) {
    test(`pauses a linked device ${hasChats ? 'with' : 'without'} chats, which lets its user sign on`, async () => {
      const desk = await signOnElsewhere(sub)
      if (hasChats) await desk.createGroup({ name: 'Tea', people: [] })
      const offer = await desk.createLinkCode()
      await page.visit('about:blank')
      await page.visit(`${CHAT}#link=${offer.code}`)
      await page.see('.link-digits')
      await offer.approve()
      await page.see('#app')
      if (hasChats) await page.until(`async () => (await (${storedByPage})()).text.includes('"Tea"')`)
      await desk.logout()
      await page.reload()
      const notice = hasChats ? 'roost-connection' : ':is(#waiting, roost-connection)'
      await page.see(notice, 'This device is paused')
      await page.click(`${notice} button`, 'Sign in')
      await page.reach('[name=sub]')
      await page.type('[name=sub]', sub + Key.Enter)
      await page.reach('#app')
      await page.until(async () => (await import('/base/roost.js')).roost.status === 'online')
      await page.seeNo('paused')
      await page.click('[data-show=settings]')
      await page.click('dialog > button', 'Sign out')
      await page.reach('sign-in')
    })
  }
})
