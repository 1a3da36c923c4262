import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Cluster, skip as noCluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key, isPhone, skip as noBrowser } from './support/browser.js'

/** ROOST_PAGE names a page that is served already; else a cluster is started. */
const given = process.env.ROOST_PAGE
const skip = noBrowser || (!given && noCluster)

describe('two people', { skip, timeout: 600_000 }, () => {
  const names = ['alice', 'bob'].map(name => `${name}${process.pid}`)
  let cluster, alice, bob

  before(async () => {
    cluster = given ? null : await Cluster.start(22_900)
    const pages = given ? [given, given] : cluster.urls
    ;[alice, bob] = await Promise.all(names.map((name, index) => signUp(pages[index], name)))
  })

  after(async () => {
    await Promise.all([alice?.close(), bob?.close()])
    await cluster?.stop()
  })

  test('load less than 160 kB', async () => {
    await alice.run(async () => void await navigator.serviceWorker.ready) // it is registered last
    const bytes = await alice.loadedBytes()
    assert.ok(bytes > 10_000 && bytes < 160_000, `${bytes} bytes`)
  })

  test('find each other, write, and see that it is read', async () => {
    await alice.type('#search', names[1])
    await alice.click('.result', names[1])
    await alice.send('hello bob')
    await bob.click('roost-conversation', 'hello bob')
    await bob.see('roost-message', 'hello bob')
    await alice.see('.mine [data-state=read]')
    await bob.type('textarea', 'hi')
    await alice.see('roost-view header', 'typing')
    await bob.send('')
    await alice.see('roost-message:not(.mine)', 'hi')
  })

  test('edit, react and delete', async () => {
    await bob.type('textarea', Key.ArrowUp)
    await bob.send(' alice')
    await alice.see('roost-message', 'hi alice')
    await alice.press('hi alice', '👍')
    await bob.see('.mine .reactions', '👍')
    await alice.press('hello bob', 'Delete')
    await alice.click('.ask button', 'Delete for everyone')
    await bob.see('roost-message', 'Message deleted')
    await bob.press('Message deleted', 'Delete')
    await bob.click('.ask button', 'Delete for me')
    await bob.see('roost-messages:not(:has(roost-message.note))')
    await alice.see('roost-message.note', 'Message deleted')
  })

  test('a push shows one notification for its conversation, until that is read', async () => {
    const origin = await bob.allowNotifications()
    await bob.until(async () => (await navigator.serviceWorker.ready).active.state === 'activated')
    const push = async (data, ...expected) => {
      await bob.push(origin, data)
      await bob.seeNotifications('team', ...expected)
    }
    const about = { type: 'push.message', badge: 1, conversation: { id: 'team', name: 'Team' }, sender: { name: 'Ann' } }
    await push({ ...about, message: { seq: 1, type: 'text', content: 'one' } }, 'Ann in Team: one')
    await push({ ...about, message: { seq: 2, type: 'text', content: 'two', poll: {} } }, 'Ann in Team: 📊 two')
    await push({ type: 'push.read', conversation_id: 'team', read: 2 })
    const message = { seq: 3, type: 'text', content: '🔖 https://chat.example/#team/0/1' }
    await push({ ...about, conversation: { id: 'team', type: 'self' }, message }, 'Reminder: 🔖 Saved message')
    await push({ type: 'push.read', conversation_id: 'team', read: 3 })
  })

  test('what somebody writes is never read as HTML', async () => {
    await alice.send('<img src=x onerror="document.title=1"> javascript:alert(1)')
    await bob.see('roost-message', '<img src=x')
    assert.equal(await bob.run(() => $$('roost-message :is(img, a)').length), 0)
  })

  test('each message has the direction of its text', async () => {
    await alice.send('مرحبا Bob!')
    const direction = async text => bob.run(body => getComputedStyle(body).direction, await bob.see('.body', text))
    assert.deepEqual([await direction('مرحبا'), await direction('hi alice')], ['rtl', 'ltr'])
  })

  test('pictures come by drop, paste and camera, and have their size before they load', async () => {
    await bob.run(() => {
      window.heights = new Set()
      new MutationObserver(() => $$('roost-file').forEach(file => heights.add(file.offsetHeight)))
        .observe($('#frame'), { subtree: true, childList: true, attributes: true })
    })
    await alice.run(givePicture, 'drop')
    await alice.send('dropped')
    await bob.see('roost-file.loaded [style*="data:image/"]')
    assert.deepEqual(await bob.run(() => [...heights]), [isPhone ? 143 : 156])

    await alice.run(givePicture, 'paste')
    await alice.click('[aria-label=Attach]')
    await alice.click('.menu button', 'Camera')
    await alice.click('dialog button:enabled', 'Take photo')
    await alice.see('roost-tray [alt="Photo.jpg"]')
    await alice.click('.send')
    await bob.seeInList('2 photos')
    await bob.see('.loaded [alt="paste.png"]')
    await bob.see('.loaded [alt="Photo.jpg"]')
  })

  test('axe finds no barrier', { skip: noAxe }, async () => assert.deepEqual(await barriers(bob), []))

  test('reading goes on where it was while others write', async () => {
    await alice.run(() => {
      for (let line = 1; line <= 60; line++) $('roost-messages').chat.send(`line ${line}`)
    })
    await bob.see('roost-message', 'line 60')
    const place = () => $('roost-messages .view').scrollTop
    await bob.run(() => { $('roost-messages .view').scrollTop -= 600 })
    await bob.see('.latest')
    const before = await bob.run(place)
    await alice.send('one more')
    await bob.see('.latest .count', '1')
    assert.equal(await bob.run(place), before)
    await bob.click('.latest')
    await bob.see('roost-message', 'one more')
  })

  test('deleting an account is confirmed', async () => {
    await bob.showList()
    await bob.click('[data-show=settings]')
    await bob.click('summary', 'Delete')
    await bob.type('.final [name=password]', 'correct horse battery' + Key.Enter)
    await bob.see('sign-in')
    await bob.seeNote('deleted')
  })
})

async function signUp(page, name) {
  const browser = await Browser.open(page)
  await browser.click('sign-in .link', 'Create an account')
  await browser.type('[name=username]', name)
  await browser.type('[name=password]', 'correct horse battery' + Key.Enter)
  await browser.see('#sidebar')
  return browser
}

/** In the page: drops or pastes a picture that is twice as wide as high. */
async function givePicture(how) {
  const blob = await new Promise(resolve => document.createElement('canvas').toBlob(resolve))
  const data = new DataTransfer()
  data.items.add(new File([blob], `${how}.png`, { type: blob.type }))
  // Firefox leaves the files out of a ClipboardEvent that a script makes.
  const event = new Event(how, { bubbles: true })
  $('textarea').dispatchEvent(Object.assign(event, { dataTransfer: data, clipboardData: data }))
}
