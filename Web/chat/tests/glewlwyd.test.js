import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import { signUp, until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster, binary } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key } from './support/browser.js'
import { Glewlwyd, skip as noProvider } from './support/glewlwyd.js'
import { skip as noScene } from './support/scene.js'

const [NODE, PROVIDER] = [23_530, 23_535]
const CHAT = `http://127.0.0.1:${NODE}/`

describe('a company moves to a real identity provider', { skip: noScene || noProvider, timeout: 600_000 }, () => {
  const provider = new Glewlwyd()
  let cluster, page, ann

  before(async () => {
    ;[page] = await Promise.all([Browser.open('about:blank'), provider.start(PROVIDER)])
    await provider.addUser('una', 'Úna Ní Bhriain')
    const login = { label: 'Acme', ...await provider.register('roost', CHAT), lifetime_seconds: 60 }
    login.admit_everybody = true
    const issuers = [{ name: 'acme', issuer: provider.issuer, user_claim: 'email', login }]
    const config = { partitions: 2, auth: { issuers }, timing: { http_timeout_ms: 60_000 } }
    cluster = await Cluster.start(NODE, { nodes: 1, config })
    await (ann = await signUp(cluster.urls, 'ann')).connect()
  })
  after(async () => {
    await Promise.all([page?.close(), ann?.close(), provider.stop()])
    await cluster?.stop()
  })

  const users = (...words) => String(execFileSync(binary, ['users', ...words], { cwd: cluster.directory }))
  const me = () => page.run(async () => (await import('/base/roost.js')).roost.me)

  /** A script that waits would end with its page, so this asks again and again. */
  async function reach(selector) {
    for (const end = Date.now() + 120_000; Date.now() < end;) {
      if (await page.run(selector => $$(selector).some(each => each.checkVisibility()), selector).catch(() => 0)) return
      await new Promise(resolve => setTimeout(resolve, 200))
    }
    await page.see(selector)
  }

  async function signIn({ withPassword }) {
    await reach('.providers button')
    await page.click('.providers button')
    if (withPassword) {
      await reach('#password')
      if (await page.run(() => !$('#username').value)) await page.type('#username', 'una')
      await page.type('#password', `password${Key.Enter}`)
    }
    await reach('[title^="Continue"]')
    await page.click('[title^="Continue"]')
  }

  test('a linked account keeps its chats, and an expiry keeps its draft and its agent', async () => {
    const chat = await ann.createGroup({ name: 'Chess', people: [] })
    users('link', '--username', ann.me.username, '--to', 'acme:una@acme.example')
    await provider.consent('una', 'roost')
    await page.visit(`${CHAT}#${chat.id}`)
    await signIn({ withPassword: true })
    await reach('textarea')
    await page.type('textarea', 'half a thought')
    const { token } = await page.run(async () =>
      (await import('/base/roost.js')).roost.agentTokens.create({ name: 'a' }))
    await until(ann, () => ann.me.name === 'Úna Ní Bhriain')
    // Glewlwyd refuses `prompt=none` without the former ID token, which Roost does not keep. So it takes a click.
    await reach('.providers button')
    assert.equal(await page.run(() => $('.providers [role=alert]').textContent), '')
    await signIn({ withPassword: false })
    await reach('textarea')
    assert.equal(await page.run(() => $('textarea').value), 'half a thought')
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'ping' })
    assert.equal((await fetch(`${CHAT}mcp`, { method: 'POST', headers, body })).status, 200)
  })

  test('after signing out the provider asks again, and a deleted person can be let back in', async () => {
    const { id } = ann.me
    await page.click('[data-show=settings]')
    await page.click('dialog > button', 'Sign out')
    // The draft of the test before is still here.
    await page.click('.ask button', 'Sign out anyway')
    await reach('.providers button')
    await ann.deleteAccount('correct horse battery')
    await signIn({ withPassword: true })
    await reach('.providers [role=alert]:not(:empty)')
    await page.see('.providers', 'Your account is disabled')
    users('readmit', '--username', 'acme:una@acme.example')
    await signIn({ withPassword: true })
    await reach('#app')
    assert.notEqual((await me()).id, id)
  })
})
