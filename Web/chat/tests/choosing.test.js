import assert from 'node:assert/strict'
import { Buffer, File } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Key } from './support/browser.js'
import { film, paint } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

const MAX_FILE_BYTES = 200_000

/** In the page: adds up to so much to each value that is read from a canvas, as privacy browsers do. */
function disturbCanvas(most) {
  const { prototype } = CanvasRenderingContext2D
  const read = globalThis.realGetImageData ??= prototype.getImageData
  prototype.getImageData = function (...area) {
    const pixels = read.apply(this, area)
    pixels.data.set(pixels.data.map((value, index) => value + index * 37 % (most + 1)))
    return pixels
  }
}

describe('choosing files and people', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => {
    const settings = { files: { max_file_bytes: MAX_FILE_BYTES } }
    ;({ page, ann, bob, cem } = scene = await Scene.start(23_010, undefined, settings))
  })
  after(() => scene?.stop())

  const photo = async () => Buffer.from(await page.run(paint, 'image/jpeg', 60, 40), 'base64')
  const names = selector => page.run(selector => $$(`${selector} strong`).map(name => name.innerText), selector)

  test('a file that is too large is refused when it is chosen, with the limit', async () => {
    const chat = await scene.openGroup('Large')
    await page.until(async () => (await import('/base/roost.js')).roost.me.maxFileBytes)
    await scene.drop('huge.zip', 'application/zip', Buffer.alloc(MAX_FILE_BYTES + 1))
    await page.seeNote('huge.zip\u2069: That file is too large. The limit is 200 kB.')
    await scene.drop('fits.zip', 'application/zip', Buffer.alloc(MAX_FILE_BYTES))
    // This photo fits once it is redrawn, but not as a file.
    await scene.drop('beach.jpg', 'image/jpeg', Buffer.concat([await photo(), Buffer.alloc(MAX_FILE_BYTES)]))
    await page.click('roost-tray label', 'Send as file')
    await page.seeNote('beach.jpg\u2069: That file is too large')
    assert.deepEqual((await scene.say(chat, '')).attachments.map(({ name }) => name), ['fits.zip', 'beach.jpg'])
  })

  test('a portrait video is shown whole, also if its sender has not told its size', async () => {
    const chat = await scene.openGroup('Portrait')
    const video = Buffer.from(await page.run(film, { width: 90, height: 160 }), 'base64')
    await chat.send({ files: [new File([video], 'theirs.webm', { type: 'video/webm' })] })
    const { width, height } = await page.run(poster => poster.getBoundingClientRect().toJSON(),
      await page.see('roost-file.loaded video'))
    assert.ok(Math.abs(width / height - 90 / 160) < 0.01 && height < 400, `${width} × ${height}`)
    // The limit of time for measuring a video must not pass only because the machine is busy.
    await page.run(() => {
      const start = setTimeout
      globalThis.setTimeout = (work, delay) => start(work, delay === 3000 ? 60_000 : delay)
    })
    await scene.drop('mine.webm', 'video/webm', video)
    const [sent] = (await scene.say(chat, '')).attachments
    assert.deepEqual([sent.width, sent.height], [90, 160])
  })

  test('where the canvas gives noise, no photo, preview or profile photo is made of it', async () => {
    const chat = await scene.openGroup('Noise')
    const original = await photo()
    await page.run(disturbCanvas, 255)
    await scene.drop('red.jpg', 'image/jpeg', original)
    await page.send('')
    await page.click('.ask button', 'Send the original')
    await until(chat, () => chat.messages.length)
    const [{ size, width, preview }] = chat.messages[0].attachments
    assert.deepEqual([size, width, preview], [original.length, 60, undefined])

    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('.photo')
    await page.pickFile('Choose a photo', new URL('../icon.svg', import.meta.url).pathname)
    await page.seeNote('Allow it to use canvas data')
    await scene.closeDialogs()
  })

  test('a trace of noise does no harm', async () => {
    const chat = await scene.openGroup('Trace')
    await page.run(disturbCanvas, 3)
    await scene.drop('red.jpg', 'image/jpeg', await photo())
    assert.ok((await scene.say(chat, '')).attachments[0].preview)
  })

  test('members are sorted and not offered again, and a click adds somebody at once', async () => {
    const dana = await scene.join('dana')
    for (const [client, name] of [[ann, 'Zoe'], [bob, 'Ömer'], [cem, 'paul'], [dana, 'Dana']]) {
      await client.updateProfile({ name })
    }
    for (const peer of [bob, dana]) await (await ann.openDirect(peer.me.id)).send('hi')
    const chat = await ann.createGroup({ name: 'Club', people: [cem.me.id, bob.me.id] })
    await page.reload()
    await page.seeInList('Dana')
    await scene.open('Club')
    await page.click('[data-part=about]')
    await page.click('summary', 'Add people')
    const seeMembers = (...wanted) => page.until(wanted =>
      $$('[aria-label=Members] strong').map(name => name.innerText).join() === wanted.join(), wanted)
    await seeMembers('Zoe', 'Ömer', 'paul')
    assert.deepEqual(await names('roost-people'), ['Dana'])
    await page.click('roost-people button', 'Add')
    await seeMembers('Zoe', 'Dana', 'Ömer', 'paul')
    await page.seeNote('You added Dana')
    await page.see('roost-people:not(:has(.person))')
    await page.type('roost-people input', 'paul')
    await page.see('roost-people', 'Nobody was found who is not a member yet.')
    await chat.setRole(cem.me.id, 'admin')
    await seeMembers('Zoe', 'paul', 'Dana', 'Ömer')
    await scene.closeDialogs()
  })

  test('each search for people says when there are more than it shows', async () => {
    const register = username => fetch(`${scene.cluster.urls[0]}/api/register`, {
      method: 'POST', headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ username, password: 'correct horse battery' }),
    }).then(answer => assert.ok(answer.ok))
    await Promise.all(['many', ...Array.from({ length: 20 }, (_, index) => `many-${index}`)].map(register))
    while ((await bob.findPeople('many', { limit: 50 })).length < 21);
    await page.send('pass it on')
    await page.see('roost-message:not(:has([data-state=sending]))', 'pass it on')
    await scene.press('pass it on', 'Forward')
    await page.type('dialog input', 'many')
    await page.see('dialog [role=status]', 'There are more people')
    await scene.closeDialogs()
    await scene.search('many')
    await page.see('roost-results [role=status]', 'There are more people')
    await scene.search(Key.Escape)
    await page.click('#sidebar header [data-show=new-chat]')
    await page.type('roost-people input', 'many')
    await page.see('roost-people [role=status]', 'There are more people')
    await page.type('roost-people input', '-1')
    await page.seeNo('There are more people')
    assert.equal((await names('roost-people')).length, 11)
  })
})
