import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { EventEmitter, once } from 'node:events'
import { createServer } from 'node:http'
import { after, before, describe, test } from 'node:test'
import { barriers, skip as noAxe } from './support/axe.js'
import { paint } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

describe('link previews', { skip, timeout: 600_000 }, () => {
  let scene, page, site, host, picture
  /** The site hands over the response to `/slow`, and does not answer by itself. */
  const held = new EventEmitter()

  const pageOf = title => `<!doctype html><meta charset=utf-8><meta property=og:title content="${title}">
    <meta property=og:description content="&lt;b&gt;Cold&lt;/b&gt; water"><meta property=og:image content=/lake.png>`

  function serve({ url }, response) {
    response.setHeader('content-type', url === '/lake.png' ? 'image/png' : 'text/html')
    if (url === '/slow') held.emit('request', response)
    else response.end(url === '/lake.png' ? picture : pageOf(`Page ${url.slice(1)}`))
  }

  before(async () => {
    await once(site = createServer(serve).listen(0, '127.0.0.1'), 'listening')
    host = `127.0.0.1:${site.address().port}`
    scene = await Scene.start(22_835, undefined, { previews: { enabled: true, allow_hosts: [host] } })
    page = scene.page
    picture = Buffer.from(await page.run(paint, 'image/png', 300, 200), 'base64')
  })

  after(async () => {
    site?.closeAllConnections()
    site?.close()
    await scene?.stop()
  })

  /** All at once, since a pause between two keys would ask for half an address. */
  const paste = text => page.run(text => {
    $('textarea').focus()
    document.execCommand('insertText', false, text)
  }, text)

  test('a preview is part of the draft, goes with the message, and goes when the link is edited away', async () => {
    const chat = await scene.openGroup('Sharing')
    await paste(`See http://${host}/one and http://${host}/two`)
    await page.see('roost-composer .card', 'Page one')
    await page.reload()
    await page.see('roost-composer .card', 'Page one')
    assert.equal((await scene.say(chat, '')).preview.title, 'Page one')
    await page.see('roost-message .card img')
    const card = await page.run(() => [$('.card').href, $('.card').textContent, $('.card img').src, $$('.card').length])
    assert.deepEqual(card.with(2, new URL(card[2]).origin),
      [`http://${host}/one`, `Page one <b>Cold</b> water ${host}`, scene.cluster.urls[0], 1])
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    await scene.press('Page one', 'Edit')
    await page.run(() => { $('textarea').value = '' })
    await page.send('Never mind')
    await page.seeNo('Page one')
  })

  test('a preview that is removed stays away', async () => {
    const chat = await scene.openGroup('Removing')
    await paste(`http://${host}/plain`)
    await page.click('roost-composer [data-part=preview] button')
    await page.type('textarea', ' is nice')
    // It stays away only in this draft.
    await scene.openGroup('Keeping')
    await paste(`http://${host}/plain`)
    await page.see('roost-composer .card', 'Page plain')
    await scene.open('Removing')
    const kept = await page.run(async id => (await import('/conversation/drafts.js')).draftOf(id).link, chat.id)
    assert.deepEqual([kept.url, kept.preview], [`http://${host}/plain`, null])
    assert.equal((await scene.say(chat, '')).preview, null)
  })

  test('a slow page does not delay its message, which gets its preview afterwards and can lose it again', async () => {
    const chat = await scene.openGroup('Hurrying')
    const asked = once(held, 'request')
    await paste(`http://${host}/slow`)
    const [response] = await asked
    const sent = scene.say(chat, '')
    held.on('request', again => sent.then(() => again.end(pageOf('Late'))))
    assert.equal((await sent).preview, null)
    response.end(pageOf('Late'))
    await page.see('roost-message .card', 'Late')
    await scene.press('Late', 'Remove the preview')
    await page.until(() => !$('.card'))
    await page.seeNo('Edited')
  })
})
