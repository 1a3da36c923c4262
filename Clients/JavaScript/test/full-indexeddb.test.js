import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Browser, skip } from './support/browser.js'
import { FakeCluster } from './support/fake-cluster.js'
import { serve } from './support/fake-server.js'

test("old copies make room when IndexedDB has used up the browser's quota", { skip, timeout: 300_000 }, async context => {
  const cluster = new FakeCluster({ speed: 1 })
  const ann = cluster.user('ann')
  const id = cluster.conversation('group', [ann.id])
  const { url, stop } = await serve(cluster)
  context.after(stop)
  const browser = await Browser.start(21_973)
  context.after(() => browser.stop())
  const tab = await browser.open(url)
  const quota = { cmd: 'Storage.overrideQuotaForOrigin', params: { origin: new URL(url).origin, quotaSize: 1_000_000 } }
  await fetch(`${browser.url}${browser.session}/goog/cdp/execute`, { method: 'POST', body: JSON.stringify(quota) })

  const filled = await browser.run(tab, async () => {
    const store = (await import('/client.js')).indexedDBStore()
    let count = 0
    for (const bytes of [20_000, 1_000]) {
      try {
        for (; count < 500; count++) {
          const content = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(bytes))))
          const message = { conversation_id: `chat${count}`, seq: 1, sent_at: count, content }
          await store.write([['messages', `chat${count}/0000000000000001`, message]])
        }
      } catch (error) {
        if (error.name !== 'QuotaExceededError') throw error
      }
    }
    return count
  })
  assert.ok(filled < 500, 'the quota was reached')

  await browser.reload(tab)
  // The browser takes its time to free the room, which may be longer than one script is allowed to run.
  const arrived = new Promise(resolve => { cluster.refuse = operation => void resolve(operation) })
  await browser.run(tab, async (token, id) => {
    const { Roost } = await import('/client.js')
    const roost = new Roost({ getToken: () => token })
    roost.connect().then(() => roost.open(id)).then(chat => chat.send('茶'.repeat(5_000)))
  }, ann.options.getToken(), id)
  assert.equal((await arrived).content, '茶'.repeat(5_000))
  const left = await browser.run(tab, async () => {
    const store = (await import('/client.js')).indexedDBStore()
    return (await store.read('messages', 'chat', 'chat~')).length
  })
  context.diagnostic(`${left} of ${filled} copies are left`)
  assert.ok(left < filled)
})
