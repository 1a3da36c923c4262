// Counts the round trips and requests until the web chat shows a chat or its current list, in Chromium over HTTP/1.1.
//   ROOST=.build/release/roost node Benchmarks/company/page.mjs

import { setTimeout as pause } from 'node:timers/promises'
import { signUp } from '../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../Clients/JavaScript/test/support/cluster.js'
import { Proxy } from '../../Clients/JavaScript/test/support/proxy.js'
import { Browser, Key } from '../../Web/chat/tests/support/browser.js'
import { Relay } from '../failover/relay.mjs'

/** It is so long that the time for computing hardly counts. Handshakes of TCP are not delayed. */
const ROUND_TRIP_MS = 1_200
const PORT = 24_950
const PAGE = `http://127.0.0.1:${PORT}/`

const cluster = await Cluster.start(24_940, { nodes: 1, config: { partitions: 2 } })
/** @type {any} */
const proxy = await Proxy.start(cluster.urls[0], '')
const line = await new Relay().listen('127.0.0.1', PORT, Number(new URL(proxy.url).port))
const browser = await Browser.open(cluster.urls[0])
try {
  const writer = await signUp(cluster.urls, 'writer')
  await writer.connect()
  await (await writer.createGroup({ name: 'Team', people: [] })).send('Hello')
  await count('first visit, with signing in', async () => {
    await browser.visit(PAGE)
    await browser.type('[name=username]', writer.me?.username)
    await browser.type('[name=password]', 'correct horse battery' + Key.Enter)
    await browser.click('roost-conversation')
  })
  for (const visit of ['second visit', 'third visit']) await count(visit, () => browser.reload())
  // A group without messages reaches the page only with its list.
  await browser.visit('about:blank')
  await writer.createGroup({ name: 'Newer', people: [] })
  await writer.close()
  await count('until the list is current', () => browser.visit(PAGE), 'roost-conversation', 'Newer')
} finally {
  await browser.close()
  line.stop()
  proxy.stop()
  await cluster.stop()
}

/** @param {string} name @param {() => Promise<unknown>} visit which ends when an element has the text */
async function count(name, visit, element = 'roost-message', text = 'Hello') {
  line.delay = ROUND_TRIP_MS / 2
  proxy.asked.length = 0
  await visit()
  await browser.see(element, text)
  const [trips, requests] = [await browser.run(() => performance.now()) / ROUND_TRIP_MS, proxy.asked.length]
  for (let before = -1; before < proxy.asked.length; await pause(3 * ROUND_TRIP_MS)) before = proxy.asked.length
  console.log(`${name}: ${trips.toFixed(1)} round trips and ${requests} requests, ${proxy.asked.length} in the end`)
}
