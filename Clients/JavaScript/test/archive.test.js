import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Archive, storedMessages } from '../client/store/archive.js'
import { isShown, newer } from '../client/state/copies.js'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { WriteBuffer } from '../client/store/write-buffer.js'

test('the archive keeps the messages that the answer to a send has overtaken', async () => {
  const buffer = new WriteBuffer(memoryStore(), environment()).forThisUser()
  const archive = new Archive(buffer)
  await archive.add({ conversation_id: 'tea', seq: 7 }, true)
  for (const seq of [5, 6, 2]) await archive.add({ conversation_id: 'tea', seq })
  assert.deepEqual((await storedMessages(buffer, 'tea')).map(({ seq }) => seq), [5, 6, 7])
})

test('what has expired stays gone in the archive when a node calls it deleted', async () => {
  const message = { conversation_id: 'tea', seq: 1, content: 'secret', expires_at: 60 }
  const deleted = { conversation_id: 'tea', seq: 1, deleted: true, expires_at: 60 }
  const ways = [
    archive => archive.update('tea', 1, held => newer(held, deleted)),
    archive => archive.add(deleted),
    archive => archive.addPage('tea', null, [deleted]),
  ]
  for (const tell of ways) {
    const buffer = new WriteBuffer(memoryStore(), environment()).forThisUser()
    const archive = new Archive(buffer)
    await archive.add(message)
    await archive.expire(60)
    await tell(archive)
    assert.deepEqual((await storedMessages(buffer, 'tea')).map(isShown), [false], String(tell))
  }
})
