import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isOutdated, lookUp } from '../conversation/gone.js'

const message = (seq, more) => ({ id: `m${seq}`, seq, expiresAt: null, ...more })

test('a message is there, gone, or outside of what is loaded', () => {
  const messages = [message(10), message(11, { deleted: true }), message(13)]
  const chat = { conversation: { clearedTo: 3 }, messages, hasOlder: true, hasNewer: false }
  const found = [10, 11, 12, 14, 5, 3].map(seq => lookUp(chat, message(seq), 100))
  assert.deepEqual(found, [messages[0], null, null, null, undefined, null])
  assert.equal(lookUp(chat, message(5, { expiresAt: 100 }), 100), null)
  assert.equal(lookUp({ ...chat, hasNewer: true }, message(14), 100), undefined)
})

test('a reply that its chat lacks is not gone, but one that its thread lacks is', () => {
  const chat = { conversation: { clearedTo: 0 }, messages: [message(10)], hasOlder: false, hasNewer: false }
  assert.equal(lookUp(chat, message(11, { thread: 10 }), 100), undefined)
  assert.equal(lookUp(chat, message(11, { thread: 10, alsoInMain: true }), 100), null)
  assert.equal(lookUp({ ...chat, rootSeq: 10 }, message(11, { thread: 10 }), 100), null)
})

test('a notification goes when its message is read, deleted, cleared or has expired', () => {
  const shown = { unread: 2, mentions: 0, muted: false, clearedTo: 0, lastMessage: message(7) }
  assert.equal(isOutdated(message(7), shown), false)
  assert.equal(isOutdated(message(6), { ...shown, muted: true, mentions: 1 }), false)
  for (const change of [
    { unread: 0 }, { muted: true }, { clearedTo: 7 }, { lastMessage: message(7, { deleted: true }) },
    { lastMessage: message(6) }, { lastMessage: null },
  ]) assert.equal(isOutdated(message(7), { ...shown, ...change }), true, JSON.stringify(change))
})

test('a notification is not judged by a conversation that is older than its message', () => {
  const empty = { unread: 0, mentions: 0, muted: false, clearedTo: 0, lastMessage: null }
  const judge = activeAt => isOutdated(message(7, { sentAt: 100 }), { ...empty, activeAt })
  assert.deepEqual([99, 100, 101].map(judge), [false, true, true])
})
