#!/usr/bin/env node
// Renews the pictures in docs/images: starts a cluster, lets people chat there, and photographs what a browser shows.
// It needs Debian's fonts-roboto, so that the pictures have the font of an Android phone.
//   ROOST=.build/release/roost Web/screenshots.mjs
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Roost } from '../Clients/JavaScript/client.js'
import { Cluster, binary } from '../Clients/JavaScript/test/support/cluster.js'
import { setUpTeam } from '../Clients/JavaScript/test/support/teams.js'
import { Browser, Key, PHONE } from './chat/tests/support/browser.js'

const PASSWORD = 'correct horse battery'
const LOAD = ['bench', '--pairs', '20', '--rate', '200', '--duration', '60']
const FONT = 'Roboto'

if (!execFileSync('fc-list', [FONT]).length) throw new Error(`${FONT} is missing: apt install fonts-roboto`)

// Passwords are cheap, since the load needs 40 accounts at once.
const cluster = await Cluster.start(23_500, { config: { cluster: 'dev', security: { scrypt_log_n: 10 } } })
try {
  await chat()
  await dashboard()
} finally {
  await cluster.stop()
}
await shop()

async function chat() {
  const names = ['Alice Moreau', 'Ben Okafor', 'Chloe Lind', 'Daniel Reyes', 'Emma Sato']
  const [alice, ben, chloe, daniel, emma] = await Promise.all(names.map(join))
  await talkElsewhere(alice, ben, daniel, emma)
  const trip = await talkAboutTheLake(alice, ben, chloe, daniel)

  const browser = await open(cluster.urls[0], 960)
  try {
    await browser.type('[name=username]', 'alice')
    await browser.type('[name=password]', PASSWORD + Key.Enter)
    await browser.click('roost-conversation', 'Lake trip')
    for (const reader of [ben, chloe, daniel]) (await reader.open(trip)).markRead()
    await browser.see('roost-message:last-of-type [data-state=read]')
    // No row should look as if the pointer were on it.
    await browser.devTools('Input.dispatchMouseEvent', { type: 'mouseMoved', x: 100, y: 590 })
    const writer = await ben.open(trip)
    await photograph(browser, 'chat', async () => {
      writer.keystroke()
      await browser.see('roost-view header', 'typing')
    })
    await browser.devTools('Input.dispatchMouseEvent', { type: 'mouseMoved', x: 250, y: 20 })
    await resize(browser, PHONE.width, PHONE.height, 1)
    await photograph(browser, 'phone', () => browser.see('roost-view header'), ['light'])
    await setUpTeam(cluster, { name: 'Acme', username: 'alice' })
    await resize(browser, 1_280)
    await browser.click('.team-bar button', 'Manage team')
    await browser.click('summary', 'People')
    await photograph(browser, 'team', () => browser.see('dialog .person', 'Emma Sato'), ['light'])
    // The team has closed registration, which the dashboard's load needs.
    await alice.login('alice', PASSWORD)
    await alice.team.update({ registration: 'open' })
  } finally {
    await browser.close()
    await Promise.all([alice, ben, chloe, daniel, emma].map(person => person.close()))
  }
}

/** An account with a first name as its username, connected. */
async function join(name) {
  const person = new Roost({ nodes: cluster.urls, device: 'phone', threads: true })
  await person.register(name.split(' ')[0].toLowerCase(), PASSWORD)
  await person.updateProfile({ name })
  await person.connect()
  return person
}

async function talkAboutTheLake(alice, ben, chloe, daniel) {
  const { id, invites } = await chloe.createGroup({ name: 'Lake trip', people: ['alice', 'ben'] })
  const say = async (person, message) => (await person.open(id)).send(message)

  const root = await say(chloe, 'Who is coming to the lake on *Saturday*?')
  await daniel.acceptInvite((await invites.create()).code)
  await say(ben, { text: 'Me! I can drive, and there is room for three.', thread: root.seq })
  await say(daniel, { text: 'Count me in.', thread: root.seq })
  const poll = await say(ben, { text: 'When shall we leave?', poll: { options: ['At nine', 'At eleven'] } })
  for (const person of [alice, ben, chloe]) await (await person.open(id)).vote(poll, [0])
  await (await daniel.open(id)).vote(poll, [1])
  const offer = await say(alice, 'I will make sandwiches for everybody 🥪')
  for (const person of [ben, chloe, daniel]) await (await person.open(id)).react(offer, '👍', true)
  return id
}

async function talkElsewhere(alice, ben, daniel, emma) {
  await (await ben.openDirect('alice')).send('Thanks for your help yesterday!')
  await (await alice.openDirect('ben')).send('Any time 🙂')
  const club = await daniel.createGroup({ name: 'Book club', people: ['alice', 'emma'] })
  await club.send('I have finished the first three chapters.')
  const direct = await emma.openDirect('alice')
  await direct.send('The slides are ready.')
  await direct.send('Can you have a look before Monday?')
}

/** A cluster at work, with a backup. */
async function dashboard() {
  execFileSync(binary, ['backup', '--to', 'backups'], { cwd: cluster.directory })
  const load = spawn(binary, [...LOAD, '--servers', cluster.urls.join()], { stdio: ['ignore', 'ignore', 'inherit'] })
  const browser = await open(cluster.dashboardURL(0), 1120)
  try {
    await pause(40_000) // The charts need something to show.
    // The picture ends below the nodes, so that no diagram is cut in half.
    await resize(browser, 1120, await browser.run(() => Math.floor($('.beside').getBoundingClientRect().top)))
    await photograph(browser, 'dashboard', () => browser.see('main h1', 'All is well'))
  } finally {
    await browser.close()
    load.kill()
  }
}

/** The shop of the tutorial, in which Ann has asked a question and Support has answered. */
async function shop() {
  const [folder, url] = [new URL('../docs/guide/shop/', import.meta.url), 'http://127.0.0.1:23529']
  const { auth, hooks: [hook] } = JSON.parse(await readFile(new URL('cluster.json', folder), 'utf8'))
  const own = await Cluster.start(23_520, { nodes: 1, config: { auth, hooks: [{ ...hook, url: `${url}/webhook` }] } })
  const key = execFileSync(binary, ['apikeys', 'create', '--name', 'shop'], { cwd: own.directory, encoding: 'utf8' })
  const server = spawn(process.execPath, [fileURLToPath(new URL('shop.mjs', folder))],
    { cwd: own.directory, env: { ROOST_KEY: key.trim() }, stdio: ['ignore', 'pipe', 'inherit'] })
  await once(server.stdout, 'data')
  const getToken = async () => (await fetch(`${url}/chat-token`, { headers: { cookie: 'user=support' } })).text()
  const support = new Roost({ nodes: own.urls, getToken })
  const browser = await open(url, 800)
  try {
    await resize(browser, 800, 720, 1)
    await browser.click('button', 'Ann')
    await browser.reach('textarea')
    await browser.send('Do you have jasmine tea?')
    await browser.see('.mine:has([data-state=sent], [data-state=delivered])')
    await support.connect()
    await (await support.openDirect('shop:42')).send('Yes, a fresh batch came in this morning.')
    await photograph(browser, 'shop', () => browser.see('roost-message', 'fresh batch'), ['light'])
  } finally {
    server.kill()
    await Promise.all([browser.close(), support.close()])
    await own.stop()
  }
}

/** Sets the page's size in CSS pixels. Unless a scale is given, its picture is 1,280 pixels wide. */
function resize(browser, width, height = width * 0.625, deviceScaleFactor = 1_280 / width) {
  return browser.devTools('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor, mobile: false })
}

async function open(address, width) {
  const browser = await Browser.open(address)
  await resize(browser, width)
  await browser.devTools('Emulation.setScrollbarsHidden', { hidden: true })
  await browser.run(font => {
    document.body.style.fontFamily = font
    document.documentElement.style.setProperty('--roost-font', font)
  }, FONT)
  return browser
}

/** By day and by night. */
async function photograph(browser, name, prepare, schemes = ['light', 'dark']) {
  for (const scheme of schemes) {
    const file = scheme === 'dark' ? `${name}-dark` : name
    const features = [{ name: 'prefers-color-scheme', value: scheme }]
    await browser.devTools('Emulation.setEmulatedMedia', { features })
    await prepare()
    const { data } = await browser.devTools('Page.captureScreenshot')
    await writeFile(new URL(`../docs/images/${file}.png`, import.meta.url), data, 'base64')
  }
}
