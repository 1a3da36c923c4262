import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { writeFileSync } from 'node:fs'
import process from 'node:process'
import { test } from 'node:test'
import { signUp, until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster, skip as noCluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { paint } from './support/pictures.js'

// The browser is chosen when its module loads.
Object.assign(process.env, { ROOST_BROWSER: 'webkit', ROOST_SCREEN: 'desktop' })
const { Browser, Key, skip: noBrowser } = await import('./support/browser.js')

test("the main paths work in Safari's engine", { skip: noBrowser || noCluster, timeout: 600_000 }, async context => {
  const cluster = await Cluster.start(23_020, { nodes: 1, config: { partitions: 2 } })
  const bob = await signUp(cluster.urls, 'bob')
  await bob.connect()
  const page = await Browser.open(cluster.urls[0])
  context.after(async () => {
    await Promise.all([page.close(), bob.close()])
    await cluster.stop()
  })

  await page.click('sign-in .link', 'Create an account')
  await page.type('[name=username]', 'ann')
  await page.type('[name=password]', `correct horse battery${Key.Enter}`)
  await page.click('.welcome button', 'New group')
  await page.type('dialog [name=name]', 'Picnic')
  while (!(await bob.findPeople(bob.me.username)).length);
  await page.type('roost-people input', 'bo')
  await page.click('roost-people button', 'Add')
  await page.click('dialog button', 'Create group')
  await page.see('roost-view header', 'Picnic')
  await until(bob.conversations(), ({ items }) => items.length)
  const chat = await bob.open(bob.conversations().items[0].id)

  const question = await chat.send('when?')
  await page.press('when?', 'Reply')
  await page.send('at noon')
  await until(chat, () => chat.messages[1]?.replyTo.seq === question.seq)
  await page.see('.mine:not(:has([data-state=sending]))', 'at noon')
  await page.press('at noon', 'Edit')
  await page.send(' sharp')
  await until(chat, () => chat.messages[1].text === 'at noon sharp')
  await page.press('at noon', 'Delete')
  await page.click('.ask button', 'Delete for everyone')
  await until(chat, () => chat.messages[1].deleted)

  const path = `${cluster.directory}/lake.jpg`
  writeFileSync(path, Buffer.from(await page.run(paint, 'image/jpeg', 60, 40), 'base64'))
  await page.click('[data-part=attach]')
  await page.pickFile('Photo or file', path)
  // This is a private window, whose database takes no blobs.
  await page.until(async id => {
    const { indexedDBStore } = await import('/client.js')
    return (await indexedDBStore('roost-drafts').read('drafts', id, id)).length
  }, chat.id)
  await page.reload()
  await page.see('roost-tray img')
  await page.send('the lake')
  await until(chat, () => chat.messages[2])
  assert.deepEqual(chat.messages[2].attachments.map(({ name, width }) => [name, width]), [['lake.jpg', 60]])

  await page.reload()
  await page.see('roost-message:has(roost-file.loaded)', 'the lake')
  await page.see('roost-message', 'Message deleted')

  const stored = await page.run(async () => {
    const store = (await import('/client.js')).indexedDBStore('mixed')
    await store.write([['notes', 'a', { text: 'plain' }], ['notes', 'b', { files: [new Blob(['bytes'])] }]])
    return Promise.all((await store.read('notes', 'a', 'b')).map(([, { text, files }]) => text ?? files[0].text()))
  })
  assert.deepEqual(stored, ['plain', 'bytes'], 'a blob that follows another record is stored too')
})
