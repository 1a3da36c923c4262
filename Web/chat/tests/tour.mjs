#!/usr/bin/env node
// Goes through the screens of the chat, the element and the dashboard as a newcomer, and photographs each in both
// themes. A node is killed on the way. ROOST_BROWSER and ROOST_SCREEN choose as they do for the tests.
//   ROOST=.build/release/roost Web/chat/tests/tour.mjs FOLDER [LANGUAGE]
import { Buffer, File } from 'node:buffer'
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import process from 'node:process'
import { Roost } from '../../../Clients/JavaScript/client.js'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key } from './support/browser.js'
import { wordsOf } from './support/languages.js'
import { film } from './support/pictures.js'

const PASSWORD = 'correct horse battery'
const [folder, language = 'en'] = process.argv.slice(2)
if (!folder) throw new Error('usage: Web/chat/tests/tour.mjs FOLDER [LANGUAGE]')
const words = wordsOf(language)
const t = (/** @type {string} */ english) => words[english] ?? english

await mkdir(folder, { recursive: true })
const limits = { messages_per_second_user: 0, calls_per_second_user: 0 }
const cluster = await Cluster.start(23_700, { config: { partitions: 4, auth: { registration: 'closed' }, limits } })
const [home] = cluster.urls
const page = await Browser.open('about:blank', language)
const [ben, noor] = [new Roost({ nodes: cluster.urls }), new Roost({ nodes: cluster.urls })]
let pictures = 0
try {
  const invite = await emptyDashboard()
  await signUp(invite)
  await ownGroup()
  const trip = await fullGroup()
  await settings()
  await inAnotherPage(trip)
  await fullDashboard(trip)
} finally {
  await Promise.all([page.close(), ben.close(), noor.close()])
  await cluster.stop()
}

/** Waits for something, and photographs the screen. @param {string} name @param {string} selector */
async function look(name, selector, text = '') {
  await page.see(selector, text)
  const number = String(++pictures).padStart(2, '0')
  for (const theme of ['dark', 'light']) {
    await page.useTheme(theme)
    await writeFile(`${folder}/${number}-${name}-${theme}.png`, await page.screenshot(), 'base64')
  }
}

/** The same, and closes the dialogs. @param {string} name @param {string} selector */
async function lookAndClose(name, selector, text = '') {
  await look(name, selector, text)
  await page.run(() => $$('dialog').forEach(dialog => dialog.close()))
  await page.until(() => !$('dialog') && (!history.state || history.state.depth === (location.hash ? 1 : 0)))
}

/** @param {string} entry of the open chat's menu */
async function choose(entry) {
  await page.click('[data-part=more]')
  await page.click('.menu button', t(entry))
}

/** @param {string} [tile] */
async function newChat(tile) {
  await page.showList()
  await page.click('#sidebar header [data-show=new-chat]')
  if (tile) await page.click('.tiles button', t(tile))
}

/** @returns {Promise<string>} the code of a sign-up link */
async function emptyDashboard() {
  await page.visit(cluster.dashboardURL(0, '/reports'))
  await look('no-reports', 'h1', 'No open reports')
  await page.click('nav a', 'People')
  await look('no-people', '.people p', 'Nobody has signed up yet')
  await page.click('.tools button', 'Invite')
  await look('sign-up-link', 'dialog button', 'Create link')
  await page.click('dialog button', 'Create link')
  await look('sign-up-link-made', 'dialog code')
  return await page.run(() => $('dialog code').textContent.split('#invite=')[1])
}

/** @param {string} code */
async function signUp(code) {
  await page.visit(home)
  await look('sign-in', 'sign-in [data-part=closed]')
  await page.visit(`${home}/#invite=${code}`)
  await page.see('[autocomplete=new-password]')
  await page.type('[name=username]', 'alice')
  await page.type('[name=password]', PASSWORD.slice(0, 7) + Key.Enter)
  await look('sign-up', '[data-part=error]')
  await page.type('[name=password]', PASSWORD.slice(7) + Key.Enter)
  await look('first-screen', '.welcome')
  await newChat()
  await lookAndClose('nobody', 'roost-people .empty')
  await newChat('Open groups')
  await lookAndClose('no-open-groups', 'dialog .empty:not(:empty)')

  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"max_uses":2}' }
  const invite = (await (await fetch(`${cluster.adminURLs[0]}/admin/invites`, request)).json()).code
  for (const [person, username, name] of [[ben, 'ben', 'Ben Okafor'], [noor, 'noor', 'نور الهدى']]) {
    await person.register(username, PASSWORD, { invite })
    await person.updateProfile({ name })
    await person.connect()
  }
  for (const name of ['Chess', 'نادي القراءة']) {
    await (await ben.createGroup({ name, people: ['noor'] })).setRules({ visibility: 'open' })
  }
  await page.reload()
  await look('first-screen-groups', '.welcome .person', 'Chess')
  await newChat('Open groups')
  await lookAndClose('open-groups', 'dialog .person')
}

async function ownGroup() {
  await newChat('New group')
  await page.type('roost-people input', 'ben')
  await look('new-group', 'roost-people .person')
  await page.type('dialog [name=name]', `Garden${Key.Enter}`)
  await page.click('dialog button', t('Create link'))
  await page.see('.link-box figure:has(svg)')
  const code = await page.run(() => $('.link-box input').value.split('#invite=')[1])
  await lookAndClose('link', '.link-box figure:has(svg)')
  await look('empty-chat', 'roost-view header', 'Garden')
  for (const [name, entry] of [['no-files', 'Photos and files'], ['no-pins', 'Pinned messages']]) {
    await choose(entry)
    await lookAndClose(name, 'dialog .empty:not(:empty)')
  }
  await Promise.all([ben.acceptInvite(code), noor.acceptInvite(code)])
  await page.send('Welcome!')
  await look('offer', '.offer')
  await page.click('.offer button', t('Not now'))
  await page.click('[data-part=about]')
  await look('details', 'dialog .person', 'Ben')
  await page.click('summary', t('Group settings'))
  await look('group-settings', 'dialog select')
  await page.click('dialog .person .icon')
  await look('member-menu', '.menu')
  await page.click('.menu button', t('Silence or ban'))
  await look('restrict', '.ask')
  await page.click('.ask button', t('Silence until lifted'))
  await page.see('.notice')
  await page.click('summary', t('Banned and silenced'))
  await look('restricted', '.restricted .person')
  await page.click('dialog .person .icon')
  await page.click('.menu button', t('Remove from the group'))
  await lookAndClose('remove', '.ask')
  await newChat('Invite')
  await lookAndClose('invite', '.link-box figure:has(svg)')
}

/** @returns {Promise<import('../../../Clients/JavaScript/client.js').Chat>} as Ben has it */
async function fullGroup() {
  const trip = await ben.createGroup({ name: 'Lake trip', people: ['noor'] })
  await trip.setRules({ history: 'all' })
  const file = async (name, type, make) => new File([Buffer.from(await page.run(make), 'base64')], name, { type })
  const files = [await file('lake.png', 'image/png', paint), await file('clip.webm', 'video/webm', film)]
  await trip.send({ files: [...files, new File(['%PDF'], 'plan.pdf', { type: 'application/pdf' })] })
  await page.visit((await trip.invites.create()).link.replace(/.*#/, `${home}/#`))
  await look('invitation', '.invitation')
  await page.click('dialog button', t('Join'))
  await look('files', 'roost-file.loaded video')
  await page.click('roost-file .picture')
  await lookAndClose('viewer', '.viewer img')
  await choose('Photos and files')
  await lookAndClose('gallery', '.gallery .loaded video')

  cluster.kill(0)
  await page.send('*Bold*, _italic_ and ~struck~, @ben: https://example.org')
  await until(trip, () => trip.messages.length === 2)
  const list = await trip.send('> What do we need?\n- bread\n- `tea`')
  const hers = await noor.open(trip.id)
  await hers.send({ text: 'سأحضر الشاي في التاسعة!', replyTo: list })
  await Promise.all([hers.react(list, '👍'), trip.react(list, '🍕'), trip.pin(list)])
  trip.markRead()
  await page.click('[data-part=record]')
  await page.until(() => /[^0٠:]/.test($('roost-recorder [role=timer]')?.textContent ?? ''))
  await look('recorder', 'roost-recorder')
  await page.click('roost-recorder .send')
  await until(trip, () => trip.messages.at(-1).attachments[0]?.duration)
  await look('full-chat', 'roost-message roost-voice')
  await page.openMenu('bread')
  await look('message-menu', '.menu')
  await page.click('.menu button', t('Reactions'))
  await lookAndClose('reactions', 'dialog .person')
  for (const [name, text, entry, shown] of [
    ['forward', 'bread', 'Forward', '.person'], ['receipts', 'Bold', 'Read by', '.person'],
    ['report', 'bread', 'Report', 'input'],
  ]) {
    await page.press(text, t(entry))
    await lookAndClose(name, `dialog ${shown}`)
  }
  await page.click('[data-part=more]')
  await look('chat-menu', '.menu')
  await page.click('.menu button', t('Pinned messages'))
  await lookAndClose('pins', 'dialog .result')
  await hers.send({ text: 'وأنا أحضر الخبز', thread: list.seq })
  await page.click('roost-view .replies')
  await look('thread', 'roost-thread roost-message', 'الخبز')
  await page.click('roost-thread header .back')
  await page.click('[data-part=emoji]')
  await look('emoji', '.picker .list button')
  await page.click('.picker .list button')
  await page.click('[data-part=attach]')
  await page.click('.menu button', t('Camera'))
  await look('camera', 'dialog button:enabled', t('Take photo'))
  await page.click('dialog button', t('Take photo'))
  await page.press('bread', t('Reply'))
  await page.type('textarea', ' @')
  await look('draft', '#mentions li')
  await trip.setRules({ slowSeconds: 60 })
  await page.send('ben!')
  await until(trip, () => trip.messages.at(-1).text.includes('@ben'))
  await page.send('One more')
  await look('slow-mode', 'roost-message:has(time[hidden])')
  await trip.setRules({ slowSeconds: 0 })
  await until(trip, () => trip.messages.at(-1).text === 'One more')
  await trip.silence('alice', true)
  await look('silenced', '.closed')
  await trip.silence('alice', false)
  await (await noor.openDirect('alice')).send('مرحبا! هل أنت قادمة؟')
  await choose('Mark as unread')
  await look('list', 'roost-conversation', 'مرحبا')
  await page.type('#search', 'be')
  await look('search', '.result', 'Ben')
  await page.type('#search', 'zz')
  await look('nothing-found', 'roost-results .empty:not(:empty)')
  await page.type('#search', Key.Escape)
  return trip
}

async function settings() {
  await page.click('[data-show=settings]')
  for (const section of ['Privacy', 'Devices', 'Notifications', 'Password', 'Delete account']) {
    await page.click('summary', t(section))
    await look(section.toLowerCase().replace(' ', '-'), 'details[open] > summary + *')
  }
  await page.click('dialog header button')
  await page.click('[data-show=settings]')
  await page.click('summary', t('Devices'))
  await page.click('details button', t('Link a device'))
  await lookAndClose('link-a-device', '.linking figure:has(svg)')
  await page.click('roost-conversation a', 'مرحبا')
  await page.see('roost-message', 'مرحبا')
  await page.run(async () => (await import('/base/roost.js')).roost.close())
  await page.send('Yes!')
  await look('offline', 'roost-connection p')
}

/** @param {import('../../../Clients/JavaScript/client.js').Chat} trip */
async function inAnotherPage(trip) {
  const body = JSON.stringify({ username: 'alice', password: PASSWORD })
  const { access_token } = await (await fetch(`${home}/api/login`, { method: 'POST', body })).json()
  const shop = createServer((_request, response) => response.writeHead(200, { 'content-type': 'text/html' }).end(`
    <!doctype html><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
    <h1>Shop</h1><script type="module" src="${home}/element.js"></script>
    <roost-chat conversation="${trip.id}" theme="system" style="max-width: 30rem; border: solid"></roost-chat>`))
  await once(shop.listen(0, '127.0.0.1').unref(), 'listening')
  await page.visit(`http://localhost:${shop.address().port}/`)
  await page.until(() => $('#waiting')?.checkVisibility({ opacityProperty: true }))
  await look('element-signed-out', '#waiting', t('Sign in to chat.'))
  await page.run(token => { $('roost-chat').getToken = () => token }, access_token)
  await page.send('From the shop')
  await until(trip, () => trip.messages.at(-1).text === 'From the shop')
  await look('element', 'roost-message', 'From the shop')
  await page.openMenu('From the shop')
  await look('element-menu', '.menu')
}

/** @param {import('../../../Clients/JavaScript/client.js').Chat} trip */
async function fullDashboard(trip) {
  const spam = await trip.send('Cheap watches! اشترِ الآن')
  await noor.report(spam, 'spam')
  await page.visit(cluster.dashboardURL(0, '/reports'))
  await look('reports', '.reports td', 'spam')
  await page.click('.reports button.grave')
  await look('delete-reported', 'dialog button', 'Delete message')
  await page.click('dialog button', 'Delete message')
  await until(trip, () => trip.messages.at(-1).deleted)
  await page.click('nav a', 'People')
  await page.click('[aria-label="Change ben"]')
  await page.click('[aria-label="Disable: ben"]')
  await page.click('dialog button', 'Disable')
  await look('people', '[data-heading=Account]', 'disabled')
  await page.click('.people tbody a', 'noor')
  await look('person', 'main h1', 'noor')
  await page.click('nav a', 'Overview')
  await look('overview', '.vitals')
  await page.run(line => line.scrollIntoView({ block: 'center' }), await page.see('.happened li', 'ben was disabled'))
  await look('events', '.happened')
}

/** In the page: a photo, in base64. */
function paint() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 900, height: 600 })
  for (const [fillStyle, top] of [['lightblue', 0], ['seagreen', 280], ['steelblue', 360]]) {
    Object.assign(canvas.getContext('2d'), { fillStyle }).fillRect(0, top, 900, 600)
  }
  return canvas.toDataURL().split(',')[1]
}
