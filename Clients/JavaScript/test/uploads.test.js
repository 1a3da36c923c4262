import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'

const files = [new File(['four'], 'a.txt', { type: 'text/plain' })]
const stored = async () => Response.json({})
const refused = (status, code) => Response.json({ code }, { status })
const endless = (url, { signal, onProgress }) => new Promise((_, reject) => {
  signal.onabort = reject
  onProgress(1)
})

/** A device whose uploads go to the function that `start` is given. Files are numbered from 1. */
function device(context) {
  const cluster = new FakeCluster()
  const ann = cluster.user('ann')
  const id = cluster.conversation('group', [ann.id])
  const options = { ...ann.options, nodes: ['http://a', 'http://b'], store: memoryStore() }
  let count = 0
  const network = { isDown: false }
  const fetch = async (url, request) => url.endsWith('/api/files')
    ? Response.json({ file_id: `${++count}`, upload: { method: 'PUT', url: `http://a/files/${count}`, headers: {} } })
    : url.endsWith('/api/auth') ? Response.json({}, { status: network.isDown ? 502 : 200 }) : cluster.fetch(url, request)
  return {
    network,
    sent: () => cluster.conversations.get(id).log.map(({ content }) => content),
    async start(upload) {
      const roost = new Roost(options, cluster.world({ fetch, upload }))
      context.after(() => roost.close())
      await roost.connect()
      return { roost, chat: await roost.open(id) }
    },
  }
}

suite('an upload', () => {
  test('of a photo has no location, unless the original is asked for', async context => {
    const photo = new File([readFileSync(new URL('support/media/photo.jpg', import.meta.url))], 'photo.jpg')
    const hasPlace = []
    const { roost, chat } = await device(context).start(async (_, { body }) => {
      hasPlace.push((await body.text()).includes('Berlin'))
      return stored()
    })
    for (const original of [undefined, true]) {
      await chat.send({ files: [photo], original })
      const { attachments: [attachment] } = await chat.send({ files: [{ blob: photo, original }] })
      assert.ok(!('original' in attachment))
      await roost.updateProfile({ avatar: photo, original })
      await chat.setAvatar(photo, { original })
      // The fake cluster schedules nothing, but the file is uploaded first.
      await roost.schedule(chat.id, 'later', { at: Date.now(), files: [photo], original }).catch(() => {})
    }
    assert.deepEqual(hasPlace, [...Array(5).fill(false), ...Array(5).fill(true)])
  })

  test('goes to one node after the other, as the same file', async context => {
    const tried = []
    const { chat } = await device(context).start(async url => tried.push(url) < 4 ? refused(503) : stored())
    assert.equal((await chat.send({ files })).attachments[0].id, '1')
    assert.deepEqual(new Set(tried), new Set(['http://a/files/1', 'http://b/files/1']))
  })

  test('gets a new address when the old one has expired meanwhile', async context => {
    const answers = [refused(503), refused(503), refused(403), stored()]
    const { chat } = await device(context).start(async () => answers.shift())
    assert.equal((await chat.send({ files })).attachments[0].id, '2')
  })

  test('that a proxy keeps cutting off fails, unless nothing else gets through either', async context => {
    let tries = 0
    const cut = device(context)
    const { roost, chat } = await cut.start(async () => {
      cut.network.isDown = ++tries <= 12
      throw new Error('the upload was interrupted')
    })
    let reports = 0
    roost.on('unreachable', () => reports++)
    await assert.rejects(chat.send({ files }), { code: 'upload_cut' })
    assert.equal(tries, 12 + 4 * 2)
    assert.ok(reports >= tries)
  })

  test('holds up no text, and goes on after a restart', async context => {
    const { start, sent } = device(context)
    const before = await start(endless)
    before.chat.send({ text: 'file', files })
    await until(before.chat, ({ messages }) => messages[0]?.progress === 0.25)
    await before.chat.send('text')
    await before.roost.close()
    await until((await start(stored)).chat, ({ messages }) => messages[1]?.state === 'sent')
    assert.deepEqual(sent(), ['text', 'file'])
  })

  test('can be cancelled', async context => {
    const { start, sent } = device(context)
    const { chat } = await start((url, upload) => url.endsWith('/1') ? endless(url, upload) : stored())
    const first = chat.send({ text: 'first', files })
    const second = chat.send({ text: 'second', files })
    await until(chat, ({ messages }) => messages[0]?.progress > 0)
    chat.discard(chat.messages[0])
    await assert.rejects(first, { code: 'discarded' })
    await second
    assert.deepEqual(sent(), ['second'])
  })

  test('that is refused fails its message, which can be sent again', async context => {
    const answers = [refused(507, 'disk_full'), stored()]
    const { chat } = await device(context).start(async () => answers.shift())
    await assert.rejects(chat.send({ files }), { code: 'disk_full' })
    assert.equal(chat.messages[0].state, 'failed')
    assert.equal((await chat.retry(chat.messages[0])).state, 'sent')
  })
})
