import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { mapLink } from '../base/text/map-link.js'
import { sharedDraft } from '../shell/phone/shared-draft.js'
import { firstLink } from '../features/previews/link.js'
import { savedIn } from '../base/text/saved-note.js'
import { Scene, skip } from './support/scene.js'

const read = name => readFileSync(new URL(`../${name}`, import.meta.url))
const manifest = JSON.parse(read('manifest.webmanifest'))
const LISBON = { latitude: 38.7077507, longitude: -9.1365919 }

test('the icons have the sizes that the manifest states', () => {
  for (const { src, sizes } of manifest.icons) {
    assert.equal(`${read(src).readUInt32BE(16)}x${read(src).readUInt32BE(20)}`, sizes)
  }
})

test('a shared title or URL is not repeated', () => {
  const textOf = fields => sharedDraft(new URLSearchParams(fields)).text
  assert.equal(textOf({ title: 'Tea', text: 'Tea: https://a.test', url: 'https://a.test' }), 'Tea: https://a.test')
  assert.equal(textOf({ title: 'Tea', url: 'https://a.test' }), 'Tea\nhttps://a.test')
})

test('a location gets no preview', () => assert.equal(firstLink(`📍 ${mapLink(LISBON)}`), null))

test('only the user’s own, well-formed note is a saved message', () => {
  const saved = { conversation_id: '00000000-0000-4000-8000-000000000000', seq: 3 }
  assert.equal(savedIn({ mine: true, meta: { saved } }).seq, 3)
  assert.equal(savedIn({ mine: false, meta: { saved } }), null)
  for (const wrong of [null, true, { ...saved, seq: '3' }, { ...saved, conversation_id: '../me' }]) {
    assert.equal(savedIn({ mine: true, meta: { saved: wrong } }), null)
  }
})

describe('the chat as an app', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => ({ page } = scene = await Scene.start(19_530)))
  after(() => scene?.stop())

  test('a saved message is never copied, and follows its original', async () => {
    const chat = await scene.openGroup('Plans')
    const original = await chat.send('the code is <b>blue</b>')
    await page.press('the code is', 'Save for later')
    await page.seeNote('Saved in your notes')
    const [note] = (await scene.ann.openDirect(scene.ann.me.id)).messages
    assert.deepEqual(note.meta, { saved: { conversation_id: chat.id, seq: original.seq } })
    assert.equal(note.text, `🔖 ${scene.cluster.urls[0]}/#${chat.id}/0/${original.seq}`)
    await scene.open('(you)')
    await page.click('roost-saved button', '<b>blue</b>')
    await page.see('roost-view header', 'Plans')
    await scene.open('(you)')
    await page.see('roost-saved', 'blue')
    await chat.edit(original, 'the code is green')
    await page.see('roost-saved', 'green')
    await chat.delete(original, { for: 'all' })
    await page.see('roost-saved', 'not there any more')
    assert.deepEqual(await scene.ann.fetchMessages(chat.id, [original.seq, 999]), [])
  })

  test('a note does not show a message that the user may not read', async () => {
    const { conversationId, seq } = await (await scene.bob.openDirect(scene.cem.me.id)).send('between us')
    const notes = await scene.ann.openDirect(scene.ann.me.id)
    await notes.send({ text: 'theirs', meta: { saved: { conversation_id: conversationId, seq } } })
    await scene.open('(you)')
    await page.see('roost-message:has(roost-saved :disabled)', 'theirs')
  })

  test('the location becomes a link in the draft', async () => {
    const chat = await scene.openGroup('Where')
    await page.run(coords => { navigator.geolocation.getCurrentPosition = found => found({ coords }) }, LISBON)
    await page.click('[data-part=attach]')
    await page.click('.menu button', 'Location')
    await page.until(() => $('textarea').value)
    assert.equal((await scene.say(chat, '')).text, `📍 ${mapLink(LISBON)}`)
  })

  test('the settings offer to install the chat once the browser can', async () => {
    await page.run(() => dispatchEvent(Object.assign(new Event('beforeinstallprompt'), {
      async prompt() { globalThis.wasPrompted = true },
    })))
    await page.run(async () => void await (await import('/base/on-demand.js')).show('shell/settings/account.js'))
    await page.click('dialog button', 'Install as an app')
    assert.ok(await page.run(() => globalThis.wasPrompted))
    await scene.closeDialogs()
  })

  test('what another app shares is added to a draft, and is not sent', async () => {
    const chat = await scene.openGroup('Recipes')
    await page.type('textarea', 'begun')
    await page.until(() => Boolean(navigator.serviceWorker.controller))
    await page.run(async ({ action, method, params }) => {
      const body = new FormData()
      body.append(params.text, 'Soup')
      body.append(params.files[0].name, new File(['leeks'], 'soup.txt'))
      await fetch(action, { method, body })
    }, manifest.share_target)
    await page.reload()
    await page.click('dialog .person', 'Recipes')
    await page.see('roost-tray', 'soup.txt')
    assert.equal(await scene.field(), 'Soup\nbegun')
    await page.until(async () => !await caches.match('shared'))
    await chat.send('anything?')
    assert.deepEqual(chat.messages.map(({ text }) => text), ['anything?'])
  })
})
