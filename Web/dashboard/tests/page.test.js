import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { after, before, test } from 'node:test'
import { Proxy } from '../../../Clients/JavaScript/test/support/proxy.js'
import { barriers, skip as noAxe } from '../../chat/tests/support/axe.js'
import { Browser, Key, skip } from '../../chat/tests/support/browser.js'
import { overview, says } from './samples.js'

const types = { html: 'text/html', js: 'text/javascript', css: 'text/css', svg: 'image/svg+xml' }
const policy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

/** Nodes that are dead, and what was posted. */
let dead = []
const posted = []
const metrics = { roost_failover_elections_total: 0 }
const message = { id: 'm', sender_id: 'mallory', content: '<b>buy now</b>', poll: { options: ['pills', 'more'] } }
const reports = [{ conversation_id: 'c', seq: 7, reporter_id: 'ann', reason: 'spam', reported_at: 1, message }]
reports[0].reporter_count = 1
const hour = (end) => Array.from({ length: 241 }, (_, index) => ({ at: end - 3_600 + 15 * index, metrics }))

const phone = (user_id, more) => ({ user_id, device_id: 'phone', ...more })
const traces = {
  '/admin/messages/m': {
    ...{ conversation_id: 'c', seq: 7, sender_id: 'mallory', origin_device_id: 'desk', sent_at: 1, replicas: [] },
    ...{ readers: ['ann', 'bob'], devices: [phone('ann'), phone('bob')], devices_unknown: [] },
  },
  '/admin/messages/m/push': { devices: [phone('bob', { outcome: 'dropped', at: 2, explanation: 'BadDeviceToken' })] },
}

/** An admin port with the pages. */
const server = createServer(async (request, response) => {
  if (request.method === 'POST') {
    let body = ''
    for await (const part of request) body += part
    posted.push([request.url, request.headers['content-type'], JSON.parse(body)])
    return response.end('{}')
  }
  if (request.url === '/admin/overview') {
    const running = ['node-1', 'node-2', 'node-3'].filter((id) => !dead.includes(id))
    return response.end(JSON.stringify(overview(Date.now() / 1000, ...running.map((id) => says(id, { dead, metrics })))))
  }
  if (request.url in traces) return response.end(JSON.stringify(traces[request.url]))
  if (request.url === '/admin/team') return response.end(JSON.stringify({ team: { name: 'Acme' } }))
  if (request.url.startsWith('/admin/users?')) {
    return response.end(JSON.stringify([{ username: 'ann' }, { username: 'lukas', joined: false }]))
  }
  if (request.url === '/admin/log') {
    return response.end(JSON.stringify([{ at: 1, level: 'warning', message: 'node-3: link lost', fields: {} }]))
  }
  if (request.url.startsWith('/admin/users/')) return response.end(JSON.stringify({ username: request.url.slice(13) }))
  if (request.url === '/admin/history') {
    return response.end(JSON.stringify({ nodes: [{ node_id: 'node-1', samples: hour(Date.now() / 1000 - 1) }] }))
  }
  if (request.url.split('?')[0] === '/admin/reports') {
    return response.end(JSON.stringify({ count: reports.length, message_count: reports.length, reports }))
  }
  if (request.url === '/admin/reports/c/7') return response.end(JSON.stringify(reports.pop()))
  const path = request.url === '/' ? '/index.html' : request.url
  response.setHeader('content-type', types[path.split('.').at(-1)])
  response.setHeader('content-security-policy', policy)
  response.end(await readFile(new URL(`..${path}`, import.meta.url)))
})

/** @type {Browser} */
let browser
const options = { skip }

before(async () => {
  if (skip) return
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  browser = await Browser.open(`http://127.0.0.1:${server.address().port}/#token=any`)
})
after(async () => {
  await browser?.close()
  server.closeAllConnections()
  server.close()
})

test('the overview begins with the last backup, and who has not joined', options, async () => {
  await browser.see('.essentials [data-key="Last backup"]', 'None')
  assert.equal(await browser.until(() => $('.essentials a')?.textContent), 'lukas')
})

test('a killed node is told, and that it is back', options, async () => {
  await browser.see('main h1', 'All is well')
  dead = ['node-2']
  await browser.see('main h1', 'node-2 is down')
  await browser.see('.happened li', 'node-2 is down')
  dead = []
  await browser.see('main h1', 'All is well')
})

test('with the first node down, copies, elections and headings are still true', options, async () => {
  dead = ['node-1']
  await browser.see('.repairs p', '2 of 3 copies are available.')
  await browser.see('.vitals dd', '2 in 3 min')
  const cells = (tag) => [...document.querySelectorAll(`.rows li:first-child ${tag}`)].map((cell) => cell.textContent)
  assert.deepEqual(await browser.run(cells, 'dt'), ['leads', 'accepted', 'sessions', 'write', 'memory'])
  assert.deepEqual(await browser.run(cells, 'dd'), ['0', '–', '–', '–', '–'])
  dead = []
  await browser.see('main h1', 'All is well')
})

test('what happened before the page was opened is shown', options, () =>
  browser.until(() => document.querySelector('.happened').textContent.includes('node-3: link lost')))

test('the charts have the hour before the page was opened', options, async () => {
  await browser.see('.vitals + .hint', 'The last 60 min.')
  const line = await browser.run(() => document.querySelector('.sparkline .line').getAttribute('d'))
  assert.match(line, /^M-?[0-2][ .].*L300 [\d.]+$/)
})

test('axe finds no barrier', { skip: skip || noAxe }, async () => assert.deepEqual(await barriers(browser), []))

test('a node is removed only after its name was typed', options, async () => {
  await browser.click('.rows a', 'node-3')
  await browser.click('main button.grave')
  await browser.type('dialog input', 'node-' + Key.Enter)
  assert.deepEqual(posted, [])
  await browser.type('dialog input', '3' + Key.Enter)
  await browser.until(() => !document.querySelector('dialog'))
  assert.deepEqual(posted, [['/admin/remove', 'application/json', { node_id: 'node-3', force: 'true' }]])
})

test('a report is shown with its message, and can be closed', options, async () => {
  await browser.click('nav a', 'Reports')
  await browser.see('.reports th', '<b>buy now</b> · pills · more')
  await browser.see('.reports td', 'mallory')
  await browser.see('#reported', '1')
  await browser.click('.reports button', 'Close')
  await browser.click('dialog button', 'Close reports')
  await browser.see('h1', 'No open reports')
})

test('a message says why each device got no push', options, async () => {
  await browser.run(() => void (location.hash = '#/messages/m'))
  await browser.see('tbody tr:first-child', 'has not subscribed')
  await browser.see('tbody tr:last-child', 'BadDeviceToken')
})

test('what has the focus keeps it while the page is drawn anew', options, async () => {
  await browser.click('nav a', 'Overview')
  await browser.run((link) => link.focus(), await browser.see('.rows a'))
  dead = ['node-3']
  await browser.see('main h1', 'node-3 is down')
  assert.equal(await browser.run(() => document.activeElement.textContent), 'node-1')
})

test('the page breaks none of its own rules', options, async () => assert.deepEqual(await browser.complaints(), []))

test('it works under a path that a proxy strips', options, async (context) => {
  const proxy = await Proxy.start(`http://127.0.0.1:${server.address().port}`, '/roost')
  context.after(() => proxy.stop())
  await browser.inAnotherTab(async () => {
    await browser.visit(`${proxy.url}/roost/#/reports&token=any`)
    await browser.see('h1', 'No open reports')
  })
  assert.deepEqual(proxy.asked.filter((path) => !path.startsWith('/roost/')), [])
})
