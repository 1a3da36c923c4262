import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import process from 'node:process'
import { after, before, describe, test } from 'node:test'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { Scene, skip } from './support/scene.js'

/** A shop's page that connects while its picture is loading, and tells the shop whom it shows. */
const shopPage = node => `<!doctype html><title>Shop</title><img src="picture" alt=""><script type="module">
  import { Roost } from '${node}/client.js'
  const getToken = async () => (await fetch('token', { method: 'POST' })).text()
  const roost = new Roost({ nodes: ['${node}'], getToken })
  await roost.connect().catch(() => {})
  fetch('shown/' + roost.me?.id, { method: 'POST' })
</script>`

/** Everything that the browser has stored for the page, as one text. It runs in the page. */
async function storedText() {
  const result = request => new Promise(resolve => { request.onsuccess = () => resolve(request.result) })
  const found = [{ ...localStorage }, { ...sessionStorage }, location.href]
  for (const { name } of await indexedDB.databases()) {
    const database = await result(indexedDB.open(name))
    const records = () => database.transaction('records').objectStore('records')
    found.push(await result(records().getAllKeys()), await result(records().getAll()))
    database.close()
  }
  for (const name of await caches.keys()) found.push((await (await caches.open(name)).keys()).map(({ url }) => url))
  return JSON.stringify(found)
}

describe('a device shows what is true, and only to its own user', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => {
    ;({ page, ann, bob, cem } = scene = await Scene.start(22_520))
    await setUpTeam(scene.cluster, { name: 'Acme', username: bob.me.username })
  })
  after(() => scene?.stop())

  /** The page reloads by itself, which ends a search that has begun before. */
  const seeAfterReload = (selector, text) => page.see(selector, text).catch(() => page.see(selector, text))

  test("the team's name and rights follow an admin's change", async () => {
    await bob.team.update({ name: 'Globex', membersInvite: true })
    await page.see('.team-bar', 'Globex')
    await page.see('.team-bar button', 'Invite')
    await bob.team.update({ membersInvite: false })
    await page.until(() => $('.team-bar button').hidden && document.title.includes('Globex'))
  })

  test("open settings follow the user's other device", async () => {
    await page.click('[data-show=settings]')
    await page.click('summary', 'Privacy')
    await page.see('details[open] select')
    await ann.updateSettings({ hideReceipts: true, reachableBy: 'nobody', quietUntil: ann.now() + 3_600_000 })
    await ann.block(cem.me.id)
    await ann.updateProfile({ name: 'Ann Lee' })
    await page.see('details[open] li', cem.me.username)
    await page.see('roost-availability', 'Paused until')
    await page.until(() => $('details[open] select').value === 'nobody' && !$$('details[open] input')[1].checked &&
      $('dialog [name=name]').value === 'Ann Lee')
    await ann.updateSettings({ reachableBy: 'everyone' })
    await scene.closeDialogs()
  })

  test('nothing is left of an account that is disabled while its chat is open', async () => {
    const chat = await scene.openGroup('Payroll')
    await scene.say(chat, 'a secret message')
    await page.type('textarea', 'a secret draft')
    const traces = [ann.me.id, ann.me.username, chat.id, 'Payroll', 'a secret message', 'a secret draft']
    const left = async () => {
      const text = await page.run(storedText)
      return traces.filter(trace => text.includes(trace))
    }
    assert.deepEqual(await left(), traces)
    await page.inAnotherTab(async () => {
      await page.visit(scene.cluster.urls[0])
      await page.seeInList('Payroll')
      await bob.team.updatePerson(ann.me.id, { disabled: true })
      await seeAfterReload('sign-in')
    })
    await seeAfterReload('sign-in')
    if (process.env.SHOT) writeFileSync(process.env.SHOT, await page.screenshot(), 'base64')
    assert.deepEqual(await left(), [])
  })

  test("Back does not give the next user of a shop's page the former user's responses", async context => {
    const [node] = scene.cluster.urls
    const news = new EventEmitter()
    let token
    const shop = createServer(async ({ url }, response) => {
      if (url === '/picture') await once(news, 'shown')
      if (url.startsWith('/shown/')) news.emit('shown', url.slice('/shown/'.length))
      response.writeHead(200, { 'content-type': 'text/html', 'cache-control': 'no-store' })
      response.end({ '/': shopPage(node), '/token': token }[url] ?? '<title>Shop</title>')
    })
    await once(shop.listen(0, '127.0.0.1'), 'listening')
    context.after(() => shop.close().closeAllConnections())
    const address = `http://localhost:${shop.address().port}/`
    async function shownTo({ me: { username } }, navigate) {
      const body = JSON.stringify({ username, password: 'correct horse battery' })
      token = (await (await fetch(`${node}/api/login`, { method: 'POST', body })).json()).access_token
      const [[id]] = await Promise.all([once(news, 'shown'), navigate()])
      return id
    }
    assert.equal(await shownTo(cem, () => page.visit(address)), cem.me.id)
    await page.visit(`${address}sign-in`)
    assert.equal(await shownTo(bob, () => page.back()), bob.me.id)
  })
})
