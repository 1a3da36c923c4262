import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const BACKSPACE = '\uE003'

describe('people', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => ({ page } = scene = await Scene.start(22_100, undefined, { auth: { list_people: true } })))
  after(() => scene?.stop())

  const isAccessible = async () => noAxe || assert.deepEqual(await barriers(page), [])

  async function operate(method, path, body) {
    const options = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    assert.equal((await fetch(`${scene.cluster.adminURLs[0]}/admin/${path}`, options)).status, 200)
  }

  test('a newcomer sees everybody, page by page, and writes to one of them', async () => {
    await page.see('.welcome .person', scene.bob.me.name)
    const names = Array.from({ length: 50 }, (_, number) => `user${10 + number}`)
    for (const username of names) await operate('POST', 'users', { username, password: 'long enough' })
    await page.click('#sidebar .people')
    await page.see('dialog .person', 'user10')
    await page.click('dialog button', 'Show more')
    await page.see('dialog .person:has(:focus)', 'user57')
    assert.deepEqual(await page.run(() => $$('dialog .person strong').map(name => name.textContent)),
      [scene.bob.me.name, scene.cem.me.name, ...names])
    await page.click('dialog .person:last-child button', 'Write')
    await page.see('roost-view header', 'user59')
  })

  test('a face, a mention and a member open a card that stays up to date', async () => {
    const { bob, cem } = scene
    const chat = await scene.openGroup('Cards')
    await chat.send({ text: `ask @${cem.me.username}`, mentions: [cem.me.id] })
    await page.click('roost-message > roost-avatar')
    await page.see('.profile', 'online')
    await bob.updateProfile({ about: '<b>في إجازة</b>' })
    await operate('PUT', `users/${bob.me.id}/bot`, { bot: true })
    await page.see('.profile p', '<b>في إجازة</b>')
    for (const place of ['.profile', '.sender']) await page.see(`${place} .bot`, 'Bot')
    await isAccessible()
    await scene.closeDialogs()

    await page.type('roost-message mark', Key.Enter)
    await page.see('.profile', cem.me.username)
    await page.click('.profile button', 'Block')
    await page.click('.ask button', 'Block')
    await page.click('.profile button', 'Unblock')
    await page.see('.profile .danger', 'Block')
    await scene.closeDialogs()

    await page.click('[data-part=about]')
    await page.click('dialog .person .bot')
    await page.click('.profile button', 'Message')
    await page.see('roost-view header .bot')
    await page.send('hello')
    await page.showList()
    await page.see('roost-conversation .bot')
  })

  test('the settings save and remove what the user says about themselves', async () => {
    for (const [keys, about] of [['Hi', 'Hi'], [BACKSPACE.repeat(2), null]]) {
      await page.showList()
      await page.click('[data-show=settings]')
      await page.type('[name=about]', keys + Key.Enter)
      await page.until(async about => (await import('/base/roost.js')).roost.me.about === about, about)
      await scene.closeDialogs()
    }
  })
})
