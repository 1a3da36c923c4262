#!/usr/bin/env node
// Measures the web pages in Chromium against a real cluster: a first visit, a long chat, and a killed node.
//   ROOST=.build/release/roost Web/measure.mjs [LANGUAGE]
import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { signUp } from '../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key } from './chat/tests/support/browser.js'

const MESSAGES = 10_000
const [language] = process.argv.slice(2)

const limits = { messages_per_second_user: 0, bytes_per_second_user: 0 }
const cluster = await Cluster.start(23_600, { config: { limits } })
const browser = await Browser.open(cluster.urls[0], language)
try {
  await firstVisit(await fillChat())
  await longChat()
  await killedNode()
} finally {
  await browser.close()
  await cluster.stop()
}

async function fillChat() {
  const writer = await signUp(cluster.urls, 'writer')
  await writer.connect()
  const chat = await writer.createGroup({ name: 'Long', people: [] })
  const send = number => chat.send(`#${number} ${'and so on '.repeat(number % 20)}`)
  for (let first = 1; first <= MESSAGES; first += 250) {
    await Promise.all(Array.from({ length: 250 }, (_, index) => send(first + index)))
    // A line between the messages.
    await chat.rename(`Long ${first}`)
  }
  await writer.close()
  return writer.me.username
}

async function firstVisit(username) {
  console.log(`first visit: ${await browser.loadedBytes()} bytes up to the sign-in`)
  await browser.type('[name=username]', username)
  await browser.type('[name=password]', 'correct horse battery' + Key.Enter)
  await browser.click('roost-conversation')
  await browser.see('roost-message', `#${MESSAGES}`)
  await browser.run(async () => void await navigator.serviceWorker.ready) // it is registered last
  console.log(`first visit: ${await browser.loadedBytes()} bytes with an open chat`)
}

/** Scrolls up to the first message. Processor time of the page says more than the clock on a machine that is busy. */
async function longChat() {
  await browser.devTools('Performance.enable', { timeDomain: 'threadTicks' })
  const busy = async () =>
    (await browser.devTools('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration').value * 1e3
  for (let oldest = MESSAGES; oldest > 1;) {
    const before = await busy()
    const seen = await browser.run(scrollUp)
    const cost = ((await busy() - before) / seen.frames).toFixed(1)
    console.log(`scrolled to #${seen.oldest}: ${cost} ms a frame, ${seen.shown} in the page, ${seen.jumps} jumps`)
    oldest = seen.oldest
  }
}

/** In the page: half a screen in each frame, for ten seconds. */
async function scrollUp() {
  const view = $('roost-messages .view')
  const items = view.querySelector('[role=list]').children
  const oldest = () => Number(/\d+/.exec($('roost-message').message.text))
  let [frames, jumps] = [0, 0]
  for (const end = performance.now() + 10_000; performance.now() < end && oldest() > 1; frames++) {
    view.scrollTop -= view.clientHeight / 2
    const watched = [...items].find(item => item.getBoundingClientRect().top > 200)
    const { top } = watched.getBoundingClientRect()
    await new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)))
    if (Math.abs(watched.getBoundingClientRect().top - top) > 1) jumps++
  }
  return { frames, jumps, shown: items.length, oldest: oldest() }
}

async function killedNode() {
  await browser.visit(cluster.dashboardURL(0))
  for (const index of [1, 2, 1]) {
    await browser.see('.rows', 'node-3')
    await pause(10_000 + Math.random() * 500)
    await browser.run(() => document.querySelectorAll('.happened li').forEach(line => { line.isOld = true }))
    const killed = Date.now()
    cluster.kill(index)
    await browser.until(news => [...document.querySelectorAll('.happened li')]
      .some(line => !line.isOld && line.textContent.match(news)), `node-${index + 1} (does not|is down|has started)`)
    console.log(`kill -9: on the dashboard after ${Date.now() - killed} ms`)
  }
}
