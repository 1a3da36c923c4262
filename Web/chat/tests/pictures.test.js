import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import {
  isLapsed, isPlainPicture, isShownBy, MAX_STORED_BYTES, MAX_STORED_PICTURES, overLimit,
} from '../conversation/attachments/picture-rules.js'
import { changeView, WHOLE } from '../conversation/attachments/zoom.js'
import { Key } from './support/browser.js'
import { paint } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'
import { storedByPage } from './support/storage.js'

/** The names that may outlast a sign-out: the device's preferences, what is public, and names of locks. */
const OF_THE_DEVICE = [
  'roost.theme', 'roost.density', 'roost.language', 'roost.team', 'roost.visited', 'roost.signed-in', 'roost.note',
  'roost.left-version', 'roost.notifications.off', 'roost.notifications.offered', 'roost.install.answered',
  'roost.sound', 'roost.sound.off', 'roost.voice.speed', 'roost.emoji.tone', 'roost.login', 'roost.call',
  'roost.persist.asked', 'roost.folded',
]
const folder = new URL('..', import.meta.url)
/** Every name under which the chat's code stores something. */
const storageNames = new Set(readdirSync(folder, { recursive: true })
  .filter(name => name.endsWith('.js') && !name.startsWith('tests'))
  .flatMap(name => [...readFileSync(new URL(name, folder), 'utf8').matchAll(/\bown\('([^']+)'\)/g)])
  .map(([, name]) => name))

test('the least recently used pictures go first, by size and by number', () => {
  const large = [2, 1, 3].map(usedAt => ({ usedAt, size: MAX_STORED_BYTES / 2 }))
  assert.deepEqual(overLimit(large), [large[1]])
  const many = Array.from({ length: MAX_STORED_PICTURES + 1 }, (_, usedAt) => ({ usedAt, size: 1 }))
  assert.deepEqual(overLimit(many), [many[0]])
  assert.deepEqual(overLimit(many.slice(1)), [])
})

test('a picture stays only while its message shows it', () => {
  const entry = { id: 'a', source: { conversationId: 'c', seq: 2, expiresAt: 10 } }
  const message = { seq: 2, attachments: [], preview: { fileId: 'a' } }
  const others = [{}, { preview: null, attachments: [{ id: 'a' }] }, { preview: null }, { deleted: true }, { seq: 3 }]
  assert.deepEqual(others.map(other => isShownBy(entry, [{ ...message, ...other }])), [true, true, false, false, false])
  const clearedTo = seq => new Map([['c', { clearedTo: seq }]])
  assert.equal(isLapsed(entry, clearedTo(1), 9), false)
  assert.equal(isLapsed(entry, clearedTo(2), 9), true)
  assert.equal(isLapsed(entry, new Map(), 10), true)
})

test('what could run as a page is never stored as a picture', () => {
  const types = ['image/jpeg', 'image/webp', 'image/svg+xml', 'text/html', 'image/png,text/html', '']
  assert.deepEqual(types.filter(isPlainPicture), ['image/jpeg', 'image/webp'])
})

test('zooming keeps the spot under the pointer, and the picture on the stage', () => {
  const change = (view, how) => changeView(view, how, { width: 2000, height: 500 }, { width: 1000, height: 800 })
  const zoomed = change(WHOLE, { factor: 2, from: { x: 100, y: 50 } })
  assert.deepEqual(zoomed, { scale: 2, x: -100, y: 0 })
  assert.deepEqual(change(zoomed, { to: { x: 9999, y: 9999 } }), { scale: 2, x: 500, y: 0 })
  assert.deepEqual(change(zoomed, { factor: 0.1 }), WHOLE)
  assert.equal(change(zoomed, { factor: 100 }).scale, 8)
})

describe('pictures on the device', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, bytes, chat

  before(async () => {
    ;({ page, ann, bob } = scene = await Scene.start(23_310))
    bytes = Buffer.from(await page.run(paint, 'image/png', 1600, 1200), 'base64')
    chat = await scene.openGroup('Holiday')
  })
  after(() => scene?.stop())

  const isStored = async id => (await page.run(storedByPage)).records.some(key => key.endsWith(`blobs/${id}`))

  /** A picture has two records: its description and its bytes. */
  const waitForRecords = (id, count) => page.until(async (id, count) => {
    const { pictureDatabase } = await import(`${FILES}conversation/forget-account.js`)
    const found = await Promise.all(['entries', 'blobs'].map(table => pictureDatabase.read(table, id, id)))
    return found.flat().length === count
  }, id, count)
  const waitUntilStored = id => waitForRecords(id, 2)
  const waitUntilRemoved = id => waitForRecords(id, 0)

  /** Bob sends a photo to the open chat, and the page stores it. */
  async function sendPhoto(to, text) {
    await to.send({ text, files: [new File([bytes], `${text}.png`, { type: 'image/png' })] })
    await until(to, () => to.messages.at(-1).seq && to.messages.at(-1).text === text)
    const message = to.messages.at(-1)
    await waitUntilStored(message.attachments[0].id)
    return { message, id: message.attachments[0].id }
  }

  test("photos, one's own too, and avatars are not downloaded again", async () => {
    await bob.updateProfile({ avatar: new File([bytes], 'bob.png', { type: 'image/png' }) })
    await sendPhoto(chat, 'At the lake')
    await waitUntilStored(bob.me.avatar.slice('upload:'.length))
    await scene.drop('own.png', 'image/png', bytes)
    await page.see('roost-tray img')
    await waitUntilStored((await scene.say(chat, 'Mine')).attachments[0].id)
    await page.reload()
    await page.see('roost-message', 'Mine')
    await page.see('roost-file.loaded')
    await page.until(() => {
      $('roost-message roost-avatar').scrollIntoView()
      return $$('roost-file.loaded').length === 2 && $('roost-message roost-avatar img')?.naturalWidth
    })
    const requests = await page.run(() => performance.getEntriesByType('resource').map(({ name }) => name))
    assert.deepEqual(requests.filter(url => url.includes('/files/')), [])
  })

  test('the viewer zooms, shows the caption, forwards, and leads to the message', async () => {
    const scale = () => page.run(() => new DOMMatrix($('.viewer img').style.transform).a)
    await page.click('roost-file:has([alt="At the lake.png"]) button')
    await page.see('.viewer .caption', 'At the lake')
    await page.until(() => $('.viewer img')?.naturalWidth)
    await page.typeBlindly(`+${Key.ArrowRight}`)
    assert.equal(await scale(), 1.5)
    await page.typeBlindly('0')
    assert.equal(await scale(), 1)
    await page.devTools('Input.dispatchMouseEvent', { type: 'mouseWheel', x: 200, y: 300, deltaX: 0, deltaY: -300 })
    await page.see('.viewer .zoomed')
    await page.typeBlindly('0')
    for (const [type, ...places] of [['touchStart', 180, 220], ['touchMove', 140, 260], ['touchEnd']]) {
      const touchPoints = places.map((x, id) => ({ id, x, y: 300 }))
      await page.devTools('Input.dispatchTouchEvent', { type, touchPoints })
    }
    await page.until(() => Math.round(new DOMMatrix($('.viewer img').style.transform).a) === 3)
    const message = chat.messages.find(({ text }) => text === 'At the lake')
    await chat.edit(message, 'At the sea')
    await page.see('.viewer .caption', 'At the sea')
    await page.click('.viewer footer button', 'Forward')
    await page.see('dialog[aria-label=Forward]', 'Holiday')
    await page.click('dialog[aria-label=Forward] :has(> [aria-label=Close])')
    await page.click('.viewer footer button', 'Show in chat')
    await page.until(() => !$('dialog') && $('roost-message:focus')?.textContent.includes('At the sea'))
  })

  /** Each way in which a message can go. It gets Bob's chat, Ann's on her other device, and the message. */
  const WAYS = {
    deleted: (ofBob, _, message) => ofBob.delete(message, { for: 'all' }),
    hidden: (_, ofAnn, message) => ofAnn.delete(message, { for: 'me' }),
    cleared: (_, ofAnn) => ann.conversations().clear(ofAnn.id),
    'in a deleted group': ofBob => ofBob.deleteGroup(),
  }

  for (const isClosed of [false, true]) {
    test(`a photo goes with its message while the page is ${isClosed ? 'closed' : 'open'}`, async () => {
      const cases = []
      for (const [name, remove] of Object.entries(WAYS)) {
        const ofBob = await scene.openGroup(`${name} ${isClosed}`)
        const { message, id } = await sendPhoto(ofBob, name)
        const ofAnn = await ann.open(ofBob.id)
        await until(ofAnn, () => ofAnn.messages.some(({ seq }) => seq === message.seq))
        cases.push({ id, remove: () => remove(ofBob, ofAnn, message) })
      }
      await scene.open('Holiday')
      if (isClosed) await page.visit('about:blank')
      for (const { remove } of cases) await remove()
      if (isClosed) await page.visit(scene.cluster.urls[0])
      for (const { id } of cases) await waitUntilRemoved(id)
      assert.ok(await isStored(chat.messages.find(({ text }) => text === 'Mine').attachments[0].id))
    })
  }

  test('a photo goes when its message expires', async () => {
    const brief = await scene.openGroup('Brief')
    await brief.setTtl(3600)
    const { message, id } = await sendPhoto(brief, 'soon gone')
    assert.ok((await page.run(storedByPage)).text.includes(`"seq":${message.seq},"expiresAt":${message.expiresAt}}`))
    // The test does not wait for an hour, so it brings the stored time forward.
    await page.run(async (id, { conversationId, seq }) => {
      const [{ openStore }, { roost }] =
        await Promise.all([import(`${FILES}conversation/attachments/pictures.js`), import(`${FILES}base/roost.js`)])
      await openStore().add(id, { conversationId, seq, expiresAt: roost.now() + 100 }, Promise.resolve(new Blob(['x'])))
    }, id, { conversationId: message.conversationId, seq: message.seq })
    await waitUntilRemoved(id)
  })

  test('after signing out, the browser holds nothing of the account', async () => {
    await scene.open('Holiday')
    await scene.press('Mine', 'Save for later')
    await page.type('textarea', 'a secret draft')
    await page.until(() => Boolean(navigator.serviceWorker.controller))
    // A name that the chat's code begins to use must either go at sign-out, or be listed as the device's.
    const unused = [...storageNames].filter(name => name.startsWith('roost.') && !OF_THE_DEVICE.includes(name))
    await page.run(async names => {
      const ofTheTab = ['roost.setting-up', 'roost.places']
      for (const name of names) (ofTheTab.includes(name) ? sessionStorage : localStorage)[name] ??= '1'
      await fetch('share', { method: 'POST', body: new FormData() })
    }, unused)
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('dialog button', 'Sign out')
    await page.click('.ask button', 'Sign out anyway')
    await page.see('sign-in').catch(() => page.see('sign-in'))
    const { keys, records, cached, text } = await page.run(storedByPage)
    assert.deepEqual(keys.filter(key => !OF_THE_DEVICE.includes(key)), [])
    assert.deepEqual(records, [])
    const paths = cached.map(url => new URL(url).pathname.replace(/^\/(v\/\w+\/)?/, ''))
      .map(path => path.replace(/^chunk-(.+)(?=\.js$)/, (_, module) => module.replaceAll('.', '/')))
    const isOfThePage = path => ['nodes', 'language', 'folder', 'user'].includes(path) || path.endsWith('.min.js') ||
      [path, `../../Clients/JavaScript/${path}`].some(file => existsSync(new URL(file, folder)))
    assert.deepEqual(paths.filter(path => !isOfThePage(path)), [])
    assert.deepEqual([ann.me.id, ann.me.username, chat.id, 'secret'].filter(trace => text.includes(trace)), [])
  })

  test('what is shared before the worker runs leads to the sign-in, which says so', async () => {
    const { url } = await fetch(`${scene.cluster.urls[0]}/share`, { method: 'POST', body: new Blob([bytes]) })
    assert.equal(url, `${scene.cluster.urls[0]}/`)
    await page.visit('about:blank')
    await page.visit(`${url}#share-again`)
    await page.seeNote('Nothing was shared')
    await page.see('sign-in')
  })
})
